package format

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/sfu/speech"
	"hubbub/sfu/wire"
)

// relayedExample is a packet whose fields are all in use.
func relayedExample() Audio {
	return Audio{
		Hops:      2,
		Marker:    true,
		Kind:      3,
		CSRC:      0x01020304,
		Stream:    0x05060708,
		Number:    0x090a,
		Timestamp: 0x0b0c0d0e,
		Duration:  2880,
		VAD:       speech.VADResult{Activity: speech.Loud, Voice: true, Established: true, Loudness: -30.5},
		Level:     speech.Level{Present: true, Voice: true, Attenuation: 20},
	}
}

func TestRelayPacketLayout(t *testing.T) {
	got := relayedExample().Append(nil, []byte("sound"))
	want := append([]byte{0x1b, 0x73, 0x94, 61, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 24}, "sound"...)
	assert.Equal(t, want, got, "written")
	assert.LessOrEqual(t, len(got)-len("sound"), 24, "the header exceeds its maximum size")
}

func TestRelayPacketRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := Audio{
			Hops:   rapid.Uint8Range(1, MaxHops).Draw(t, "hops"),
			Marker: rapid.Bool().Draw(t, "marker"),
			Kind:   rapid.Uint8Range(0, uint8(len(Sources)-1)).Draw(t, "kind"),
			VAD: speech.VADResult{
				Activity:    speech.Activity(rapid.Uint8Range(0, uint8(speech.Loud)).Draw(t, "activity")),
				Voice:       rapid.Bool().Draw(t, "voice"),
				Established: rapid.Bool().Draw(t, "established"),
				Loudness:    -rapid.Float32Range(0, 127).Draw(t, "loudness"),
			},
			CSRC:      rapid.Uint32().Draw(t, "csrc"),
			Stream:    rapid.Uint32().Draw(t, "stream"),
			Number:    rapid.Uint16().Draw(t, "number"),
			Timestamp: rapid.Uint32().Draw(t, "timestamp"),
			Duration:  rapid.Uint32Range(1, maxDuration).Draw(t, "duration") * durationUnit,
		}
		if rapid.Bool().Draw(t, "level") {
			h.Level = speech.Level{
				Present:     true,
				Voice:       rapid.Bool().Draw(t, "flag"),
				Attenuation: rapid.Uint8Range(0, 127).Draw(t, "attenuation"),
			}
		}
		payload := rapid.SliceOfN(rapid.Byte(), 1, wire.MaxPayload).Draw(t, "payload")
		got, gotPayload, ok := ParseAudio(h.Append(nil, payload))
		assert.InDelta(t, h.VAD.Loudness, got.VAD.Loudness, 0.25, "loudness")
		got.VAD.Loudness = h.VAD.Loudness
		assert.True(t, ok && got == h && bytes.Equal(gotPayload, payload), "read %+v %q %v\nof   %+v %q", got,
			gotPayload, ok, h, payload)
	})
}

// with returns a copy of packet with one byte replaced.
func with(packet []byte, at int, value byte) []byte {
	b := slices.Clone(packet)
	b[at] = value
	return b
}

func TestMalformedRelayPackets(t *testing.T) {
	good := relayedExample().Append(nil, []byte("sound"))
	_, _, ok := ParseAudio(good)
	require.True(t, ok, "the example does not parse")
	for name, b := range map[string][]byte{
		"nothing":                 nil,
		"truncated":               good[:AudioHeader-1],
		"no payload":              good[:AudioHeader],
		"too long":                append(slices.Clone(good), make([]byte, wire.MaxPayload)...),
		"another version":         with(good, 0, 0x2b),
		"no hop":                  with(good, 0, 0x13),
		"invalid level":           with(good, 0, 0x1a),
		"unknown source":          with(good, 1, 0x80|0x13),
		"unknown activity":        with(good, 1, 0x60|0x17),
		"loudness out of range":   with(good, 3, 255),
		"no duration":             with(good, 18, 0),
		"longer than Opus can be": with(good, 18, 49),
	} {
		h, _, ok := ParseAudio(b)
		assert.False(t, ok, "%s: read as %+v", name, h)
	}
}

// FuzzRelayPacket checks that encoding is canonical: whatever parses marshals to the same bytes.
func FuzzRelayPacket(f *testing.F) {
	f.Add(relayedExample().Append(nil, []byte("sound")))
	f.Add((&Audio{Hops: 1, Duration: 120}).Append(nil, []byte("x")))
	f.Add([]byte{0x10})
	f.Fuzz(func(t *testing.T, data []byte) {
		h, payload, ok := ParseAudio(data)
		if !ok {
			return
		}
		assert.Equal(t, data, h.Append(nil, payload))
		assert.True(t,
			h.VAD.Loudness <= 0 && h.VAD.Loudness >= -127 && h.Duration <= 5760 && len(payload) <= wire.MaxPayload,
			"out of range: %+v", h)
	})
}
