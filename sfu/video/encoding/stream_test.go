package encoding

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// feed gives packets to a Stream by a short notation: "5k" is packet 5, the beginning of a key
// frame; "6" begins a frame, "7+" goes on with the frame of the packet before in the notation. The
// timestamp of a frame is a hundred times its first packet's number.
type feed struct {
	t      *testing.T
	now    time.Duration
	stream *Stream
	newest map[uint64]uint64
}

// newFeed has a Stream that wants the base layer of source 1.
func newFeed(t *testing.T) *feed {
	f := &feed{t: t, stream: NewStream(1000, 5_000_000), newest: map[uint64]uint64{}}
	f.stream.Want(1, 0)
	return f
}

// give returns the packet's number in the slot, counted from 0, or -1 where it is not sent.
func (f *feed) give(p Packet) (Out, int) {
	if p.Codec == 0 {
		p.Codec = H264
	}
	p.Late = p.Number < f.newest[p.Source]
	f.newest[p.Source] = max(f.newest[p.Source], p.Number)
	p.Captured = f.now
	out, ok := f.stream.Next(f.now, &p)
	if !ok {
		return out, -1
	}
	return out, int(int16(out.Number - 1000))
}

// expect gives packets of a stream, one after the other, and compares their numbers in the slot.
func (f *feed) expect(source uint64, packets string, want ...int) {
	f.t.Helper()
	var frame uint64
	for i, word := range strings.Fields(packets) {
		number, err := strconv.ParseUint(strings.TrimRight(word, "k+"), 10, 64)
		require.NoError(f.t, err)
		if !strings.HasSuffix(word, "+") {
			frame = number
		}
		_, got := f.give(Packet{
			Source: source, Number: number, Timestamp: uint32(frame * 100),
			Info: FrameInfo{Keyframe: strings.HasSuffix(word, "k")},
		})
		assert.Equal(f.t, want[i], got, "packet %s of stream %d", word, source)
	}
}

func (f *feed) needs(source uint64, ok bool) {
	f.t.Helper()
	got, needs := f.stream.NeedsKeyframe()
	assert.True(f.t, needs == ok && (!needs || got == source), "needs a key frame of %d: %v, want %d: %v", got, needs,
		source, ok)
}

func TestStreamNumbers(t *testing.T) {
	const no = -1
	for _, test := range []struct {
		name string
		do   func(f *feed)
	}{
		{"nothing is sent before it is wanted", func(f *feed) {
			f.stream = NewStream(1000, 0)
			f.expect(1, "10k 11", no, no)
			f.needs(0, false)
			f.stream.Want(1, 0)
			f.needs(1, true)
			f.expect(1, "12 13k 14+ 15", no, 0, 1, 2)
			f.needs(0, false)
		}},
		{"a missing packet's number is reserved until it arrives", func(f *feed) {
			f.expect(1, "10k 13 12 11 11 14", 0, 3, 2, 1, no, 4)
		}},
		{"packets from before the keyframe get no number", func(f *feed) {
			f.expect(1, "10k 9 8", 0, no, no)
		}},
		{"the old stream continues until the new one's keyframe", func(f *feed) {
			f.expect(1, "10k 11", 0, 1)
			f.stream.Want(2, 0)
			f.needs(2, true)
			f.expect(2, "500 501", no, no)
			f.expect(1, "12", 2)
			f.expect(2, "502k 503", 3, 4)
			f.expect(1, "13 14k", no, no)
			f.needs(0, false)
		}},
		{"a replacing stream starts with the current keyframe", func(f *feed) {
			f.expect(1, "10k 11", 0, 1)
			f.stream.Replace(2)
			f.needs(2, true)
			f.expect(1, "12", 2)
			f.expect(2, "500k 501", 3, 4)
			f.needs(0, false)
		}},
		{"an unwanted stream is not replaced", func(f *feed) {
			f.stream = NewStream(1000, 0)
			f.stream.Replace(2)
			f.expect(2, "10k", no)
			f.needs(0, false)
		}},
		{"a packet missing at a switch still gets its number", func(f *feed) {
			f.expect(1, "10k 12", 0, 2)
			f.stream.Want(2, 0)
			f.expect(2, "500k 502", 3, 5)
			f.expect(1, "11 12 13", 1, no, no)
			f.expect(2, "501", 4)
			f.stream.Want(1, 0)
			f.expect(1, "20k", 6)
			f.expect(2, "503", no)
		}},
		{"a partly passed keyframe does not start a stream", func(f *feed) {
			f.expect(1, "9 11 10k 12", no, no, no, no)
			f.needs(1, true)
			f.expect(1, "13k", 0)
		}},
		{"a pause ends at a key frame", func(f *feed) {
			f.expect(1, "10k 12", 0, 2)
			f.stream.Pause()
			f.expect(1, "11 13 14k", no, no, no)
			f.needs(0, false)
			f.stream.Want(1, 0)
			f.expect(1, "15 16k", no, 3)
		}},
		{"a break ends at a key frame", func(f *feed) {
			f.expect(1, "10k", 0)
			f.stream.Break()
			f.needs(1, true)
			f.expect(1, "11 12k 13", no, 1, 2)
			f.needs(0, false)
		}},
		{"the largest gap is kept open", func(f *feed) {
			f.expect(1, "10k 260 11", 0, 250, 1)
			f.needs(0, false)
		}},
		{"a larger gap ends at a key frame", func(f *feed) {
			f.expect(1, "10k 261 262 11", 0, no, no, no)
			f.needs(1, true)
			f.expect(1, "263k", 1)
		}},
		{"a packet that is too late is unknown", func(f *feed) {
			f.expect(1, "10k 12", 0, 2)
			for number := uint64(13); number < 11+seqMapWindow; number++ {
				f.give(Packet{Source: 1, Number: number})
			}
			f.give(Packet{Source: 1, Number: 12 + seqMapWindow}) // the previous packet is missing, and must not be mistaken for this one
			f.expect(1, "11", no)
		}},
		{"stream 0 means none", func(f *feed) {
			f.stream.Want(0, 0)
			f.expect(0, "10k", no)
			f.expect(1, "10k", no)
		}},
	} {
		t.Run(test.name, func(t *testing.T) { test.do(newFeed(t)) })
	}
}

