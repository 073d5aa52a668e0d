package relay

import (
	"slices"
	"sync"
	"time"

	"hubbub/sfu/metrics"
	"hubbub/sfu/relay/format"
	"hubbub/sfu/track"
	"hubbub/sfu/video"
	"hubbub/sfu/video/encoding"
)

// videoSource is a remote participant's camera or screen. It implements track.Upstream.
type videoSource struct {
	*Source

	// Guarded by link.receiving.
	serial      uint32        // serial number of the last track description
	describedAt time.Duration // when it arrived
	described   bool
	streams     [track.MaxLayers]incomingStream
	fragments   [track.MaxLayers]reassembler

	// mu may be taken with any other lock held. Only link.sending is taken while holding it.
	mu                  sync.Mutex
	wanted              track.LayerSet
	capacity            int            // see FitTo
	resumed             track.LayerSet // layers requested again that have had no packet since
	sources             [track.MaxLayers]uint64
	keyframeRequestedAt [track.MaxLayers]time.Duration // time of the last keyframe request
	encodings           []track.Encoding               // available to subscribers
}

// incomingStream is one layer of a videoSource.
type incomingStream struct {
	stream     uint32 // stream number on the wire
	source     uint64 // local stream ID, as in video.Packet; 0: none yet
	receivedAt time.Duration
	first      uint64 // first packet number since the layer was last resumed
	newest     uint64
	reception  encoding.NACKTracker
}

// reassembler holds one fragment of an oversized packet until the other arrives.
type reassembler struct {
	stream, number uint32
	part           uint8
	payload        []byte // empty: no fragment pending
}

// join adds a fragment and returns the whole payload once both have arrived. If two packets interleave, the first is
// lost and NACKed as usual.
func (p *reassembler) join(h *format.Video, part uint8, payload []byte) []byte {
	if len(p.payload) == 0 || p.stream != h.Stream || p.number != h.Number || p.part == part {
		p.stream, p.number, p.part, p.payload = h.Stream, h.Number, part, append(p.payload[:0], payload...)
		return nil
	}
	first, second := p.payload, payload
	if part == 0 {
		first, second = second, first
	}
	whole := slices.Concat(first, second)
	p.payload = p.payload[:0]
	return whole
}

func newVideoSource(s *Source) *videoSource {
	u := &videoSource{Source: s}
	for i := range u.keyframeRequestedAt {
		u.keyframeRequestedAt[i] = -video.KeyframeInterval
	}
	return u
}

// RequestKeyframe implements track.Upstream.
func (u *videoSource) RequestKeyframe(stream uint64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	layer := slices.Index(u.sources[:], stream)
	now := u.link.Worker.Now()
	if stream == 0 || layer < 0 || now-u.keyframeRequestedAt[layer] < video.KeyframeInterval {
		return
	}
	u.keyframeRequestedAt[layer] = now
	var buffer [format.PacketsHeader]byte
	u.link.transmit(format.AppendKeyframeRequest(buffer[:0], u.Key, uint8(layer)))
}

// WantLayers implements track.Upstream.
func (u *videoSource) WantLayers(wanted track.LayerSet) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if wanted == u.wanted {
		return
	}
	u.resumed |= wanted &^ u.wanted
	u.wanted = wanted
	var buffer [format.ListHeader + format.WantEntry]byte
	b, _ := format.AppendWant(
		format.BeginList(buffer[:0], format.RequestVersion<<4|format.RequestLayers, u.link.requests.Add(1)),
		u.Key,
		wanted,
	)
	u.link.transmit(b)
}

// FitTo implements track.Upstream.
func (u *videoSource) FitTo(capacity int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if capacity != u.capacity {
		u.capacity = capacity
		u.sendCapacity(capacity)
	}
}

func (u *videoSource) sendCapacity(capacity int) {
	var buffer [format.PacketsHeader]byte
	u.link.transmit(format.AppendCapacity(buffer[:0], u.Key, capacity))
}

// Encodings implements track.Upstream.
func (u *videoSource) Encodings(_ time.Duration, to []track.Encoding) []track.Encoding {
	u.mu.Lock()
	defer u.mu.Unlock()
	return append(to, u.encodings...)
}

// videoSource returns the video source with a key, or nil. The caller holds l.receiving, as for the receive functions
// below.
func (l *Link) videoSource(key format.Key) *videoSource {
	if s := l.sources[key]; s != nil {
		return s.video
	}
	return nil
}

func (l *Link) receiveVideo(now time.Duration, b []byte) {
	counters := &l.Worker.Counters.Relayed
	h, payload, ok := format.ParseVideo(b)
	if !ok {
		counters.Drop(metrics.Malformed)
		return
	}
	if u := l.videoSource(format.Key{CSRC: h.CSRC, Kind: h.Kind}); u != nil {
		l.distribute(now, u, &h, payload)
	} else {
		counters.Drop(metrics.Unexpected)
	}
}

