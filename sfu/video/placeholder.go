package video

import (
	"math"
	"time"

	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
	"hubbub/sfu/wire"
)

// blackFrame is a VP8 keyframe of 160×90, made by
// `ffmpeg -f lavfi -i color=black:s=160x90 -frames:v 1 -c:v libvpx black.ivf`.
const blackFrame = "\x50\x05\x00\x9d\x01\x2a\xa0\x00\x5a\x00\x00\x47\x08\x85\x85\x88\x85\x84\x88\x02\x02\x00\x06\x28\x0f\x08\x75\x54\x9a" +
	"\xee\x21\xd5\x52\x6b\xb8\x87\x55\x49\xae\xe2\x1d\x55\x26\xbb\x88\x75\x54\x9a\xee\x21\xbc\x00\xfe\xff\xab\x50\x80"

const (
	// placeholderStream is a stream ID that the workers never reach.
	placeholderStream = math.MaxUint64
	placeholderRate   = 5000 // bit/s
)

// Placeholder is a black video for the time when a room has none. Chromium does not play a video element's audio until
// its first frame, and would keep showing the last frame of a video that has ended. It is not safe for concurrent use.
type Placeholder struct {
	track  *track.Track
	frames uint64
}

// NewPlaceholder returns a Placeholder.
func NewPlaceholder() *Placeholder {
	registry := track.NewRegistry()
	input := &track.Input{Source: track.Camera, Upstream: placeholderUpstream{}}
	registry.AddInput(registry.Join("", 0), input, registry.Generation())
	input.Activate()
	t := input.Track()
	t.Accept(input)
	t.Codec.Store(uint32(encoding.VP8))
	return &Placeholder{track: t}
}

// Wrap returns a sink that gets the placeholder whenever it is assigned no video. Equal arguments give equal results.
func (p *Placeholder) Wrap(sink Sink) Sink { return placeholderSink{sink, p.track} }

// Write sends the next frame to a Spotlight's wrapped sinks, if it shows no video.
func (p *Placeholder) Write(now time.Duration, to *Spotlight) {
	if to.shown.Load() != nil {
		return
	}
	p.frames++
	// The payload descriptor starts a partition and has a 15-bit picture ID (RFC 7741, section 4.2).
	payload := append([]byte{0x90, 0x80, 0x80 | byte(p.frames>>8), byte(p.frames)}, blackFrame...)
	info, _ := encoding.Inspect(encoding.VP8, payload) // it is valid
	packet := NewPacket(payload)
	defer packet.Release()
	packet.Track = p.track
	packet.Packet = encoding.Packet{
		Source: placeholderStream, Codec: encoding.VP8, Number: p.frames, Marker: true, Info: info, Captured: now,
		Timestamp: uint32(now.Milliseconds() * (wire.VideoClock / 1000)),
	}
	p.track.ReceivedAt.Store(int64(now))
	for _, sink := range to.all() {
		sink.WriteVideo(now, packet)
	}
}

type placeholderSink struct {
	Sink

	track *track.Track
}

// AssignVideo implements Sink.
func (s placeholderSink) AssignVideo(now time.Duration, live []*track.Track) {
	if len(live) == 0 {
		live = only(s.track)
	}
	s.Sink.AssignVideo(now, live)
}

// placeholderUpstream implements track.Upstream. Every frame is a keyframe.
type placeholderUpstream struct{}

func (placeholderUpstream) RequestKeyframe(uint64)    {}
func (placeholderUpstream) WantLayers(track.LayerSet) {}

func (placeholderUpstream) FitTo(int) {}

func (placeholderUpstream) Encodings(_ time.Duration, to []track.Encoding) []track.Encoding {
	e := track.Encoding{Stream: placeholderStream, Temporal: 1}
	for i := range e.Rates {
		e.Rates[i] = placeholderRate
	}
	return append(to, e)
}
