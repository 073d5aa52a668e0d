package sfu

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/relay"
	"hubbub/sfu/relay/format"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
)

// direction is one direction of an in-memory link between two nodes.
type direction struct {
	direct bool // deliver immediately, not on the next tick

	mu           sync.Mutex
	to           *Relay  // nil: nothing arrives
	loss         float64 // fraction of packets
	duplication  float64
	delay        int // maximum delay, in deliveries
	random       *rand.Rand
	waiting      []onWire
	sent         []format.Audio
	lost         int            // packets of audio
	videoPackets []format.Video // that were sent
	stream       uint32         // of the last of them
	control      int            // packets that are neither
}

type onWire struct {
	packet []byte
	misses int
}

func newDirection(direct bool) *direction {
	return &direction{direct: direct, random: rand.New(rand.NewPCG(1, 2))}
}

func (w *direction) connect(to *Relay) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.to = to
}

// spoil sets the loss and duplication rates and the maximum delay in deliveries.
func (w *direction) spoil(loss, duplication float64, delay int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.loss, w.duplication, w.delay = loss, duplication, delay
}

func (w *direction) send(packet []byte) {
	if len(packet) > format.AudioHeader+wire.MaxPayload {
		panic(fmt.Sprintf("a relay sent %d bytes", len(packet)))
	}
	w.mu.Lock()
	sound := w.note(packet)
	copies := 1
	switch {
	case w.random.Float64() < w.loss:
		copies = 0
		if sound {
			w.lost++
		}
	case w.random.Float64() < w.duplication:
		copies = 2
	}
	for range copies {
		misses := 0
		if w.delay > 0 {
			misses = w.random.IntN(w.delay + 1)
		}
		w.waiting = append(w.waiting, onWire{slices.Clone(packet), misses})
	}
	w.mu.Unlock()
	if w.direct {
		w.deliver()
	}
}

// note records a sent packet and reports whether it is audio.
func (w *direction) note(packet []byte) (sound bool) {
	if h, _, ok := format.ParseAudio(packet); ok {
		w.sent = append(w.sent, h)
		return true
	}
	if picture, _, ok := format.ParseVideo(packet); ok {
		w.videoPackets = append(w.videoPackets, picture)
		w.stream = picture.Stream
		return false
	}
	if _, _, _, ok := format.ParseFragment(packet); ok {
		return false
	}
	_, _, keyframe := format.ParseKeyframeRequest(packet)
	_, _, packets := format.ParseNACK(packet)
	_, _, capacity := format.ParseCapacity(packet)
	if !keyframe && !packets && !capacity && !format.ParseTrackInfo(packet, func(uint32, *format.TrackInfo) {}) &&
		!format.ParseWants(packet, func(uint32, format.Key, track.LayerSet) {}) {
		panic(fmt.Sprintf("a relay sent % x", packet))
	}
	w.control++
	return false
}

func (w *direction) deliver() {
	w.mu.Lock()
	var due [][]byte
	w.waiting = slices.DeleteFunc(w.waiting, func(p onWire) bool {
		if p.misses == 0 {
			due = append(due, p.packet)
		}
		return p.misses == 0
	})
	for i := range w.waiting {
		w.waiting[i].misses--
	}
	to := w.to
	w.mu.Unlock()
	for _, packet := range due {
		if to != nil {
			to.Receive(packet)
		}
	}
}

// passed returns the headers of the packets sent since the last call.
func (w *direction) passed() []format.Audio {
	w.mu.Lock()
	defer w.mu.Unlock()
	passed := w.sent
	w.sent = nil
	return passed
}

// nodes is a set of SFUs on a fake clock, each with a router for the same room.
type nodes struct {
	t     *testing.T
	clock atomic.Int64
	all   []*node
	wires []*direction
	ids   uint32
}

type node struct {
	nodes *nodes
	sfu   *SFU
	room  *Router
}

func newNodes(t *testing.T, count int) *nodes {
	n := &nodes{t: t}
	n.clock.Store(int64(time.Hour))
	for range count {
		s := withFakeTransports(
			newTestSFUWithClock(t, Config{Workers: 2}, func() time.Duration { return time.Duration(n.clock.Load()) }),
		)
		r := s.NewRouter()
		t.Cleanup(r.Close)
		n.all = append(n.all, &node{n, s, r})
	}
	return n
}