func (l *Link) receiveFragment(now time.Duration, b []byte) {
	counters := &l.Worker.Counters.Relayed
	h, part, payload, ok := format.ParseFragment(b)
	if !ok {
		counters.Drop(metrics.Malformed)
		return
	}
	u := l.videoSource(format.Key{CSRC: h.CSRC, Kind: h.Kind})
	if u == nil {
		counters.Drop(metrics.Unexpected)
		return
	}
	if whole := u.fragments[h.Layer].join(&h, part, payload); whole != nil {
		l.distribute(now, u, &h, whole)
	}
}

func (l *Link) distribute(now time.Duration, u *videoSource, h *format.Video, payload []byte) {
	counters := &l.Worker.Counters.Relayed
	counters.PacketsIn.Add(1)
	counters.BytesIn.Add(uint64(len(payload)))
	p, cause := u.buildPacket(now, h, payload)
	if p == nil {
		counters.Drop(cause)
		return
	}
	u.sendNACKs(now, h.Layer)
	l.videoFanout.Distribute(now, p)
}

// buildPacket returns the packet to forward, or nil and the drop cause.
func (u *videoSource) buildPacket(now time.Duration, h *format.Video, payload []byte) (*video.Packet, metrics.Cause) {
	var info encoding.FrameInfo
	if len(payload) > 0 {
		var ok bool
		if info, ok = encoding.Inspect(h.Codec, payload); !ok {
			return nil, metrics.Malformed
		}
	}
	c := u.Input.Track()
	switch {
	case c == nil:
		return nil, metrics.Unexpected
	case !u.isCurrent(c) && c.Current() != nil && c.Positions[h.Layer].IsEcho(now, h.Timestamp, track.VideoOverlap, h.Hops):
		return nil, metrics.Duplicate
	case !u.isCurrent(c) && !((info.Keyframe || c.Current() == nil) && c.Accept(&u.Input)):
		return nil, metrics.Superseded
	}
	t, ok := u.streamAt(now, h.Layer, h.Stream)
	if !ok {
		return nil, metrics.Late
	}
	if t.receivedAt == 0 {
		t.newest = 1<<32 + uint64(h.Number) // offset so that earlier packets stay above zero
	}
	number := t.newest + uint64(int64(int32(h.Number-uint32(t.newest))))
	if u.takeResumed(h.Layer) && number > t.newest {
		t.reception, t.first = encoding.NACKTracker{}, number
	}
	t.receivedAt = now
	if number < t.first {
		return nil, metrics.Late
	}
	if fresh, late := t.reception.Observe(now, number, info.Keyframe); !fresh {
		return nil, metrics.Duplicate
	} else if !late {
		t.newest = number
	}
	p := video.NewPacket(payload)
	p.Source, p.Codec, p.Number, p.Timestamp, p.Marker = t.source, h.Codec, number, h.Timestamp, h.Marker
	p.Info, p.Captured = info, now-h.Lag
	p.Track, p.Layer = c, h.Layer
	p.Origin, p.Hops = u.link, h.Hops
	p.Orientation, p.Oriented = h.Orientation, h.Oriented
	return p, 0
}

// isCurrent reports whether this link is the track's active input.
func (u *videoSource) isCurrent(c *track.Track) bool { return c.Current() == &u.Input }

// streamAt returns a layer's stream for a wire stream number. ok is false if a newer stream exists.
func (u *videoSource) streamAt(now time.Duration, layer uint8, stream uint32) (t *incomingStream, ok bool) {
	t = &u.streams[layer]
	if t.source != 0 && int32(stream-t.stream) < 0 && now-max(t.receivedAt, u.describedAt) < staleAfter {
		return nil, false
	}
	if t.source == 0 || t.stream != stream {
		*t = incomingStream{stream: stream, source: u.link.Worker.Streams.Add(1)}
		u.mu.Lock()
		defer u.mu.Unlock()
		u.sources[layer] = t.source
		for i := range u.encodings {
			if u.encodings[i].Layer == layer {
				u.encodings[i].Stream = t.source
			}
		}
	}
	return t, true
}

// takeResumed reports and clears whether a layer was resumed after being unsubscribed. Its packet numbers have advanced
// meanwhile.
func (u *videoSource) takeResumed(layer uint8) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	resumed := u.resumed.Has(layer)
	u.resumed &^= 1 << layer
	return resumed
}

