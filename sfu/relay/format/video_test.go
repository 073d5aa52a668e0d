package format

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"pgregory.net/rapid"

	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
)

func relayedVideoExample() *Video {
	return &Video{
		Hops: 2, Marker: true, Kind: 1, Layer: 2, Codec: encoding.VP9, Lag: -3 * time.Millisecond,
		CSRC: 0x01020304, Stream: 0x05060708, Number: 0x090a0b0c, Timestamp: 0x0d0e0f10, Orientation: 3, Oriented: true,
	}
}

func TestRelayVideoLayout(t *testing.T) {
	got := relayedVideoExample().Append(nil, []byte("frame"))
	want := append([]byte{0x2b, 0x32, 0xff, 0xf4, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 3}, "frame"...)
	assert.Equal(t, want, got, "written")
}

func TestRelayVideoRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := Video{
			Hops:      rapid.Uint8Range(1, MaxHops).Draw(t, "hops"),
			Marker:    rapid.Bool().Draw(t, "marker"),
			Kind:      rapid.Uint8Range(1, 2).Draw(t, "kind"),
			Layer:     rapid.Uint8Range(0, track.MaxLayers-1).Draw(t, "layer"),
			Codec:     encoding.Codec(rapid.Uint8Range(uint8(encoding.VP8), uint8(encoding.AV1)).Draw(t, "codec")),
			Lag:       time.Duration(rapid.Int16().Draw(t, "lag")) * lagUnit,
			CSRC:      rapid.Uint32().Draw(t, "csrc"),
			Stream:    rapid.Uint32().Draw(t, "stream"),
			Number:    rapid.Uint32().Draw(t, "number"),
			Timestamp: rapid.Uint32().Draw(t, "timestamp"),
			Oriented:  rapid.Bool().Draw(t, "oriented"),
		}
		if h.Oriented {
			h.Orientation = rapid.Byte().Draw(t, "orientation")
		}
		payload := rapid.SliceOfN(rapid.Byte(), 0, MaxPacket-VideoHeader).Draw(t, "payload")
		got, gotPayload, ok := ParseVideo(h.Append(nil, payload))
		assert.True(t, ok && got == h && bytes.Equal(gotPayload, payload), "read %+v %q %v\nof   %+v %q", got,
			gotPayload, ok, h, payload)
	})
}

func TestRelayVideoFragments(t *testing.T) {
	h := relayedVideoExample()
	for _, part := range []uint8{0, 1} {
		b := h.AppendFragment([]byte("before"), part, []byte("half"))[len("before"):]
		got, gotPart, payload, ok := ParseFragment(b)
		assert.True(t, ok && got == *h && gotPart == part && string(payload) == "half", "read %+v %d %q %v", got,
			gotPart, payload, ok)
		_, _, ok = ParseVideo(b)
		assert.False(t, ok, "a fragment is accepted as a whole packet")
		_, _, _, ok = ParseFragment(b[:VideoHeader+1])
		assert.False(t, ok, "a fragment without a payload is accepted")
	}
	_, _, _, ok := ParseFragment(h.AppendFragment(nil, 2, []byte("third")))
	assert.False(t, ok, "a third fragment exists")
}

func TestLagIsClamped(t *testing.T) {
	for _, lag := range []time.Duration{time.Hour, -time.Hour} {
		h := relayedVideoExample()
		h.Lag = lag
		got, _, ok := ParseVideo(h.Append(nil, []byte("")))
		assert.True(t, ok && got.Lag.Abs() >= 8*time.Second && (got.Lag > 0) == (lag > 0), "a lag of %v became %v", lag,
			got.Lag)
	}
}

func TestMalformedRelayVideo(t *testing.T) {
	good := relayedVideoExample().Append(nil, []byte("frame"))
	for name, b := range map[string][]byte{
		"nothing":                nil,
		"truncated":              good[:VideoHeader-1],
		"too long":               append(slices.Clone(good), make([]byte, MaxPacket)...),
		"another version":        with(good, 0, 0x3b),
		"no hop":                 with(good, 0, 0x23),
		"an invalid orientation": with(good, 0, 0x2a),
		"a microphone":           with(good, 1, 0x12),
		"screen audio":           with(good, 1, 0x72),
		"an unknown source":      with(good, 1, 0x92),
		"an invalid layer":       with(good, 1, 0x3a),
		"no codec":               with(good, 1, 0x30),
		"an unknown codec":       with(good, 1, 0x35),
	} {
		h, _, ok := ParseVideo(b)
		assert.False(t, ok, "%s: read as %+v", name, h)
	}
}