// newNode returns a standalone node.
func newNode(t *testing.T) *node { return newNodes(t, 1).all[0] }

// join adds a publishing participant to the node.
func (n *node) join(slots int) *person { return n.nodes.person(n, slots) }

// tick delivers all undelayed packets in flight, then advances 20 ms.
func (n *nodes) tick() {
	for range format.MaxHops {
		for _, node := range n.all {
			settle(node.sfu)
		}
		for _, w := range n.wires {
			w.deliver()
		}
	}
	for _, node := range n.all {
		settle(node.sfu)
	}
	n.clock.Add(int64(20 * time.Millisecond))
}

// speak has participants speak concurrently for a number of ticks.
func (n *nodes) speak(ticks int, people ...*person) {
	for range ticks {
		for _, p := range people {
			p.speak()
		}
		n.tick()
	}
}

// relayPair connects two nodes.
type relayPair struct {
	near, far *Relay
	out, back *direction // from near to far, and back
}

func (p relayPair) close() {
	p.near.Close()
	p.far.Close()
}

// join connects two nodes by relays with this many streams per direction.
func (n *nodes) join(near, far *node, streams int) relayPair {
	p := joinRouters(n.t, near.room, far.room, streams, false)
	n.wires = append(n.wires, p.out, p.back)
	return p
}

func joinRouters(t testing.TB, near, far *Router, streams int, direct bool) relayPair {
	t.Helper()
	p := relayPair{out: newDirection(direct), back: newDirection(direct)}
	var err error
	p.near, err = near.AttachRelay(relay.Config{Streams: streams, VideoStreams: streams, Send: p.out.send})
	require.NoError(t, err)
	p.far, err = far.AttachRelay(relay.Config{Streams: streams, VideoStreams: streams, Send: p.back.send})
	require.NoError(t, err)
	p.out.connect(p.far)
	p.back.connect(p.near)
	return p
}

// person is a participant with a peer on a node. Their payloads are numbered.
type person struct {
	*fakeClient
	id       string
	csrc     uint32
	node     *node
	spoken   int
	reported uint32 // highest sequence number reported
}

// person joins a node without being announced to the others.
func (n *nodes) person(at *node, slots int) *person {
	n.ids++
	p := &person{id: fmt.Sprint("p", n.ids), csrc: n.ids}
	p.connect(at, slots)
	return p
}

// connect gives the person a new peer to publish from.
func (p *person) connect(at *node, slots int) {
	p.node, p.fakeClient = at, joinFake(at.nodes.t, at.sfu, at.room, p.id, p.csrc, slots)
	p.seq, p.timestamp = uint16(rand.Uint32()), rand.Uint32()
}

// enrol adds the person to relays as a remote participant.
func (p *person) enrol(relays ...*Relay) {
	for _, l := range relays {
		l.AddParticipant(p.id, p.csrc)
	}
}

func (p *person) speak() {
	p.send(fmt.Appendf(nil, "%s %d", p.id, p.spoken), 20, true)
	p.spoken++
}

// hears returns the packets that this person received from another.
func (p *person) hears(other *person) []rtp.Packet { return of(p.transport.packets(), other.csrc) }

// of filters packets by CSRC.
func of(packets []rtp.Packet, csrc uint32) []rtp.Packet {
	return slices.DeleteFunc(packets, func(p rtp.Packet) bool { return p.CSRC[0] != csrc })
}

// requireAll fails unless the listener got all the speaker's packets from a given one on, in one slot and without gaps.
func requireAll(t *testing.T, listener, speaker *person, from int) {
	t.Helper()
	heard := listener.hears(speaker)
	assert.Len(t, heard, speaker.spoken-from, "%s of %s", listener.id, speaker.id)
	for i, p := range heard {
		require.Equal(t, fmt.Sprintf("%s %d", speaker.id, from+i), string(p.Payload), "%s received %q", listener.id,
			p.Payload)
		require.Equal(t, []byte{0x80 | 20}, p.GetExtension(1), "the level")
	}
	requireContinuous(t, listener.transport.packets(), 960)
}

// in returns the index of the slot in which a person receives another, or -1.
func (p *person) in(other *person) int {
	return slices.IndexFunc(p.peer.Slots(),
		func(s Slot) bool { return s.Participant == other.id && s.Source == track.Microphone })
}