func TestStreamChangesCodec(t *testing.T) {
	f := newFeed(t)
	f.expect(1, "10k 11", 0, 1)
	_, got := f.give(Packet{Source: 1, Codec: AV1, Number: 12})
	assert.Equal(t, -1, got, "another codec began without a key frame")
	f.needs(1, true)
	f.expect(1, "13", -1)
	out, got := f.give(Packet{Source: 1, Codec: AV1, Number: 14, Info: FrameInfo{Keyframe: true}})
	assert.True(t, got == 2 && out.Begins, "the key frame of another codec became %d, %+v", got, out)
}

func TestStreamTimestamps(t *testing.T) {
	f := newFeed(t)
	give := func(source, number uint64, timestamp uint32, captured time.Duration, want uint32) {
		t.Helper()
		p := Packet{
			Source:    source,
			Codec:     AV1,
			Number:    number,
			Timestamp: timestamp,
			Captured:  captured,
			Info:      FrameInfo{Keyframe: true},
		}
		out, ok := f.stream.Next(f.now, &p)
		assert.True(t, ok && out.Timestamp == want, "timestamp %d became %d, %v, want %d", timestamp, out.Timestamp, ok,
			want)
	}
	want := func(source uint64, after time.Duration) {
		f.now += after
		f.stream.Want(source, 0)
	}
	const base = 5_000_000
	want(1, 10*time.Second)
	give(1, 1, 1<<32-1000, 10*time.Second, base+900_000)
	give(1, 2, 2000, 10*time.Second+time.Hour, base+903_000) // within a stream, its own timestamps apply
	want(2, 40*time.Millisecond)
	give(2, 1, 77, 10*time.Second+100*time.Millisecond, base+909_000)
	want(3, 40*time.Millisecond)
	give(
		3,
		1,
		77,
		10*time.Second+90*time.Millisecond,
		base+909_090,
	) // captured before the last sent frame: at least 1 ms later
	want(4, 40*time.Millisecond)
	give(4, 1, 77, 10*time.Second+200*time.Millisecond, base+918_000) // the offset does not accumulate
	want(5, time.Minute)
	give(5, 1, 77, 70*time.Second+200*time.Millisecond, base+6_318_000)
	want(6, time.Second)
	give(6, 1, 77, 80*time.Hour, base+6_408_000) // implausible, so the local clock is used
	want(7, time.Second)
	give(7, 1, 77, 80*time.Hour+1100*time.Millisecond, base+6_408_000+99_000) // in sync with the previous one
}

func TestStreamTimestampsAfterClockStepsBack(t *testing.T) {
	f := newFeed(t)
	f.now = 10 * time.Second
	for i, test := range []struct{ captured, want time.Duration }{
		{10 * time.Second, 10 * time.Second},
		{8 * time.Second, 11 * time.Second},
		{9 * time.Second, 12 * time.Second},
	} {
		p := Packet{
			Source:   uint64(i + 1),
			Codec:    AV1,
			Number:   1,
			Captured: test.captured,
			Info:     FrameInfo{Keyframe: true},
		}
		f.stream.Want(p.Source, 0)
		out, ok := f.stream.Next(f.now, &p)
		assert.True(t, ok && out.Timestamp == 5_000_000+ticks(test.want), "captured at %v: %d, %v", test.captured,
			out.Timestamp, ok)
		f.now += time.Second
	}
}

