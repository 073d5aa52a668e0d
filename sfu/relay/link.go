package relay

import (
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/sfu/audio"
	"hubbub/sfu/metrics"
	"hubbub/sfu/relay/format"
	"hubbub/sfu/rewrite"
	"hubbub/sfu/track"
	"hubbub/sfu/video"
	"hubbub/sfu/wire"
)

// staleAfter is how long a source must be idle before a lower stream number means that the other node has restarted.
// Until then such packets are dropped as late; inter-node delay never gets this long.
const staleAfter = time.Second

// Config configures a Link.
type Config struct {
	// Streams is the number of audio tracks sent concurrently, from this node and its other relays. They are selected
	// like a client's slots.
	Streams int
	// VideoStreams is the number of video tracks offered concurrently: screens, then the cameras of recent speakers. Only
	// layers that have subscribers on the other node are sent.
	VideoStreams int
	// Send sends a packet of at most 1479 bytes to the other node's Receive. Calls are serialized and end when Close
	// returns. It must not block or retain the packet. Packets may be lost, duplicated or reordered.
	Send func(packet []byte)
	// SendVideo, if not nil, replaces Send for video packets, which may be queued behind others.
	SendVideo func(packet []byte)
}

// Link carries a room's audio and video to and from another node.
type Link struct {
	Worker      *audio.Queue
	audioFanout *audio.Fanout
	videoFanout *video.Fanout
	log         *slog.Logger
	Video       *videoSender
	requests    atomic.Uint32 // serial number of the last layer request
	failed      atomic.Bool   // a panic has been logged

	sending sync.Mutex // serializes sends; a leaf lock
	cfg     Config
	closed  bool // nothing more is sent

	// Worker only.
	audio.Selection
	streams []audioStream // one per selection slot
	last    uint32        // last stream number assigned
	buffer  [format.AudioHeader + wire.MaxPayload]byte

	receiving  sync.Mutex // held while handling a packet, otherwise only briefly
	sources    map[format.Key]*Source
	repeatedAt time.Duration // when the layer requests were last repeated
}

// Source is one source of a remote participant, such as their microphone. Its mutable fields are guarded by
// link.receiving.
type Source struct {
	link  *Link
	Key   format.Key
	Input track.Input
	video *videoSource // nil for audio

	// Audio only.
	sequencer     *rewrite.Source
	onset         audio.Onset
	discontinuous bool          // packets were dropped uncounted since the last one
	stream        uint32        // stream number on the wire
	receivedAt    time.Duration // arrival of the last packet
}

// NewLink returns a link. It forwards audio once it is added to the audio fanout, and video after Open.
func NewLink(cfg Config, l *audio.Queue, audioFanout *audio.Fanout, videoFanout *video.Fanout, log *slog.Logger) *Link {
	if cfg.SendVideo == nil {
		cfg.SendVideo = cfg.Send
	}
	clock := uint32(time.Now().UnixMilli() / streamTick)
	link := &Link{
		Worker: l, audioFanout: audioFanout, videoFanout: videoFanout, log: log, cfg: cfg,
		Selection: audio.NewSelection(nil, cfg.Streams), streams: make([]audioStream, cfg.Streams), last: clock,
		sources: make(map[format.Key]*Source),
	}
	link.requests.Store(clock)
	link.Video = newVideoSender(link, cfg.VideoStreams, clock)
	return link
}

// Open starts sending video and counts the link in the metrics.
func (l *Link) Open() {
	l.Worker.Counters.Relays.Add(1)
	l.videoFanout.Join(l.Worker.Now(), l.Video)
}

// Close stops sending. All sources must have been removed.
func (l *Link) Close() {
	l.videoFanout.Leave(l.Video)
	l.Video.close()
	l.Worker.Do(func() { l.Clear(0) })
	l.Worker.Counters.Relays.Add(-1)
	l.sending.Lock()
	defer l.sending.Unlock()
	l.closed = true
}

// transmit sends a packet to the other node. It may be called with any lock held.
func (l *Link) transmit(packet []byte) { l.transmitWith(l.cfg.Send, packet) }

func (l *Link) transmitWith(send func([]byte), packet []byte) {
	l.sending.Lock()
	defer l.sending.Unlock()
	if !l.closed {
		send(packet)
	}
}

// NewSource returns a source for key. Its packets are dropped until Activate.
func (l *Link) NewSource(key format.Key) *Source {
	s := &Source{link: l, Key: key, Input: track.Input{Source: format.Sources[key.Kind], Relay: l}}
	if s.Input.Source.IsVideo() {
		s.video = newVideoSource(s)
		s.Input.Upstream = s.video
	}
	return s
}

