package sfu

import (
	"hubbub/sfu/codec"
	"hubbub/sfu/mix"
	"hubbub/sfu/opus"
)

const (
	// musicBitrate, in bit/s, is above what browsers send for speech.
	musicBitrate = 56_000
	// stereoFlag is the s bit of the TOC byte (RFC 6716, section 3.1).
	stereoFlag = 0x04
	// maxMetered limits the sources that a musicDetector remembers.
	maxMetered = 64
)

// musicDetector recognizes sources that would suffer in a mix for speech. It judges by the packets, so that it also works
// for other nodes' sources. The zero value is ready to use.
type musicDetector struct{ sources map[mix.Source]metered }

type metered struct{ bytes, samples int }

// observe reports whether a packet is in stereo, or completes a second of audio at a high bitrate. That second is the
// audio's own, so a backlog after a stall does not turn the mix off just when the server needs it.
func (d *musicDetector) observe(p mix.Packet) bool {
	parsed, ok := opus.Parse(p.Payload)
	if !ok || p.Payload[0]&stereoFlag != 0 {
		return ok
	}
	if d.sources == nil || len(d.sources) > maxMetered {
		d.sources = make(map[mix.Source]metered)
	}
	m := d.sources[p.Source]
	m.bytes, m.samples = m.bytes+len(p.Payload), m.samples+int(parsed.Duration())
	if m.samples < codec.Rate {
		d.sources[p.Source] = m
		return false
	}
	delete(d.sources, p.Source)
	return 8*m.bytes > musicBitrate*(m.samples/codec.FrameSamples)/(codec.Rate/codec.FrameSamples)
}
