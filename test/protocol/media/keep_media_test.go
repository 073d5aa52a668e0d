package media

import (
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu"
	fake "hubbub/test/helpers/media"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// mover is a user whose one media connection was negotiated ahead, and goes from room to room.
type mover struct {
	*testclient.Person
	device       *fake.Client
	ignoresCheck atomic.Bool

	mu    sync.Mutex
	heard []rtp.Packet
}

func newMover(t *testing.T, p *testclient.Person) *mover { return newMoverOf(t, p, sfu.Microphone) }

// newMoverOf returns a mover whose words come from the given source.
func newMoverOf(t *testing.T, p *testclient.Person, source sfu.Source) *mover {
	m := &mover{Person: p}
	m.device = fake.NewClient(t, p.User(), func(header *rtp.Header, payload []byte) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.heard = append(m.heard, rtp.Packet{Header: header.Clone(), Payload: slices.Clone(payload)})
	})
	m.device.Lose = func(datagram []byte) bool { return datagram[0] == 0 && m.ignoresCheck.Load() }
	var result struct{ Answer string }
	p.MustCall("negotiate", map[string]any{
		"offer": m.device.Offer(1), "sources": map[string]any{"0": source}, "ahead": true,
	}, &result)
	attribute := func(name string) string { return fake.SDPAttribute(result.Answer, name) }
	candidate := strings.Fields(attribute("candidate"))
	m.device.Connect(
		netip.MustParseAddrPort(candidate[4]+":"+candidate[5]),
		attribute("ice-ufrag"),
		attribute("ice-pwd"),
	)
	return m
}

// switchTo reports whether the connection was kept.
func (m *mover) switchTo(room string) bool {
	var result struct{ KeptMedia bool }
	m.MustCall("leave", map[string]any{"keepMedia": true}, nil)
	m.MustCall("join", map[string]any{"room": room, "keepMedia": true}, &result)
	return result.KeptMedia
}

func (m *mover) say(words string) { m.device.Speak([]byte("\x78"+words), 20, true) }

func (m *mover) hasHeard(words string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.heard, func(p rtp.Packet) bool { return string(p.Payload[1:]) == words })
}

// reach speaks until the listener has heard it.
func (m *mover) reach(listener *mover, words string) {
	m.T.Helper()
	wait.Until(m.T, words, func() bool {
		m.say(words)
		return listener.hasHeard(words)
	})
}

func TestConnectionMovesBetweenRooms(t *testing.T) {
	t.Parallel()
	s := startMediaServer(t, sfu.Config{}, slog.New(slog.DiscardHandler))
	enter := func(name, room string) *mover {
		m := newMover(t, s.Guest(t, name))
		require.True(t, m.switchTo(room))
		return m
	}
	bea, cem, ada := enter("bea", tea), enter("cem", "coffee"), enter("ada", tea)
	ada.reach(bea, "for the first room")
	bea.reach(ada, "from the first room")

	ada.ignoresCheck.Store(true)
	require.True(t, ada.switchTo("coffee"))
	for range 10 {
		ada.say("still under way")
		bea.say("behind her back")
	}
	cem.reach(ada, "from the second room")
	ada.ignoresCheck.Store(false)
	ada.reach(cem, "for the second room")

	require.True(t, ada.switchTo(tea))
	bea.reach(ada, "from the first room again")
	ada.reach(bea, "for the first room again")

	for _, words := range []string{"still under way", "for the second room"} {
		assert.False(t, bea.hasHeard(words), words)
	}
	for _, words := range []string{"still under way", "for the first room"} {
		assert.False(t, cem.hasHeard(words), words)
	}
	assert.False(t, ada.hasHeard("behind her back"))
	ada.mu.Lock()
	defer ada.mu.Unlock()
	for i, p := range ada.heard[1:] {
		require.Equal(t, ada.heard[i].SequenceNumber+1, p.SequenceNumber, "the slot's stream continues")
	}
}

func TestJoinIsTextOnlyWithoutAKeptConnection(t *testing.T) {
	t.Parallel()
	s := startMediaServer(t, sfu.Config{VideoSlots: 1}, slog.New(slog.DiscardHandler))
	ada := newMover(t, s.Guest(t, "ada"))
	ada.In(tea)
	assert.False(t, ada.switchTo("coffee"), "a join without keepMedia closes it")

	bea := &mover{Person: s.Guest(t, "bea")}
	bea.MustCall("join", map[string]any{"room": tea, "offer": fake.OfferWith(1, fake.Video("v", "recvonly"))}, nil)
	assert.False(t, bea.switchTo("coffee"), "a connection with video")
}