// layeredPacket is the only packet of a frame of a temporal layer.
func layeredPacket(codec Codec, number uint64, temporal uint8, sync, key bool) Packet {
	return Packet{
		Source: 1, Codec: codec, Number: number, Timestamp: uint32(number * 3000), Marker: true,
		Info: FrameInfo{
			Keyframe:   key,
			Begins:     true,
			Temporal:   temporal,
			Sync:       sync,
			layered:    true,
			hasPicture: true,
			wide:       true,
			picture:    uint16(number),
			pictureAt:  2,
			hasTL0:     true,
			tl0:        uint8(number / 4),
			tl0At:      4,
		},
	}
}

func TestStreamAddsAndDropsLayers(t *testing.T) {
	type step struct {
		want     int // the target layer from here on; -1: unchanged
		temporal uint8
		sync     bool
		sent     bool
	}
	const same = -1
	for _, test := range []struct {
		name  string
		codec Codec
		steps []step
	}{
		{"VP8 adds layers one at a time, at frames that refer only to the base layer", VP8, []step{
			{0, 0, false, true},
			{same, 2, true, false},
			{2, 1, false, false},
			{same, 2, true, false}, // what follows in layer 2 may refer to layer 1
			{same, 1, false, false},
			{same, 1, true, true},
			{same, 2, false, false},
			{same, 2, true, true},
			{same, 1, false, true},
			{1, 2, true, false},
			{same, 1, false, true},
			{0, 1, true, false},
			{same, 0, false, true},
		}},
		{"VP9 adds all layers after a switching point in a forwarded layer", VP9, []step{
			{0, 0, false, true},
			{2, 1, true, false}, // its own references are unknown
			{same, 0, false, true},
			{same, 2, false, false},
			{same, 0, true, true},
			{same, 2, false, true},
			{same, 1, false, true},
			{0, 2, false, false},
			{same, 0, true, true},
			{same, 1, false, false},
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := newFeed(t)
			number := 0
			for i, step := range test.steps {
				if step.want != same {
					f.stream.Want(1, uint8(step.want))
				}
				out, got := f.give(layeredPacket(test.codec, uint64(100+i), step.temporal, step.sync, i == 0))
				assert.Equal(t, step.sent, got >= 0, "step %d is sent", i)
				if got < 0 {
					continue
				}
				assert.Equal(t, number, got, "step %d", i)
				number++
				picture := uint16(number)
				if test.codec == VP9 {
					picture = uint16(i + 1)
				}
				assert.True(t, out.picture == picture && out.Marker, "step %d is picture %d, want %d", i, out.picture,
					picture)
			}
		})
	}
}

func TestStreamRequestsKeyframeWithoutSwitchPoint(t *testing.T) {
	f := newFeed(t)
	f.give(layeredPacket(VP8, 100, 0, false, true))
	f.stream.Want(1, 1)
	f.give(layeredPacket(VP8, 101, 1, false, false))
	f.now = layerSwitchTimeout - 1
	f.give(layeredPacket(VP8, 102, 1, false, false))
	f.needs(0, false)
	f.now = layerSwitchTimeout
	f.give(layeredPacket(VP8, 103, 1, false, false))
	f.needs(1, true)
	f.give(layeredPacket(VP8, 104, 0, false, true))
	f.needs(0, false)
	f.stream.Want(1, 0)
	f.give(layeredPacket(VP8, 105, 0, false, false))
	f.stream.Want(1, 1)
	f.give(layeredPacket(VP8, 106, 2, false, false))
	f.now += layerSwitchTimeout
	f.give(layeredPacket(VP8, 107, 2, false, false)) // above the target layer
	f.needs(0, false)
	f.give(layeredPacket(VP8, 108, 0, false, true))
	_, got := f.give(layeredPacket(VP8, 109, 1, false, false))
	assert.GreaterOrEqual(t, got, 0, "a key frame begins all layers")
}

func TestStreamBlanksLatePacketsOfDroppedLayers(t *testing.T) {
	f := newFeed(t)
	f.give(layeredPacket(VP8, 100, 0, false, true))
	f.give(layeredPacket(VP8, 103, 0, false, false))
	out, got := f.give(layeredPacket(VP8, 102, 1, false, false))
	assert.True(t, got == 2 && out.Blank && !out.Marker, "packet %d: %+v", got, out)
	out, got = f.give(layeredPacket(VP8, 101, 0, false, false))
	assert.True(t, got == 1 && !out.Blank && out.picture == 2, "packet %d: %+v", got, out)
}

