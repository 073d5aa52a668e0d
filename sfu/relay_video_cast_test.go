package sfu

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/sfu/track"
	"hubbub/sfu/video"
	"hubbub/sfu/video/encoding"
)

// fakeVideo is a fake camera or screen. It implements track.Upstream.
type fakeVideo struct {
	capacity atomic.Int64
	node     *node
	feed     track.Input
	csrc     uint32

	mu        sync.Mutex
	wanted    track.LayerSet
	keyframes [track.MaxLayers]int // requested
	sources   [track.MaxLayers]uint64
	numbers   [track.MaxLayers]uint64
}

// publishVideo publishes a participant's video on a node, as a peer would.
func (n *nodes) publishVideo(at *node, id string, csrc uint32, kind track.Source) *fakeVideo {
	v := &fakeVideo{node: at, csrc: csrc}
	r := at.room
	r.mu.Lock()
	defer r.mu.Unlock()
	v.feed.Source, v.feed.Upstream = kind, v
	for i := range v.sources {
		v.sources[i], v.numbers[i] = at.sfu.group.Streams.Add(1), 1<<16+65530
	}
	p := r.registry.Join(id, csrc)
	defer r.registry.Leave(p)
	r.registry.AddInput(p, &v.feed, r.registry.Generation())
	v.feed.Activate()
	return v
}

func (v *fakeVideo) RequestKeyframe(stream uint64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if i := slices.Index(v.sources[:], stream); i >= 0 {
		v.keyframes[i]++
	}
}

func (v *fakeVideo) WantLayers(wanted track.LayerSet) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.wanted = wanted
}

func (v *fakeVideo) FitTo(capacity int) { v.capacity.Store(int64(capacity)) }

func (v *fakeVideo) Encodings(_ time.Duration, to []track.Encoding) []track.Encoding {
	v.mu.Lock()
	defer v.mu.Unlock()
	for i := range v.sources {
		rate := 100_000 << i
		to = append(to, track.Encoding{
			Layer:    uint8(i),
			Stream:   v.sources[i],
			Temporal: 1,
			Width:    160 << i,
			Rates:    [track.MaxTemporalLayers]int{rate, rate, rate, rate},
		})
	}
	return to
}

func (v *fakeVideo) asked(layer int) int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.keyframes[layer]
}

func (v *fakeVideo) isWanted() track.LayerSet {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.wanted
}

// frame sends one packet of each encoding.
func (v *fakeVideo) frame(keyframe bool) { v.frameOf(keyframe, 100) }

func (v *fakeVideo) frameOf(keyframe bool, size int) {
	c := v.feed.Track()
	if c == nil || !c.Accept(&v.feed) {
		return
	}
	now := v.node.sfu.group.Now()
	for layer := range v.sources {
		number := v.numbers[layer]
		v.numbers[layer]++
		payload := vp8Payload(keyframe, fmt.Sprintf("%d %d %d", v.csrc, layer, number), size)
		info, ok := encoding.Inspect(encoding.VP8, payload)
		if !ok {
			panic("malformed")
		}
		p := video.NewPacket(payload)
		p.Source, p.Codec, p.Number, p.Timestamp, p.Marker = v.sources[layer], encoding.VP8, number,
			uint32(number*3000), true
		p.Info, p.Captured = info, now-7*time.Millisecond
		p.Track, p.Layer, p.Oriented, p.Orientation = c, uint8(layer), layer == 1, uint8(layer)
		v.node.room.videoFanout.Distribute(now, p)
	}
}

// vp8Payload is a whole frame in one packet (RFC 7741), as long as size or the text in it.
func vp8Payload(keyframe bool, text string, size int) []byte {
	b := []byte{0x10, 0x01, 0, 0}
	if keyframe {
		b = []byte{0x10, 0x00, 0, 0, 0x9d, 0x01, 0x2a, 0x40, 0x01, 0xb4, 0x00}
	}
	b = append(append(b, text...), 0)
	return append(b, make([]byte, max(size-len(b), 0))...)
}

// videoAudience is a Sink that records packets and subscribes to given layers of all tracks.
type videoAudience struct {
	mu     sync.Mutex
	layers track.LayerSet
	live   []*track.Track
	seen   []seen
}

// seen is a recorded packet.
type seen struct {
	csrc        uint32 // and layer and number: as the sender's node had them
	layer       uint8
	number      uint64
	source      uint64
	keyframe    bool
	captured    time.Duration
	orientation uint8
	at          time.Duration
	size        int // of the payload
}

func (n *node) audience(layers track.LayerSet) *videoAudience {
	a := &videoAudience{layers: layers}
	n.room.videoFanout.Join(n.sfu.group.Now(), a)
	return a
}

func (a *videoAudience) AssignVideo(_ time.Duration, live []*track.Track) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.live = slices.Clone(live)
	for _, c := range live {
		c.Want(a, a.layers)
	}
}

func (a *videoAudience) WriteVideo(now time.Duration, p *video.Packet) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := seen{
		source:      p.Source,
		keyframe:    p.Info.Keyframe,
		captured:    p.Captured,
		orientation: p.Orientation,
		at:          now,
		size:        p.Length,
	}
	text := p.Payload()[len(vp8Payload(s.keyframe, "", 0))-1:]
	if _, err := fmt.Sscanf(string(text), "%d %d %d", &s.csrc, &s.layer, &s.number); err != nil {
		panic(err)
	}
	a.seen = append(a.seen, s)
}

// want changes the layers that the audience requests.
func (a *videoAudience) want(layers track.LayerSet) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.layers = layers
	for _, c := range a.live {
		c.Want(a, layers)
	}
}

// take returns the packets received since the last call.
func (a *videoAudience) take() []seen {
	a.mu.Lock()
	defer a.mu.Unlock()
	taken := a.seen
	a.seen = nil
	return taken
}

func (a *videoAudience) sees() []uint32 {
	a.mu.Lock()
	defer a.mu.Unlock()
	var csrcs []uint32
	for _, c := range a.live {
		csrcs = append(csrcs, c.Participant.CSRC)
	}
	return csrcs
}

// roll sends and delivers frames for a number of 20 ms ticks, running the relays' timers.
func (n *nodes) roll(ticks int, films ...*fakeVideo) {
	for range ticks {
		for _, v := range films {
			v.frame(false)
		}
		n.tick()
		n.attend()
		n.tick()
	}
}

// attend runs the due timer work of all relays.
func (n *nodes) attend() {
	for _, node := range n.all {
		node.room.mu.Lock()
		relays := slices.Clone(node.room.relays)
		node.room.mu.Unlock()
		for _, l := range relays {
			l.link.Video.Tick()
		}
	}
}

// videoSeqs are the numbers of the packets of video that were sent since the last call of
// videoByLayer.
func (w *direction) videoSeqs() map[uint32]bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	numbers := make(map[uint32]bool)
	for _, h := range w.videoPackets {
		numbers[h.Number] = true
	}
	return numbers
}

// videoByLayer counts the video packets relayed since the last call.
func (w *direction) videoByLayer() (count [track.MaxLayers]int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, h := range w.videoPackets {
		count[h.Layer]++
	}
	w.videoPackets = nil
	return count
}
