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
	"hubbub/sfu/worker"
)

// The video protocol between the two ends of a link:
//
//	sender                               receiver
//	describes its tracks and layers   ►  offers them to its subscribers
//	sends the requested layers        ◄  requests the layers in use
//	retransmits, requests keyframes   ◄  sends NACKs and keyframe requests
//
// A layer is thus sent only if it has a subscriber on the other node, and only once. This is soft state, refreshed
// every second and expired after three, so a lost control packet causes only a delay.
const (
	refreshInterval = time.Second
	softStateTTL    = 3 * refreshInterval
	// tickInterval is how often Tick runs while the link carries video.
	tickInterval = 100 * time.Millisecond
	// historyLength is the retransmission buffer size per layer, in packets: 500 ms at 4 Mbit/s. It must be a power of
	// two.
	historyLength = 256
	// assumedRoundTrip is the RTT between nodes, which is not measured.
	assumedRoundTrip = 40 * time.Millisecond
)

// videoSender is the video.Sink that sends a room's video over a link. Its timer also drives the receive side.
type videoSender struct {
	link *Link

	mu          sync.Mutex
	closed      bool
	live        []*track.Track // active tracks, from AssignVideo
	limit       int            // Config.VideoStreams
	slots       []*outgoingTrack
	byTrack     map[*track.Track]*outgoingTrack
	stream      uint32        // last stream number assigned
	serial      uint32        // serial number of the last track description
	announcedAt time.Duration // time of the last full announcement
	timer       *time.Timer
	buffer      [format.MaxPacket]byte
}

// outgoingTrack is a track offered to the other node.
type outgoingTrack struct {
	track         *track.Track
	key           format.Key
	wanted        track.LayerSet // layers the other node has requested
	until         time.Duration
	capacityUntil time.Duration // when the capacity that it has reported expires; 0: none
	requestSerial uint32        // serial number of that request
	hasRequest    bool          // a request has been received
	encodings     [track.MaxLayers]outgoingLayer
	announced     track.LayerSet // layers announced to the other node
}

// outgoingLayer is one layer of an outgoingTrack.
type outgoingLayer struct {
	source  uint64 // local stream ID, as in video.Packet
	stream  uint32 // stream number on the wire; 0: none
	history *encoding.History[*video.Packet]
}

func newVideoSender(l *Link, streams int, clock uint32) *videoSender {
	v := &videoSender{
		link:    l,
		limit:   streams,
		byTrack: make(map[*track.Track]*outgoingTrack),
		stream:  clock,
		serial:  clock,
	}
	v.timer = time.AfterFunc(time.Hour, v.Tick)
	v.timer.Stop()
	return v
}

// wake schedules Tick, which reschedules itself while there is video.
func (v *videoSender) wake() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.closed {
		v.timer.Reset(tickInterval)
	}
}

// close stops the timer and frees all slots. The sender must have left the fanout.
func (v *videoSender) close() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.closed, v.live = true, nil
	v.timer.Stop()
	for _, s := range v.slots {
		v.vacate(s)
	}
	v.slots = nil
}

// AssignVideo implements video.Sink.
func (v *videoSender) AssignVideo(now time.Duration, live []*track.Track) {
	defer v.link.recoverPanic()
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return
	}
	v.live = append(v.live[:0], live...)
	v.assignSlots(now)
}

// assignSlots offers the first of the live tracks, up to the limit.
func (v *videoSender) assignSlots(now time.Duration) {
	before := v.slots
	v.slots = make([]*outgoingTrack, 0, len(before))
	begun := false
	for _, c := range v.live {
		if len(v.slots) == v.limit || v.isInput(c) {
			continue
		}
		s := v.byTrack[c]
		if s == nil {
			kind, _ := format.SourceNumber(c.Source)
			s = &outgoingTrack{track: c, key: format.Key{CSRC: c.Participant.CSRC, Kind: kind}}
			v.byTrack[c], begun = s, true
		}
		v.slots = append(v.slots, s)
	}
	var gone []format.TrackInfo
	for _, s := range before {
		if !slices.Contains(v.slots, s) {
			gone = append(gone, format.TrackInfo{Key: s.key})
			v.vacate(s)
		}
	}
	v.sendTrackInfo(gone)
	if begun {
		v.announce(now, false)
		v.timer.Reset(tickInterval)
	}
}

// isInput reports whether a track arrives over this link, and so must not be sent back.
func (v *videoSender) isInput(c *track.Track) bool {
	f := c.Current()
	return f != nil && f.Relay == v.link
}