// written parses and re-marshals a packet. It returns nil if it is malformed.
func written(data []byte) []byte {
	if h, payload, ok := ParseVideo(data); ok {
		return h.Append(nil, payload)
	}
	if key, layer, ok := ParseKeyframeRequest(data); ok {
		return AppendKeyframeRequest(nil, key, layer)
	}
	if r, numbers, ok := ParseNACK(data); ok {
		var list []uint16
		for ; len(numbers) > 0; numbers = numbers[2:] {
			list = append(list, binary.BigEndian.Uint16(numbers))
		}
		return r.Append(nil, list)
	}
	var b []byte
	begin := func(serial uint32) {
		if b == nil {
			b = BeginList(nil, data[0], serial)
		}
	}
	if ParseTrackInfo(data, func(serial uint32, e *TrackInfo) {
		begin(serial)
		b, _ = AppendTrackInfo(b, e)
	}) {
		return b
	}
	if ParseWants(data, func(serial uint32, key Key, wanted track.LayerSet) {
		begin(serial)
		b, _ = AppendWant(b, key, wanted)
	}) {
		return b
	}
	return nil
}

func announcement() []byte {
	b := BeginList(nil, TrackInfoVersion<<4, 7)
	b, _ = AppendTrackInfo(
		b,
		&TrackInfo{Key: Key{1, 1}, Codec: encoding.VP8, Count: 2, Encodings: [track.MaxLayers]track.Encoding{
			{
				Layer:    1,
				Stream:   5,
				Temporal: 3,
				Width:    320,
				Height:   180,
				Rates:    [track.MaxTemporalLayers]int{100_000, 150_000, 200_000, 200_000},
			},
			{Layer: 0, Stream: 6, Temporal: 1, Rates: [track.MaxTemporalLayers]int{700_000, 700_000, 700_000, 700_000}},
		}},
	)
	b, _ = AppendTrackInfo(b, &TrackInfo{Key: Key{2, 2}})
	return b
}

func wantsExample() []byte {
	b := BeginList(nil, RequestVersion<<4|RequestLayers, 8)
	b, _ = AppendWant(b, Key{1, 1}, 5)
	b, _ = AppendWant(b, Key{2, 2}, 0)
	return b
}

func TestRelayControlRoundTrip(t *testing.T) {
	var entries []TrackInfo
	if !ParseTrackInfo(announcement(), func(serial uint32, e *TrackInfo) {
		assert.EqualValues(t, 7, serial, "serial number")
		entries = append(entries, *e)
	}) || len(entries) != 2 || entries[0].Encodings[0].Rates[2] != 200_000 || entries[0].Encodings[1].Stream != 6 || entries[1].Codec != 0 {
		t.Errorf("read %+v", entries)
	}
	for _, b := range [][]byte{
		announcement(), wantsExample(), AppendKeyframeRequest(nil, Key{1, 2}, 2),
		NACK{Key{1, 2}, 1, 9}.Append(nil, []uint16{65535}),
	} {
		assert.Equal(t, b, written(b))
		for n := range b {
			assert.Nil(t, written(b[:n]), "% x, truncated", b[:n])
		}
	}
}

func TestFullListRejectsEntries(t *testing.T) {
	b := BeginList(nil, RequestVersion<<4|RequestLayers, 1)
	count := 0
	for ok := true; ok; count++ {
		b, ok = AppendWant(b, Key{1, 1}, 7)
	}
	read := 0
	assert.True(t,
		ParseWants(b, func(uint32, Key, track.LayerSet) { read++ }) && read == count-1 && len(b) <= MaxPacket,
		"%d entries in %d bytes", count-1, len(b))
}

// FuzzRelayControl checks that encoding is canonical: whatever parses marshals to the same bytes.
func FuzzRelayControl(f *testing.F) {
	f.Add(relayedVideoExample().Append(nil, []byte("frame")))
	f.Add(announcement())
	f.Add(wantsExample())
	f.Add(AppendKeyframeRequest(nil, Key{1, 2}, 2))
	f.Add(NACK{Key{1, 2}, 1, 9}.Append(nil, []uint16{1, 2, 3}))
	f.Fuzz(func(t *testing.T, data []byte) {
		got := written(data)
		assert.True(t, got == nil || bytes.Equal(got, data), "read % x\nwritten % x", data, got)
	})
}
