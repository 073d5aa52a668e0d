package vp8

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// fakeSender generates a sender's packets against a fake clock.
type fakeSender struct {
	streams   []*Encoder
	seq       uint16
	timestamp uint32
	now       time.Time
}

func newFakeSender(layers int) *fakeSender {
	cfg := one(layers)
	cfg.Encodings = append(cfg.Encodings, Encoding{1280, 720, 1_000_000})
	return &fakeSender{
		streams: []*Encoder{NewEncoder(9, 0, cfg), NewEncoder(9, 1, cfg)},
		seq:     0xfff0, timestamp: 0xffff_0000, now: time.Unix(0, 0),
	}
}

type sentPacket struct {
	header  rtp.Header
	payload []byte
}

// frame returns an encoding's next frame. Numbering is continuous across encodings.
func (f *fakeSender) frame(encoding int, keyframe bool) []sentPacket {
	f.timestamp += 3000
	f.now = f.now.Add(time.Second / 30)
	payloads, _ := f.streams[encoding].Next(keyframe, f.now)
	packets := make([]sentPacket, 0, len(payloads))
	for i, payload := range payloads {
		f.seq++
		packets = append(packets, sentPacket{
			header: rtp.Header{
				Version:        2,
				SequenceNumber: f.seq,
				Timestamp:      f.timestamp,
				Marker:         i == len(payloads)-1,
				CSRC:           []uint32{77},
			},
			payload: payload,
		})
	}
	return packets
}

func (f *fakeSender) show(r *Reader, packets ...sentPacket) (pictures []Picture) {
	for _, p := range packets {
		pictures = append(pictures, r.Push(&p.header, p.payload, f.now)...)
	}
	return pictures
}

func TestFramesAreAssembled(t *testing.T) {
	f, r := newFakeSender(3), NewReader("4")
	for i := range 60 {
		pictures := f.show(r, f.frame(0, i == 30)...)
		require.Len(t, pictures, 1, "after frame %d", i)
		p := pictures[0]
		if !p.Decodable || p.Mid != "4" || p.Stream != 9 || p.Encoding != 0 || p.Frame != uint32(i+1) ||
			p.Keyframe != (i == 0 || i == 30) ||
			p.Width != 640 ||
			p.Height != 360 ||
			len(p.CSRC) != 1 ||
			p.CSRC[0] != 77 ||
			!p.Sent.Equal(f.now.Truncate(time.Microsecond)) {
			t.Fatalf("frame %d is %+v", i, p)
		}
	}
	s := r.Stats()
	assert.Equal(t, []int{60, 2, 0, 0}, []int{s.Pictures, s.Keyframes, s.Freezes, s.Lost})
	assert.Empty(t, s.Faults)
}

func TestReorderedAndDuplicatePackets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f, r := newFakeSender(rapid.IntRange(1, 3).Draw(t, "layers")), NewReader("4")
		f.show(r, f.frame(0, true)...)
		var packets []sentPacket
		for range 10 {
			packets = append(packets, f.frame(0, false)...)
		}
		packets = append(packets, packets[:rapid.IntRange(0, len(packets)).Draw(t, "again")]...)
		packets = rapid.Permutation(packets).Draw(t, "order")
		f.show(r, packets...)
		require.Equal(t, []int{11, 0}, []int{r.Stats().Pictures, r.Stats().Lost})
		require.Empty(t, r.Stats().Faults)
	})
}

func TestLossFreezesVideoUntilKeyframe(t *testing.T) {
	f, r := newFakeSender(1), NewReader("4")
	for range 10 {
		f.show(r, f.frame(0, false)...)
	}
	broken := f.frame(0, false)
	f.show(r, slices.Delete(broken, 0, 1)...)
	asked := 0
	for range 30 {
		f.show(r, f.frame(0, false)...)
		if r.WantsKeyframe(f.now) {
			asked++
		}
	}
	s := r.Stats()
	assert.Equal(t, []int{10, 1, 1, 0}, []int{s.Pictures, s.Lost, s.Broken, len(s.Faults)})
	assert.Positive(t, s.Undecodable)
	// The freeze lasts half a second from when the packet was declared lost.
	assert.Contains(t, []int{1, 2}, asked)
	assert.Equal(t, asked, s.PLIs)
	f.show(r, f.frame(0, true)...)
	f.show(r, f.frame(0, false)...)
	s = r.Stats()
	assert.True(t,
		s.Pictures == 12 && s.Freezes == 1 && s.Frozen >= time.Second && !r.WantsKeyframe(f.now.Add(time.Minute)),
		"%+v", s)
}

func TestKeyframeOfAnyEncodingMayInterruptFrame(t *testing.T) {
	for encoding := range 2 {
		f, r := newFakeSender(1), NewReader("4")
		f.show(r, f.frame(0, false)...)
		cut := f.frame(0, true)
		f.show(r, cut[:len(cut)-1]...)
		f.seq--
		next := f.frame(encoding, true)
		id := binary.BigEndian.Uint16(cut[0].payload[2:]) + 1 // IDs stay continuous, as the SFU rewrites them
		for i := range next {
			binary.BigEndian.PutUint16(next[i].payload[2:], 0x8000|id)
		}
		f.show(r, next...)
		s := r.Stats()
		assert.True(t, s.Broken == 1 && len(s.Faults) == 0 && s.Pictures == 2, "encoding %d: %+v", encoding, s)
	}
}