func (v *videoSender) findKey(key format.Key) *outgoingTrack {
	for _, s := range v.slots {
		if s.key == key {
			return s
		}
	}
	return nil
}

func (v *videoSender) vacate(s *outgoingTrack) {
	s.track.Want(v, 0)
	s.track.SetCapacity(v, 0)
	for i := range s.encodings {
		s.encodings[i].clearHistory()
	}
	delete(v.byTrack, s.track)
}

// clearHistory releases the packets kept for retransmission.
func (e *outgoingLayer) clearHistory() {
	if e.history != nil {
		e.history.Clear()
	}
}

// announce describes the tracks whose layers have changed, or all of them.
func (v *videoSender) announce(now time.Duration, everything bool) {
	var entries []format.TrackInfo
	for _, s := range v.slots {
		e, layers := v.entry(now, s)
		if e.Codec != 0 && (everything || layers != s.announced) {
			s.announced = layers
			entries = append(entries, e)
		}
	}
	v.sendTrackInfo(entries)
	if everything {
		v.announcedAt = now
	}
}

// entry returns a track's description and its layers.
func (v *videoSender) entry(now time.Duration, s *outgoingTrack) (e format.TrackInfo, layers track.LayerSet) {
	e = format.TrackInfo{Key: s.key, Codec: encoding.Codec(s.track.Codec.Load())}
	var buffer [2 * track.MaxLayers]track.Encoding
	for _, encoding := range s.track.Encodings(now, buffer[:0]) {
		if encoding.Layer >= track.MaxLayers || layers.Has(encoding.Layer) || encoding.Temporal == 0 ||
			encoding.Temporal > track.MaxTemporalLayers {
			continue
		}
		layers |= 1 << encoding.Layer
		encoding.Stream = uint64(v.streamOf(s, encoding.Layer, encoding.Stream))
		e.Encodings[e.Count] = encoding
		e.Count++
	}
	return e, layers
}

// streamOf returns a layer's wire stream number. A new stream is marked for announcement.
func (v *videoSender) streamOf(s *outgoingTrack, layer uint8, source uint64) uint32 {
	e := &s.encodings[layer]
	if e.source != source || e.stream == 0 {
		v.stream++
		if v.stream == 0 {
			v.stream++
		}
		e.clearHistory()
		e.source, e.stream = source, v.stream
		s.announced &^= 1 << layer
	}
	return e.stream
}

// sendTrackInfo sends entries in as many packets as needed.
func (v *videoSender) sendTrackInfo(entries []format.TrackInfo) {
	for len(entries) > 0 {
		v.serial++
		b := format.BeginList(v.buffer[:0], format.TrackInfoVersion<<4, v.serial)
		for ok := true; ok && len(entries) > 0; {
			if b, ok = format.AppendTrackInfo(b, &entries[0]); ok {
				entries = entries[1:]
			}
		}
		v.link.transmit(b)
	}
}

