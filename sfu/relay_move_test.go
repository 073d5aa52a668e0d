package sfu

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/track"
)

// moves is a hub with a participant who changes nodes and a listener on each node.
type moves struct {
	*hub
	speaker   *person
	listeners []*person
	before    [][]Slot
}

func newMoves(t *testing.T, home int) *moves {
	m := &moves{hub: newHub(t, 3, 8)}
	m.listeners = m.people(1, 6)
	m.speaker = m.person(m.all[home], 6)
	m.arrange(m.speaker)
	m.speakFor(20)
	for _, l := range m.listeners {
		require.GreaterOrEqual(t, l.in(m.speaker), 0, "%s has no slot for the speaker", l.id)
		m.before = append(m.before, l.peer.Slots())
	}
	return m
}

func (m *moves) speakFor(ticks int) { m.speak(ticks, m.speaker) }

// requireNothingNoticed fails unless every listener got all the speaker's packets in the same slot.
func (m *moves) requireNothingNoticed() {
	m.t.Helper()
	for i, l := range m.listeners {
		requireAll(m.t, l, m.speaker, 0)
		assert.Equal(m.t, m.before[i], l.peer.Slots(), "slots of %s", l.id)
	}
}

func TestMovesBetweenNodes(t *testing.T) {
	for _, path := range [][]int{{0, 0}, {1, 1}, {0, 1}, {1, 0}, {1, 2, 1}, {1, 2, 3, 0, 3, 2, 1}} {
		t.Run(fmt.Sprint(path), func(t *testing.T) {
			m := newMoves(t, path[0])
			var connections []*fakeClient
			for _, next := range path[1:] {
				old := m.speaker.fakeClient
				connections = append(connections, old)
				m.speaker.connect(m.all[next], 6)
				m.arrange(m.speaker)
				m.speakFor(20)
				require.NoError(t, old.peer.Close())
				m.speakFor(20)
			}
			m.requireNothingNoticed()
			for _, c := range append(connections, m.speaker.fakeClient) {
				assert.Empty(t, of(c.transport.packets(), m.speaker.csrc),
					"the moved participant received their own audio")
			}
		})
	}
}

// During a move both connections may send. Listeners get the audio once.
func TestMoveWithBothConnectionsSending(t *testing.T) {
	m := newMoves(t, 1)
	old := m.speaker.fakeClient
	m.speaker.connect(m.all[2], 6)
	m.arrange(m.speaker)
	for range 20 {
		m.speaker.speak()
		old.send([]byte("from before"), 20, true)
		m.tick()
	}
	for i, l := range m.listeners {
		requireContinuous(t, l.transport.packets(), 960)
		assert.Equal(t, m.before[i], l.peer.Slots(), "slots of %s", l.id)
		heard := l.hears(m.speaker)
		require.Contains(t, []int{40, 41}, len(heard), "packets that %s received", l.id)
		assert.False(
			t,
			slices.ContainsFunc(
				heard[len(heard)-20:],
				func(p rtp.Packet) bool { return string(p.Payload) == "from before" },
			),
			"%s received an old packet last",
			l.id,
		)
	}
}

// A dead node's participants keep their slots, silent, until they reconnect elsewhere.
func TestMoveFromADeadNode(t *testing.T) {
	m := newMoves(t, 1)
	m.links[m.all[1]].back.spoil(1, 0, 0)
	m.speak(10) // nobody
	m.speaker.connect(m.all[2], 6)
	m.arrange(m.speaker)
	m.links[m.all[1]].near.Close()
	for _, link := range m.links {
		link.far.RemoveParticipant(m.listeners[1].id) // never reconnects
	}
	m.speakFor(20)
	for i, l := range m.listeners {
		if l.node == m.all[1] {
			continue // dead
		}
		assert.Len(t, l.hears(m.speaker), 40, l.id)
		assert.Equal(t, slices.IndexFunc(m.before[i], func(s Slot) bool { return s.Participant == m.speaker.id }),
			l.in(m.speaker), "the speaker's slot of %s", l.id)
		assert.Negative(t, l.in(m.listeners[1]), "%s has a slot for a participant behind a closed relay", l.id)
		requireContinuous(t, l.transport.packets(), 0)
	}
}

