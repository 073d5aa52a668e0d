package opus

import (
	"bytes"
	"encoding/hex"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// frame returns length bytes of fill.
func frame(length int, fill byte) []byte { return bytes.Repeat([]byte{fill}, length) }

func join(parts ...[]byte) []byte { return slices.Concat(parts...) }

const (
	silk20  = 9 << 3  // SILK, wideband, 20 ms, mono: voice at low rates
	silk60  = 11 << 3 // the same with 60 ms
	hybrid  = 15 << 3 // fullband, 20 ms
	celt2   = 16 << 3 // CELT, narrowband, 2.5 ms
	celt20  = 31 << 3 // fullband, 20 ms
	stereo  = 4
	samples = 48 // in a millisecond
)

func TestParse(t *testing.T) {
	for _, test := range []struct {
		name     string
		packet   []byte
		frames   [][]byte // nil: malformed
		duration uint32   // ms
	}{
		{"one frame", join([]byte{silk20}, frame(50, 1)), [][]byte{frame(50, 1)}, 20},
		{"one frame of 60 ms", join([]byte{silk60}, frame(50, 1)), [][]byte{frame(50, 1)}, 60},
		{"an empty frame", []byte{hybrid}, [][]byte{{}}, 20},
		{"two equal ones", join([]byte{silk20 | 1}, frame(10, 1), frame(10, 2)), [][]byte{frame(10, 1), frame(10, 2)}, 40},
		{"two of any size", join([]byte{celt20 | 2, 3}, frame(3, 1), frame(9, 2)), [][]byte{frame(3, 1), frame(9, 2)}, 40},
		{"a length of two bytes", join([]byte{celt20 | 2, 253, 1}, frame(257, 1), frame(9, 2)), [][]byte{frame(257, 1), frame(9, 2)}, 40},
		{"three equal ones", join([]byte{hybrid | 3, 3}, frame(2, 1), frame(2, 2), frame(2, 3)), [][]byte{frame(2, 1), frame(2, 2), frame(2, 3)}, 60},
		{"two of any size in the long form", join([]byte{hybrid | 3, 0x80 | 2, 1}, frame(1, 1), frame(2, 2)), [][]byte{frame(1, 1), frame(2, 2)}, 40},
		{"padding", join([]byte{hybrid | 3, 0x40 | 1, 2}, frame(5, 1), frame(2, 0)), [][]byte{frame(5, 1)}, 20},
		{"much padding", join([]byte{hybrid | 3, 0x40 | 1, 255, 1}, frame(5, 1), frame(255, 0)), [][]byte{frame(5, 1)}, 20},

		{"nothing", nil, nil, 0},
		{"R2: a frame that is too long", join([]byte{silk20}, frame(1276, 1)), nil, 0},
		{"R3: two that cannot be equal", join([]byte{silk20 | 1}, frame(11, 1)), nil, 0},
		{"R4: no length", []byte{silk20 | 2}, nil, 0},
		{"R4: half a length", []byte{silk20 | 2, 252}, nil, 0},
		{"R4: longer than the packet", join([]byte{silk20 | 2, 5}, frame(4, 1)), nil, 0},
		{"R5: no count", []byte{silk20 | 3}, nil, 0},
		{"R5: no frames", []byte{silk20 | 3, 0}, nil, 0},
		{"R5: more than 120 ms", join([]byte{silk20 | 3, 7}, frame(7, 1)), nil, 0},
		{"R6: more padding than there is", []byte{silk20 | 3, 0x40 | 1, 9, 1}, nil, 0},
		{"R6: endless padding", []byte{silk20 | 3, 0x40 | 1, 255, 255}, nil, 0},
		{"R6: frames that cannot be equal", join([]byte{silk20 | 3, 2}, frame(3, 1)), nil, 0},
		{"R7: longer than the packet", join([]byte{silk20 | 3, 0x80 | 3, 1, 5}, frame(4, 1)), nil, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			p, ok := Parse(test.packet)
			require.Equal(t, (test.frames != nil), ok, "well-formed")
			if !ok {
				return
			}
			got := slices.Collect(p.Frames)
			assert.True(t, slices.EqualFunc(got, test.frames, bytes.Equal), "the frames are %x", got)
			assert.Equal(t, test.duration*samples, p.Duration())
			p.Frames(func(first []byte) bool {
				assert.Equal(t, test.frames[0], first, "iteration continues after a break")
				return false
			})
		})
	}
}

func TestDurations(t *testing.T) {
	// Table 2 of section 3.1, in units of 2.5 ms.
	want := []uint32{
		4, 8, 16, 24, 4, 8, 16, 24, 4, 8, 16, 24, 4, 8, 4, 8,
		1, 2, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8,
	}
	for number, units := range want {
		p, ok := Parse([]byte{uint8(number) << 3})
		assert.True(t, ok && p.Duration() == units*120, "configuration %d has %d units of 48 kHz", number, p.Duration())
	}
}