// Activate starts accepting the packets of sources, whose inputs must be in the registry.
func (l *Link) Activate(sources []*Source) {
	l.receiving.Lock()
	defer l.receiving.Unlock()
	for _, s := range sources {
		s.Input.Activate()
		l.sources[s.Key] = s
		if s.video != nil {
			l.Video.wake()
		}
	}
}

// RemoveSource stops accepting a source's packets.
func (l *Link) RemoveSource(s *Source) {
	l.receiving.Lock()
	defer l.receiving.Unlock()
	if l.sources[s.Key] == s {
		delete(l.sources, s.Key)
	}
	if s.video != nil {
		s.video.WantLayers(0)
		s.video.FitTo(0)
	}
}

// Receive handles a packet from the other node's Config.Send. It neither blocks nor retains the packet. Malformed
// packets and those of unknown sources are dropped and counted.
func (l *Link) Receive(packet []byte) {
	defer l.recoverPanic()
	counters := &l.Worker.Counters.Relayed
	now := l.Worker.Now()
	var version uint8
	if len(packet) > 0 {
		version = packet[0] >> 4
	}
	if version == format.RequestVersion {
		if !l.Video.receiveRequest(now, packet) {
			counters.Drop(metrics.Malformed)
		}
		return
	}
	l.receiving.Lock()
	defer l.receiving.Unlock()
	switch version {
	case format.VideoVersion:
		l.receiveVideo(now, packet)
		return
	case format.FragmentVersion:
		l.receiveFragment(now, packet)
		return
	case format.TrackInfoVersion:
		l.receiveTrackInfo(now, packet)
		return
	}
	h, payload, ok := format.ParseAudio(packet)
	if !ok {
		counters.Drop(metrics.Malformed)
		return
	}
	counters.PacketsIn.Add(1)
	counters.BytesIn.Add(uint64(len(payload)))
	s := l.sources[format.Key{CSRC: h.CSRC, Kind: h.Kind}]
	if s == nil || s.video != nil {
		counters.Drop(metrics.Unexpected)
		return
	}
	s.receive(now, &h, payload)
}

// receive forwards an audio packet unless it is silent, a duplicate or superseded. The VAD result comes from the
// publisher's node.
func (s *Source) receive(now time.Duration, h *format.Audio, payload []byte) {
	counters := &s.link.Worker.Counters.Relayed
	t := s.Input.Track()
	if current := t.Current(); current != nil && current != &s.Input &&
		t.Positions[0].IsEcho(now, h.Timestamp, track.AudioOverlap, h.Hops) {
		s.discontinuous = true
		counters.Drop(metrics.Duplicate)
		return
	}
	if !t.Accept(&s.Input) {
		s.discontinuous = true
		counters.Drop(metrics.Superseded)
		return
	}
	if s.sequencer != nil && int32(h.Stream-s.stream) < 0 && now-s.receivedAt < staleAfter {
		counters.Drop(metrics.Late)
		return
	}
	if s.sequencer == nil || s.discontinuous || s.stream != h.Stream {
		if t.Positions[0].Reached(now, h.Timestamp, track.AudioOverlap) {
			counters.Drop(metrics.Duplicate)
			return
		}
		s.sequencer = rewrite.NewSource(s.link.Worker.Streams.Add(1))
		s.stream, s.discontinuous = h.Stream, false
	}
	s.receivedAt = now
	if !h.VAD.Forwardable(int(t.Held.Load())) {
		s.sequencer.Drop(h.Number, h.Timestamp)
		counters.Drop(metrics.Silent)
		return
	}
	pos, ok := s.sequencer.Forward(h.Number, h.Timestamp)
	if !ok {
		counters.Drop(metrics.Duplicate)
		return
	}
	pos.Duration = h.Duration
	packet := audio.NewPacket(payload)
	packet.Arrival, packet.Track = now, t
	packet.Origin, packet.Hops = s.link, h.Hops
	packet.Position, packet.VAD = pos, h.VAD
	packet.Level, packet.Marker = h.Level, h.Marker
	s.onset.Add(packet)
	s.link.audioFanout.Distribute(packet, s.link)
}

// recoverPanic must be deferred while handling a packet from the other node.
func (l *Link) recoverPanic() {
	if v := recover(); v != nil {
		l.Fail(v)
	}
}

// Fail counts a panic and logs the link's first one.
func (l *Link) Fail(v any) {
	l.Worker.Counters.Panics.Add(1)
	if !l.failed.Swap(true) {
		l.log.Error("panic while handling a relay packet, further ones on this link are only counted",
			"panic", v, "stack", string(debug.Stack()))
	}
}