// On an owner change, participants are added to the new relays before the old ones close.
func TestHubNodeChanges(t *testing.T) {
	m := newMoves(t, 1)
	old := m.links
	m.center(m.all[2], 8)
	m.arrange(append(slices.Clone(m.listeners), m.speaker)...)
	m.speakFor(20) // by both
	for _, link := range old {
		link.close()
	}
	m.speakFor(20)
	m.requireNothingNoticed()
	for _, link := range old {
		link.out.passed()
		link.back.passed()
	}
	m.speakFor(20)
	for _, link := range old {
		assert.Zero(t, len(link.out.passed())+len(link.back.passed()), "a relay sends after Close")
	}
}

// During an owner change, two nodes each expect a participant from the other, while both get them from a third.
func TestEchoesAreNotPreferred(t *testing.T) {
	m := newMoves(t, 0)
	link := m.join(m.all[1], m.all[2], 8)
	for range 3 {
		// Re-adding changes the inputs' ranks, including those that only echo to the speaker's own node.
		for _, l := range []*Relay{m.links[m.all[1]].near, link.near, m.links[m.all[2]].near, link.far} {
			l.RemoveParticipant(m.speaker.id)
			m.speaker.enrol(l)
			m.speakFor(20)
		}
	}
	m.requireNothingNoticed()
}

// A replacement relay inherits the old one's participants, except those who have since moved to this node.
func TestRelayInheritsParticipants(t *testing.T) {
	m := newMoves(t, 1)
	edge, old := m.all[1], m.links[m.all[1]]
	before := m.speaker.fakeClient
	m.speaker.connect(m.middle, 6)
	for _, link := range m.links {
		m.speaker.enrol(link.far) // and near for as long as the former connection is there
	}
	m.speakFor(20)
	m.links[edge] = m.join(m.middle, edge, 8)
	for _, p := range append(m.listeners, m.speaker) {
		m.links[edge].near.Inherit(old.near, p.id)
		m.links[edge].far.Inherit(old.far, p.id)
	}
	old.close()
	m.speakFor(1)
	for range 20 {
		m.speaker.speak()
		before.send([]byte("from before"), 20, true)
		m.tick()
	}
	require.NoError(t, before.peer.Close())
	m.speakFor(20)
	m.requireNothingNoticed()
	heard := m.listeners[2].hears(m.listeners[1])
	m.speak(1, m.listeners[1])
	assert.Len(t, m.listeners[2].hears(m.listeners[1]), len(heard)+1,
		"from the participant who stayed behind the relay")
}

// When the owner node dies, local audio continues, and cross-node audio resumes in the same slots after failover.
func TestHubNodeDies(t *testing.T) {
	m := newMoves(t, 1)
	neighbour := m.person(m.all[1], 6)
	old, dead := m.links, m.listeners[0]
	m.all, m.listeners, m.before = m.all[1:], m.listeners[1:], m.before[1:]
	for _, w := range m.wires {
		w.connect(nil)
	}
	m.wires = nil
	m.speakFor(25)
	m.center(m.all[1], 8)
	m.arrange(append(slices.Clone(m.listeners), m.speaker, neighbour)...)
	for _, link := range old {
		link.far.Close()
	}
	m.speakFor(20)
	for i, l := range m.listeners {
		gap := 25
		if l.node == m.speaker.node {
			gap = 0
		}
		assert.Len(t, l.hears(m.speaker), m.speaker.spoken-gap, l.id)
		requireContinuous(t, l.transport.packets(), 0)
		for slot, before := range m.before[i] {
			now := l.peer.Slots()[slot]
			assert.True(t, before.Participant == "" || before.Participant == dead.id || now == before,
				"a slot of %s was %v and is %v", l.id, before, now)
		}
		assert.Negative(t, l.in(dead), "%s has a slot for a participant on the dead node", l.id)
	}
	requireAll(t, neighbour, m.speaker, 20)
}

func TestRelayRemoveParticipant(t *testing.T) {
	m := newMoves(t, 1)
	listener := m.listeners[0]
	m.links[m.all[1]].near.RemoveParticipant(m.speaker.id)
	assert.Negative(t, listener.in(m.speaker), "a withdrawn participant has a slot")
	m.speakFor(10)
	assert.Len(t, listener.hears(m.speaker), 20, "from the withdrawn participant")
	m.arrange(m.speaker)
	m.speakFor(10)
	assert.Len(t, listener.hears(m.speaker), 30, "from the re-enrolled participant")
	assert.GreaterOrEqual(t, listener.in(m.speaker), 0, "their slot")
	requireContinuous(t, listener.transport.packets(), 0)
}