func TestAppendMerged(t *testing.T) {
	unhex := func(text string) []byte {
		b, err := hex.DecodeString(text)
		require.NoError(t, err)
		return b
	}
	one := func(configuration byte, length int, fill byte) []byte {
		return join([]byte{configuration}, frame(length, fill))
	}
	for _, test := range []struct {
		name          string
		first, second []byte
		want          []byte // nil: they cannot be merged
	}{
		{"equal sizes", one(silk20, 60, 1), one(silk20, 60, 2), join([]byte{silk20 | 1}, frame(60, 1), frame(60, 2))},
		{"other sizes", one(hybrid, 60, 1), one(hybrid, 61, 2), join([]byte{hybrid | 2, 60}, frame(60, 1), frame(61, 2))},
		{"a long frame", one(celt20, 500, 1), one(celt20, 9, 2), join([]byte{celt20 | 2, 252, 62}, frame(500, 1), frame(9, 2))},
		{"two and one", join([]byte{silk20 | 1}, frame(4, 1), frame(4, 2)), one(silk20, 5, 3),
			join([]byte{silk20 | 3, 0x80 | 3, 4, 4}, frame(4, 1), frame(4, 2), frame(5, 3))},
		{"two and two of one size", join([]byte{silk20 | 1}, frame(8, 1)), join([]byte{silk20 | 1}, frame(8, 2)),
			join([]byte{silk20 | 3, 4}, frame(8, 1), frame(8, 2))},
		{"padding is left out", join([]byte{hybrid | 3, 0x40 | 1, 2}, frame(5, 1), frame(2, 0)), one(hybrid, 5, 2),
			join([]byte{hybrid | 1}, frame(5, 1), frame(5, 2))},
		{"real ones", unhex(realFirst), unhex(realSecond), unhex(realMerged)},

		{"another mode", one(silk20, 60, 1), one(hybrid, 60, 2), nil},
		{"one in stereo", one(silk20, 60, 1), one(silk20|stereo, 60, 2), nil},
		{"more than 120 ms", join([]byte{silk60 | 1}, frame(8, 1)), one(silk60, 4, 2), nil},
		{"more than fits", one(celt20, 900, 1), one(celt20, 900, 2), nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			first, ok := Parse(test.first)
			second, also := Parse(test.second)
			require.True(t, ok && also, "malformed")
			got, ok := AppendMerged(make([]byte, 0, 1460), &first, &second)
			assert.True(t, ok == (test.want != nil) && bytes.Equal(got, test.want), "merged %t: %x", ok, got)
		})
	}
}

// Two libopus 1.3.1 packets with in-band FEC, and opus_repacketizer's output for them.
const (
	realFirst  = "28e7db767535b219dac1799dc0f2a72f0ce92382da2f176ee3c61c40a3ed1cb729862f802a0fa77566da523728ffb1"
	realSecond = "28e7ac0f5d08e080174c0f033b5e5e54b2c73168e848c8957c14880c86863801ec45cfb2bc2be9f2b086a280"
	realMerged = "2a2ee7db767535b219dac1799dc0f2a72f0ce92382da2f176ee3c61c40a3ed1cb729862f802a0fa77566da523728ffb1" +
		"e7ac0f5d08e080174c0f033b5e5e54b2c73168e848c8957c14880c86863801ec45cfb2bc2be9f2b086a280"
)

// requireMerged fails unless merging keeps all frames, in order and byte by byte.
func requireMerged(t require.TestingT, first, second *Packet) {
	merged, ok := AppendMerged(make([]byte, 0, 1<<20), first, second)
	if !ok {
		require.False(t,
			first.configuration == second.configuration && first.Duration()+second.Duration() <= MaxDuration,
			"packets of %d and %d frames were not merged", first.count, second.count)
		return
	}
	p, ok := Parse(merged)
	require.True(t, ok, "the merged packet is malformed: %x", merged)
	want := append(slices.Collect(first.Frames), slices.Collect(second.Frames)...)
	got := slices.Collect(p.Frames)
	require.True(t, slices.EqualFunc(got, want, bytes.Equal) && p.Duration() == first.Duration()+second.Duration(),
		"%x has the frames %x, want %x", merged, got, want)
}

func TestMergedPacketsHaveTheSameFrames(t *testing.T) {
	packet := func(t *rapid.T, configuration byte) Packet {
		longest := int(MaxDuration / (&Packet{configuration: configuration}).frameDuration())
		p, ok := Parse([]byte{configuration})
		for range rapid.IntRange(0, longest/2).Draw(t, "more frames") {
			length := rapid.OneOf(rapid.Just(40), rapid.IntRange(0, maxFrameSize)).Draw(t, "length")
			next, _ := Parse(join([]byte{configuration}, frame(length, rapid.Byte().Draw(t, "fill"))))
			if merged, fits := AppendMerged(make([]byte, 0, 1<<20), &p, &next); fits {
				p, ok = Parse(merged)
			}
		}
		require.True(t, ok, "malformed")
		return p
	}
	rapid.Check(t, func(t *rapid.T) {
		configuration := rapid.Byte().Draw(t, "configuration") &^ codeBits
		first, second := packet(t, configuration), packet(t, configuration)
		requireMerged(t, &first, &second)
	})
}

func FuzzMerge(f *testing.F) {
	f.Add(join([]byte{silk20}, frame(5, 1)), join([]byte{silk20}, frame(6, 2)))
	f.Add(join([]byte{silk20 | 1}, frame(6, 1)), join([]byte{silk20 | 2, 1}, frame(6, 2)))
	f.Add(join([]byte{celt2 | 3, 0xc0 | 3, 2, 1, 1}, frame(6, 1)), join([]byte{celt2 | 3, 4}, frame(8, 2)))
	f.Fuzz(func(t *testing.T, one, other []byte) {
		first, ok := Parse(one)
		if !ok {
			return
		}
		if second, ok := Parse(other); ok {
			requireMerged(t, &first, &second)
		}
	})
}

func TestMergingDoesNotAllocate(t *testing.T) {
	one, other := join([]byte{silk20}, frame(79, 1)), join([]byte{silk20}, frame(81, 2))
	space := make([]byte, 0, 1460)
	require.Zero(t, testing.AllocsPerRun(1000, func() {
		first, _ := Parse(one)
		second, _ := Parse(other)
		AppendMerged(space, &first, &second)
	}))
}