// sendNACKs requests a layer's missing packets.
func (u *videoSource) sendNACKs(now time.Duration, layer uint8) {
	t := &u.streams[layer]
	var buffer [4 * format.MaxNumbers]uint16
	missing := t.reception.AppendMissing(buffer[:0], now, assumedRoundTrip)
	for numbers := range slices.Chunk(missing, format.MaxNumbers) {
		var packet [format.PacketsHeader + 2*format.MaxNumbers]byte
		u.link.transmit(format.NACK{Key: u.Key, Layer: layer, Stream: t.stream}.Append(packet[:0], numbers))
	}
	if t.reception.Abandoned() {
		u.RequestKeyframe(t.source)
	}
}

// receiveTrackInfo handles the other node's video track descriptions.
func (l *Link) receiveTrackInfo(now time.Duration, b []byte) {
	counters := &l.Worker.Counters.Relayed
	ok := format.ParseTrackInfo(b, func(serial uint32, e *format.TrackInfo) {
		u := l.videoSource(e.Key)
		switch {
		case u == nil:
			counters.Drop(metrics.Unexpected)
		case u.described && int32(serial-u.serial) <= 0 && now-u.describedAt < staleAfter:
			counters.Drop(metrics.Late)
		default:
			u.serial, u.describedAt, u.described = serial, now, true
			u.applyTrackInfo(now, e)
		}
	})
	if !ok {
		counters.Drop(metrics.Malformed)
	}
}

// applyTrackInfo applies the other node's description of this source.
func (u *videoSource) applyTrackInfo(now time.Duration, e *format.TrackInfo) {
	c := u.Input.Track()
	if c == nil {
		return
	}
	fanout := u.link.videoFanout
	if e.Codec == 0 {
		if u.isCurrent(c) {
			fanout.End(now, c)
		}
		return
	}
	var encodings []track.Encoding
	for _, encoding := range e.Encodings[:e.Count] {
		if t, ok := u.streamAt(now, encoding.Layer, uint32(encoding.Stream)); ok {
			encoding.Stream = t.source
			encodings = append(encodings, encoding)
		}
	}
	u.mu.Lock()
	u.encodings = encodings
	u.mu.Unlock()
	if !u.isCurrent(c) && !u.takeOver(c) {
		return
	}
	changed := c.Codec.Load() != uint32(e.Codec)
	c.Codec.Store(uint32(e.Codec))
	c.ReceivedAt.Store(int64(now))
	if changed || !c.Live.Load() {
		fanout.Begin(now, c)
	}
}

// takeOver tries to make this link the track's active input, and reports whether it is. It does nothing if a newer
// input is active. An older one, left from a participant's move between nodes, continues until the first keyframe
// arrives here.
func (u *videoSource) takeOver(c *track.Track) bool {
	before := c.Current()
	used := c.Wanted()
	if before == nil || used == 0 {
		return c.Accept(&u.Input)
	}
	if before.NewerThan(&u.Input) {
		return false
	}
	u.WantLayers(used)
	for layer := range u.streams {
		if t := &u.streams[layer]; used.Has(uint8(layer)) && t.source != 0 {
			u.RequestKeyframe(t.source)
		}
	}
	return false
}

// tickVideo sends due NACKs and periodically repeats the layer requests. hasSources reports whether there are video
// sources, and receives whether their packets are arriving.
func (l *Link) tickVideo(now time.Duration) (hasSources, receives bool) {
	l.receiving.Lock()
	defer l.receiving.Unlock()
	var buffer [format.MaxPacket]byte
	var packet []byte
	repeat := now-l.repeatedAt >= refreshInterval
	for _, s := range l.sources {
		u, c := s.video, s.Input.Track()
		if u == nil || c == nil {
			continue
		}
		hasSources = true
		if current := c.Current(); current != nil && current.NewerThan(&u.Input) {
			u.WantLayers(0) // superseded by another input
			u.FitTo(0)
		}
		u.mu.Lock()
		wanted, capacity := u.wanted, u.capacity
		u.mu.Unlock()
		if repeat && capacity != 0 {
			u.sendCapacity(capacity)
		}
		for layer := range u.streams {
			if t := &u.streams[layer]; wanted.Has(uint8(layer)) && t.source != 0 && t.receivedAt != 0 {
				receives = receives || now-t.receivedAt < refreshInterval
				u.sendNACKs(now, uint8(layer))
			}
		}
		for ok := false; repeat && wanted != 0 && !ok; {
			if packet == nil {
				packet = format.BeginList(buffer[:0], format.RequestVersion<<4|format.RequestLayers, l.requests.Add(1))
			}
			if packet, ok = format.AppendWant(packet, u.Key, wanted); !ok {
				l.transmit(packet)
				packet = nil
			}
		}
	}
	if packet != nil {
		l.transmit(packet)
	}
	if repeat {
		l.repeatedAt = now
	}
	return hasSources, receives
}