// A participant who now arrives from the remote node frees their outgoing stream to it.
func TestStreamsAreFreed(t *testing.T) {
	h := newHub(t, 1, 1)
	edge := h.all[1]
	first, second := h.person(h.middle, 0), h.person(h.middle, 0)
	listener := h.person(edge, 4)
	h.arrange(first)
	h.speak(20, first)
	old := first.peer
	first.connect(edge, 0)
	h.arrange(first, second, listener)
	require.NoError(t, old.Close())
	h.speak(5, first, second)
	requireAll(t, listener, first, 0)
	requireAll(t, listener, second, 0)
}

func TestRelayedSources(t *testing.T) {
	n, listener, l := oneNode(t)
	screen := spoken(7, 2, 1)
	screen.Kind = 3
	both := []track.Source{track.Microphone, track.ScreenAudio}
	for _, test := range []struct {
		enrolled, heard []track.Source
	}{
		{both, both},
		{both, both},
		{both[1:], both[1:]},
		{nil, both[:1]},
		{[]track.Source{"unheard of"}, nil},
	} {
		l.AddParticipant("far", 7, test.enrolled...)
		before := len(listener.transport.packets())
		voice := spoken(7, 1, screen.Number)
		l.Receive(voice.Append(nil, []byte(track.Microphone)))
		l.Receive(screen.Append(nil, []byte(track.ScreenAudio)))
		screen.Number++
		screen.Timestamp += 960
		n.tick()
		var heard, shown []track.Source
		for _, p := range listener.transport.packets()[before:] {
			heard = append(heard, track.Source(p.Payload))
		}
		assert.Equal(t, test.heard, heard, "with %v", test.enrolled)
		for _, s := range listener.peer.Slots() {
			if s.Participant == "far" {
				shown = append(shown, s.Source)
			}
		}
		assert.ElementsMatch(t, test.heard, shown, "with %v", test.enrolled)
	}
	requireContinuous(t, listener.transport.packets(), 0)
}

// Participants join, speak, move and leave on three nodes while relays are closed and reattached. Nothing leaks.
func TestRelaysUnderChurn(t *testing.T) {
	var routers []*Router
	for range 3 {
		r := newFakeSFU(t, Config{}).NewRouter()
		t.Cleanup(r.Close)
		routers = append(routers, r)
	}
	var links [2]struct {
		mu sync.Mutex
		relayPair
	}
	attach := func(i int) { links[i].relayPair = joinRouters(t, routers[0], routers[i+1], 2, true) }
	attach(0)
	attach(1)
	renew := func(i int) {
		links[i].mu.Lock()
		defer links[i].mu.Unlock()
		old := links[i].relayPair
		attach(i)
		old.close()
	}
	enrol := func(at int, id string, csrc uint32) {
		for i := range links {
			l := &links[i]
			l.mu.Lock()
			if i+1 == at {
				l.near.AddParticipant(id, csrc)
				l.far.RemoveParticipant(id)
			} else {
				l.far.AddParticipant(id, csrc)
				l.near.RemoveParticipant(id)
			}
			l.mu.Unlock()
		}
	}
	var done sync.WaitGroup
	for person := range 6 {
		done.Go(func() {
			random := rand.New(rand.NewPCG(1, uint64(person)))
			id, csrc := fmt.Sprint("p", person), uint32(person+1)
			for range 50 {
				at := random.IntN(3)
				c := joinFake(t, routers[at].sfu, routers[at], id, csrc, 2)
				enrol(at, id, csrc)
				for range random.IntN(200) {
					c.send([]byte("sound"), 20, true)
				}
				renew(random.IntN(len(links)))
				assert.NoError(t, c.peer.Close())
			}
		})
	}
	done.Wait()
	links[0].close()
	links[1].close()
	for i, r := range routers {
		r.mu.Lock()
		assert.Zero(t, r.registry.Participants()+len(r.registry.Tracks)+len(r.subscribers)+len(r.relays),
			"leftover state on node %d", i)
		r.mu.Unlock()
		for _, l := range r.sfu.workers {
			assert.Zero(t, l.Counters.Relays.Load())
		}
	}
}
