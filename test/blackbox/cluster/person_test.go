package cluster

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// slots is the number of audio slots, more than any room in these tests needs.
const slots = 10

// person is a client that persists across connections and nodes.
type person struct {
	t            *testing.T
	cluster      *cluster
	user         string
	room         string
	voice        *testclient.Voice // nil without media
	mute         func()            // ends the voice
	quiet        []func()          // stop the chat and whisper senders
	audio        *testclient.AudioSink
	chat         *chatLog
	guest        bool // connects without a token
	ignoresDrain bool // ignores reconnect requests

	leaving     chan struct{} // closed by leave
	maintaining sync.WaitGroup
	resumeToken string // of the latest resumed connection; only maintainConnection uses it

	mu            sync.Mutex
	connections   int // ever dialled
	latestDialled *client.Client
	seats         []*seat // in the order of joining; the last is current
	moves         []move
	problems      []string
	shown         []client.Whisper // in the order of arrival, each once
	sentMessages  []acknowledged   // chat
	sentWhispers  []acknowledged
}

// newPerson returns a client that is not connected yet.
func (c *cluster) newPerson(t *testing.T, name string) *person {
	return &person{
		t:       t,
		cluster: c,
		user:    testclient.Unique(name),
		audio:   testclient.NewAudioSink(c.lateAudio.Load),
		leaving: make(chan struct{}),
		chat:    newChatLog(),
	}
}

// joinWithAudio connects to a node, joins a room and starts sending audio.
func (c *cluster) joinWithAudio(t *testing.T, n *node, room, name string) *person {
	t.Helper()
	return c.newPerson(t, name).withAudio().connectAndJoin(n, room, "speaker")
}

// joinWithoutMedia is like joinWithAudio, without media.
func (c *cluster) joinWithoutMedia(t *testing.T, n *node, room, name string) *person {
	t.Helper()
	return c.newPerson(t, name).connectAndJoin(n, room, "speaker")
}

// withAudio enables audio before the client connects.
func (p *person) withAudio() *person {
	p.voice = testclient.NewVoice()
	return p
}

// connectAndJoin connects and joins room, if not empty. It then maintains the connection until the test ends.
func (p *person) connectAndJoin(n *node, room, role string) *person {
	p.t.Helper()
	p.room = room
	ctx := wait.Context(p.t)
	s, err := p.dial(ctx, n)
	require.NoError(p.t, err)
	params := client.ConnectParams{Name: p.user}
	if !p.guest {
		params.Token = token(p.t, p.user, role)
	}
	s.MustConnect(params)
	if p.guest {
		p.user = s.User()
	}
	if room != "" {
		if err := s.join(ctx, room, nil); err != nil {
			p.t.Fatalf("%s: %v", p.user, errors.Join(err, s.abandon()))
		}
	}
	p.take(s)
	if p.voice != nil {
		p.mute = p.voice.Talk(p.t)
	}
	p.maintaining.Go(p.maintainConnection)
	p.maintaining.Go(p.maintainChat)
	return p
}

// leave closes the client and fails the test for any recorded errors. It is idempotent.
func (p *person) leave() {
	p.t.Helper()
	if p.isLeaving() {
		return
	}
	stopSending(p)
	if p.mute != nil {
		p.mute()
	}
	close(p.leaving)
	p.maintaining.Wait()
	if s := p.seat(); s.isOpen() {
		assert.NoError(p.t, s.leave(), "%s leaves", p.user)
	} else {
		assert.NoError(p.t, s.abandon(), "%s leaves", p.user)
	}
	p.audio.WantNoErrors(p.t, p.user)
	assert.Empty(p.t, p.recordedErrors(), p.user)
}

func (p *person) isLeaving() bool { return wait.IsClosed(p.leaving) }

// seat returns the person's current or last connection.
func (p *person) seat() *seat {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.seats[len(p.seats)-1]
}

// take makes s the person's seat. At test cleanup the person leaves before s is closed.
func (p *person) take(s *seat) {
	p.t.Cleanup(p.leave)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.room != "" && len(p.seats) > 0 {
		first := p.seats[0].Joined.Participant
		if now := s.Joined.Participant; now.ID != first.ID || now.CSRC != first.CSRC {
			p.problems = append(p.problems, fmt.Sprintf("on %s the participant %s (CSRC %d) became %s (CSRC %d)",
				s.node.name, first.ID, first.CSRC, now.ID, now.CSRC))
		}
		p.chat.invalidate()
	}
	p.seats = append(p.seats, s)
	if p.voice != nil {
		p.voice.Into(s.Media)
	}
}

// interruptResume breaks the connection of a resume or migration in progress, if any.
func (p *person) interruptResume() {
	p.mu.Lock()
	attempt, seated := p.latestDialled, p.seats[len(p.seats)-1].Client
	p.mu.Unlock()
	if attempt != seated {
		attempt.Abort()
	}
}

func (p *person) recordError(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.problems = append(p.problems, fmt.Sprintf(format, args...))
}

// recordedErrors returns the errors recorded so far.
func (p *person) recordedErrors() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.problems)
}

// id returns the participant ID, which must not change in a move.
func (p *person) id() string { return p.seat().ID() }

// node returns the node that the person is connected to.
func (p *person) node() *node { return p.seat().node }

// moved returns the person's connection changes so far.
func (p *person) moved() []move {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.moves)
}

// show records an acknowledged whisper, ignoring duplicates.
func (p *person) show(w client.Whisper) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.ContainsFunc(p.shown, func(before client.Whisper) bool { return before.ID == w.ID }) {
		p.shown = append(p.shown, w)
	}
}

// wantUntouched checks that none of the clients lost their connection or media.
func wantUntouched(t *testing.T, all []*person) {
	t.Helper()
	for _, p := range all {
		assert.Empty(t, p.moved(), "%s lost their connection", p.user)
		assert.NoError(t, p.seat().Media.Connected(wait.Context(t)), p.user)
	}
}

// wantMovedOnRequest checks that the clients migrated only on request, and counts the migrations.
func wantMovedOnRequest(t *testing.T, all []*person) (moves int) {
	t.Helper()
	for _, p := range all {
		for _, m := range p.moved() {
			moves++
			assert.True(t, m.asked, "%s was disconnected without a reconnect notification: %+v", p.user, m)
		}
	}
	return moves
}