// A packet missing within a dropped frame needs no sequence number.
func TestStreamIgnoresLossInDroppedFrames(t *testing.T) {
	f := newFeed(t)
	f.give(layeredPacket(VP8, 100, 0, false, true))
	first, last := layeredPacket(VP8, 101, 1, false, false), layeredPacket(VP8, 103, 1, false, false)
	last.Timestamp = first.Timestamp
	f.give(first)
	f.give(last)
	_, got := f.give(layeredPacket(VP8, 104, 0, false, false))
	assert.Equal(t, 1, got, "the next packet")
	middle := layeredPacket(VP8, 102, 1, false, false)
	middle.Timestamp = first.Timestamp
	_, got = f.give(middle)
	assert.Negative(t, got, "a packet of the dropped frame")
}

func TestStreamRewritesIDsAcrossSwitches(t *testing.T) {
	f := newFeed(t)
	f.stream.Want(1, 2)
	give := func(p Packet, picture uint16, tl0 uint8) {
		t.Helper()
		out, _ := f.give(p)
		assert.True(t, out.picture == picture && out.tl0 == tl0, "picture %d with TL0PICIDX %d, want %d with %d",
			out.picture, out.tl0, picture, tl0)
	}
	give(layeredPacket(VP8, 100, 0, false, true), 1, 1)
	give(layeredPacket(VP8, 101, 1, false, false), 2, 1)
	give(layeredPacket(VP8, 104, 0, false, false), 5, 2) // two were lost
	give(layeredPacket(VP8, 103, 1, false, false), 4, 1)
	other := layeredPacket(VP8, 30_000, 0, false, true)
	other.Source = 2
	f.stream.Want(2, 2)
	give(other, 6, 3)
	give(layeredPacket(VP8, 102, 1, false, false), 3, 1)    // of the previous stream
	restarted := layeredPacket(VP8, 30_001, 0, false, true) // its encoder was restarted
	restarted.Source, restarted.Info.picture, restarted.Info.tl0 = 2, 17, other.Info.tl0+1
	give(restarted, 7, 4)
	other = layeredPacket(VP8, 50, 0, false, true)
	other.Source, other.Info.wide, other.Info.picture = 3, false, 127
	f.stream.Want(3, 2)
	give(other, 8, 5)
	other.Number, other.Timestamp, other.Info.picture, other.Info.tl0 = 51, 51*3000, 0, 13
	give(other, 9, 6)
}

// Packets missing at a switch may still arrive, so the next stream must not reuse their IDs.
func TestStreamReservesIDsForMissingPackets(t *testing.T) {
	f := newFeed(t)
	f.give(layeredPacket(VP8, 100, 0, false, true))
	f.give(layeredPacket(VP8, 105, 1, false, false)) // dropped
	f.stream.Break()
	begin, _ := f.give(layeredPacket(VP8, 106, 0, false, true))
	late, _ := f.give(layeredPacket(VP8, 104, 0, false, false))
	assert.True(t,
		!late.Blank && late.picture < begin.picture && late.tl0 < begin.tl0 && late.Timestamp < begin.Timestamp,
		"%+v before %+v", late, begin)
}

// Each packet is inspected, unwrapped and observed once, and decided on, written and kept for each
// slot. Each second one is of the upper of two temporal layers, and one comes late now and then.
func TestHotPathDoesNotAllocate(t *testing.T) {
	var unwrapper Unwrapper
	var reception NACKTracker
	stream, history := NewStream(1, 1), NewHistory[[]byte](512, nil)
	stream.Want(1, 0)
	payload := append([]byte{0x90, 0xe0, 0x80}, make([]byte, 1100)...)
	buffer, missing := make([]byte, 0, 1500), make([]uint16, 0, 250)
	var packet Packet
	var now time.Duration
	var first uint16
	eightPackets := func() {
		for _, place := range [...]uint16{0, 1, 2, 3, 4, 5, 7, 6} {
			seq := first + place
			now += time.Second / 30
			payload[3], payload[4], payload[5] = byte(seq), byte(seq/2), byte(seq&1)<<6|0x20
			facts, _ := Inspect(VP8, payload)
			number, _ := unwrapper.Unwrap(seq)
			_, late := reception.Observe(now, number, facts.Keyframe)
			missing = reception.AppendMissing(missing[:0], now, 0)
			packet = Packet{
				Source:    1,
				Codec:     VP8,
				Number:    number,
				Timestamp: uint32(seq) * 3000,
				Late:      late,
				Info:      facts,
				Captured:  now,
			}
			if out, ok := stream.Next(now, &packet); ok {
				buffer = out.AppendPayload(buffer[:0], payload)
				history.Put(out, payload)
				history.Get(now, out.Number, 0)
			}
			payload[6] = 1 // no keyframes after the first
		}
		first += 8
	}
	assert.Zero(t, testing.AllocsPerRun(1000, eightPackets))
}