func TestMissingPacketsAreNACKedUntilReceived(t *testing.T) {
	f, r := newFakeSender(1), NewReader("4")
	f.show(r, f.frame(0, true)...)
	assert.Empty(t, r.Missing(f.now))
	late := f.frame(0, false)
	asked := 0
	for range 12 { // 400 ms
		f.show(r, f.frame(0, false)...)
		missing := r.Missing(f.now)
		assert.True(t, len(missing) == 0 || len(missing) == len(late) && missing[0] == late[0].header.SequenceNumber,
			"%v are missing", missing)
		asked += len(missing)
	}
	assert.InDelta(t, 3*len(late), asked, float64(len(late)), "each packet is NACKed 2 to 4 times")
	assert.Equal(t, asked, r.Stats().NACKs)
	f.show(r, late...)
	assert.Empty(t, r.Missing(f.now.Add(time.Minute)))
	assert.Empty(t, r.asked)
	assert.Equal(t, []int{14, 0}, []int{r.Stats().Pictures, r.Stats().Lost})
}

func TestForwardingErrorsAreDetected(t *testing.T) {
	for name, c := range map[string]struct {
		do   func(f *fakeSender) []sentPacket
		want string
	}{
		"a frame left out": {func(f *fakeSender) []sentPacket {
			skipped := f.frame(0, false)
			f.seq -= uint16(len(skipped))
			return f.frame(0, false)
		}, "picture id"},
		"another encoding without a key frame": {func(f *fakeSender) []sentPacket {
			f.streams[1].Next(false, f.now)
			return f.frame(1, false)
		}, "begins without a key frame"},
		"time going back": {func(f *fakeSender) []sentPacket {
			f.timestamp -= 9000
			return f.frame(0, false)
		}, "timestamp"},
		"a packet left out": {func(f *fakeSender) []sentPacket {
			packets := f.frame(0, true)[1:]
			f.seq--
			for i := range packets { // as if the first had never been sent
				packets[i].header.SequenceNumber--
			}
			return packets
		}, "no beginning"},
		"an end left out": {func(f *fakeSender) []sentPacket {
			packets := f.frame(0, true)
			f.seq--
			return append(packets[:len(packets)-1], f.frame(0, false)...)
		}, "no end"},
		"packets of two frames mixed": {func(f *fakeSender) []sentPacket {
			packets, others := f.frame(0, true), f.streams[0]
			payloads, _ := others.Next(true, f.now)
			packets[1].payload = payloads[1]
			return packets
		}, "in the place of"},
		"other bytes": {func(f *fakeSender) []sentPacket {
			packets := f.frame(0, false)
			packets[0].payload[len(packets[0].payload)-1]++
			return packets
		}, "other bytes"},
		"TL0PICIDX going on by itself": {func(f *fakeSender) []sentPacket {
			f.streams[0].tl0++
			return f.frame(0, false)
		}, "TL0PICIDX"},
		"no VP8": {func(f *fakeSender) []sentPacket {
			packets := f.frame(0, false)
			packets[0].payload = []byte{0x90}
			return packets[:1]
		}, "RFC 7741"},
	} {
		f, r := newFakeSender(3), NewReader("4")
		f.show(r, f.frame(0, true)...)
		f.show(r, c.do(f)...)
		assert.Contains(t, strings.Join(r.Stats().Faults, "\n"), c.want, name)
	}
}

// Dropping a layer and renumbering the rest keeps the video decodable. Dropping reference frames does not.
func TestDroppedLayers(t *testing.T) {
	for dropped, decodable := range map[uint8]bool{2: true, 1: false} {
		f, r := newFakeSender(3), NewReader("4")
		var seq, picture uint16 = 0, 0x7ff0
		for range 40 {
			packets := f.frame(0, false)
			part, err := parsePayload(packets[0].payload)
			require.NoError(t, err)
			if part.temporal == dropped {
				continue
			}
			picture = (picture + 1) & 0x7fff
			for _, p := range packets {
				seq++
				p.header.SequenceNumber = seq
				p.payload[2], p.payload[3] = 0x80|byte(picture>>8), byte(picture)
				r.Push(&p.header, p.payload, f.now)
			}
		}
		s := r.Stats()
		assert.True(t,
			decodable && s.Pictures == 20 && len(s.Faults) == 0 || !decodable && s.Undecodable > 0 && len(s.Faults) > 0,
			"layer %d dropped: %+v", dropped, s)
	}
}

// FuzzReader checks that arbitrary packets neither make a reader panic nor exceed its buffer limit.
func FuzzReader(f *testing.F) {
	source := newFakeSender(3)
	for _, p := range append(source.frame(0, true), source.frame(0, false)...) {
		f.Add(p.header.SequenceNumber, p.payload, p.header.Marker)
	}
	f.Add(uint16(7), []byte{0x90, 0xf0, 0x80}, true)
	f.Fuzz(func(t *testing.T, seq uint16, payload []byte, marker bool) {
		r, source := NewReader("4"), newFakeSender(3)
		source.show(r, source.frame(0, true)...)
		for i := range uint16(4) {
			r.Push(&rtp.Header{SequenceNumber: seq + i*i, Timestamp: uint32(i), Marker: marker}, payload, source.now)
		}
		require.LessOrEqual(t, len(r.held), maxHeld, "buffered packets")
	})
}