// WriteVideo implements video.Sink.
func (v *videoSender) WriteVideo(now time.Duration, p *video.Packet) {
	if p.Origin == v.link {
		return
	}
	defer worker.RecoverDelivery(v.link, p.Sender, &p.Fault)
	counters := &v.link.Worker.Counters.Relayed
	if p.Hops >= format.MaxHops {
		counters.Drop(metrics.Unexpected)
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	s := v.byTrack[p.Track]
	if s == nil && !v.closed && len(v.slots) < v.limit {
		// Until now the track arrived over this link.
		v.assignSlots(now)
		s = v.byTrack[p.Track]
	}
	if s == nil || p.Layer >= track.MaxLayers {
		counters.Drop(metrics.NotSelected)
		return
	}
	if !s.wanted.Has(p.Layer) {
		return
	}
	if p.Length > format.MaxVideo {
		counters.Drop(metrics.TooLarge)
		return
	}
	stream := v.streamOf(s, p.Layer, p.Source)
	e := &s.encodings[p.Layer]
	if e.history == nil {
		e.history = encoding.NewHistory(historyLength, (*video.Packet).Release)
	}
	v.send(now, s.key, stream, p)
	p.Retain()
	e.history.Put(encoding.Out{Number: uint16(p.Number)}, p)
}

func (v *videoSender) send(now time.Duration, key format.Key, stream uint32, p *video.Packet) {
	h := format.Video{
		Hops:        p.Hops + 1,
		Marker:      p.Marker,
		Kind:        key.Kind,
		Layer:       p.Layer,
		Codec:       p.Codec,
		Lag:         now - p.Captured,
		CSRC:        key.CSRC,
		Stream:      stream,
		Number:      uint32(p.Number),
		Timestamp:   p.Timestamp,
		Orientation: p.Orientation,
		Oriented:    p.Oriented,
	}
	if payload := p.Payload(); format.VideoHeader+len(payload) <= format.MaxPacket {
		v.link.transmitWith(v.link.cfg.SendVideo, h.Append(v.buffer[:0], payload))
	} else {
		half := len(payload) / 2
		v.link.transmitWith(v.link.cfg.SendVideo, h.AppendFragment(v.buffer[:0], 0, payload[:half]))
		v.link.transmitWith(v.link.cfg.SendVideo, h.AppendFragment(v.buffer[:0], 1, payload[half:]))
	}
	counters := &v.link.Worker.Counters.Relayed
	counters.PacketsOut.Add(1)
	counters.BytesOut.Add(uint64(p.Length))
}

// receiveRequest handles a layer request, keyframe request or NACK. ok is false if it is malformed.
func (v *videoSender) receiveRequest(now time.Duration, packet []byte) (ok bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return true
	}
	switch packet[0] & 0xf {
	case format.RequestLayers:
		return format.ParseWants(packet, func(serial uint32, key format.Key, wanted track.LayerSet) {
			v.handleLayerRequest(now, serial, key, wanted)
		})
	case format.RequestKeyframe:
		key, layer, ok := format.ParseKeyframeRequest(packet)
		if s := v.findKey(key); ok && s != nil && s.encodings[layer].stream != 0 {
			s.track.RequestKeyframe(s.encodings[layer].source)
		}
		return ok
	case format.RequestCapacity:
		key, capacity, ok := format.ParseCapacity(packet)
		if s := v.findKey(key); ok && s != nil {
			s.capacityUntil = now + softStateTTL
			s.track.SetCapacity(v, capacity)
		}
		return ok
	case format.RequestPackets:
		r, numbers, ok := format.ParseNACK(packet)
		if ok {
			v.resend(now, r, numbers)
		}
		return ok
	}
	return false
}

// handleLayerRequest records the layers that the other node wants.
func (v *videoSender) handleLayerRequest(now time.Duration, serial uint32, key format.Key, wanted track.LayerSet) {
	s := v.findKey(key)
	if s == nil {
		return
	}
	if s.hasRequest && int32(serial-s.requestSerial) <= 0 && s.until-now > softStateTTL-staleAfter {
		v.link.Worker.Counters.Relayed.Drop(metrics.Late)
		return
	}
	s.hasRequest, s.requestSerial, s.until = true, serial, now+softStateTTL
	v.want(s, wanted)
}

func (v *videoSender) want(s *outgoingTrack, wanted track.LayerSet) {
	if s.wanted == wanted {
		return
	}
	for layer := range s.encodings {
		if !wanted.Has(uint8(layer)) {
			s.encodings[layer].clearHistory()
		}
	}
	s.wanted = wanted
	s.track.Want(v, wanted)
}

// resend retransmits the requested packets that are in the history. For packets that never arrive, the other node
// requests a keyframe.
func (v *videoSender) resend(now time.Duration, r format.NACK, numbers []byte) {
	s := v.findKey(r.Key)
	if s == nil || s.encodings[r.Layer].stream != r.Stream || s.encodings[r.Layer].history == nil {
		return
	}
	for ; len(numbers) > 0; numbers = numbers[2:] {
		number := uint16(numbers[0])<<8 | uint16(numbers[1])
		if _, p, ok := s.encodings[r.Layer].history.Get(now, number, assumedRoundTrip/2); ok {
			v.link.Worker.Counters.Relayed.Resent.Add(1)
			v.send(now, r.Key, r.Stream, p)
		}
	}
}

// Tick is the timer callback. It sends due track descriptions, NACKs and layer requests.
func (v *videoSender) Tick() {
	defer v.link.recoverPanic()
	now := v.link.Worker.Now()
	v.link.videoFanout.Review(now)
	hasSources, receives := v.link.tickVideo(now)
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return
	}
	for _, s := range v.slots {
		if s.wanted != 0 && now >= s.until {
			v.want(s, 0)
		}
		if s.capacityUntil != 0 && now >= s.capacityUntil {
			s.capacityUntil = 0
			s.track.SetCapacity(v, 0)
		}
	}
	everything := now-v.announcedAt >= refreshInterval
	if everything {
		v.assignSlots(now)
	}
	v.announce(now, everything)
	switch {
	case len(v.slots) > 0 || receives:
		v.timer.Reset(tickInterval)
	case hasSources:
		v.timer.Reset(refreshInterval)
	}
}
