package opus

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestPad(t *testing.T) {
	for _, test := range []struct {
		name   string
		packet []byte
		size   int
		want   []byte // nil: it cannot be
	}{
		{"as it is", join([]byte{silk20}, frame(5, 1)), 6, join([]byte{silk20}, frame(5, 1))},
		{"one byte", join([]byte{silk20}, frame(5, 1)), 7, join([]byte{silk20 | 3, 1}, frame(5, 1))},
		{"two bytes", join([]byte{silk20}, frame(5, 1)), 8, join([]byte{silk20 | 3, 0x40 | 1, 0}, frame(5, 1))},
		{"two equal frames", join([]byte{silk20 | 1}, frame(10, 1)), 14, join([]byte{silk20 | 3, 0x40 | 2, 1}, frame(10, 1), []byte{0})},
		{"two of other sizes", join([]byte{hybrid | 2, 3}, frame(8, 1)), 13, join([]byte{hybrid | 3, 0xc0 | 2, 1, 3}, frame(8, 1), []byte{0})},
		{"255 bytes with their length", join([]byte{silk20}, frame(5, 1)), 262, join([]byte{silk20 | 3, 0x40 | 1, 254}, frame(5, 1), frame(254, 0))},
		{"256", join([]byte{silk20}, frame(5, 1)), 263, join([]byte{silk20 | 3, 0x40 | 1, 255, 0}, frame(5, 1), frame(254, 0))},
		{"once more", join([]byte{silk20 | 3, 0x40 | 1, 1}, frame(5, 1), frame(1, 0)), 10, join([]byte{silk20 | 3, 0x40 | 1, 2}, frame(5, 1), frame(2, 0))},

		{"shorter", join([]byte{silk20}, frame(5, 1)), 5, nil},
		{"more than fits", join([]byte{silk20}, frame(5, 1)), 1461, nil},
		{"a malformed one", join([]byte{silk20 | 1}, frame(5, 1)), 100, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			packet := append(make([]byte, 0, 1460), test.packet...)
			got, ok := Pad(packet, test.size)
			assert.True(t,
				ok == (test.want != nil) && (ok && bytes.Equal(got, test.want) || !ok && bytes.Equal(got, test.packet)),
				"padded %t: %x, want %x", ok, got, test.want)
		})
	}
}

// requirePadded fails unless padding keeps all frames.
func requirePadded(t require.TestingT, packet []byte, more int) {
	before, ok := Parse(packet)
	padded, done := Pad(append(make([]byte, 0, len(packet)+more), packet...), len(packet)+more)
	if !ok {
		require.False(t, done && more > 0, "%x is malformed, and was padded", packet)
		return
	}
	after, ok := Parse(padded)
	require.True(t, done && ok && len(padded) == len(packet)+more, "%x was padded by %d bytes to %x", packet, more,
		padded)
	want, got := slices.Collect(before.Frames), slices.Collect(after.Frames)
	require.True(t, slices.EqualFunc(got, want, bytes.Equal) && before.Duration() == after.Duration(),
		"%x has the frames %x, want %x", padded, got, want)
}

func TestPaddedPacketsHaveTheSameFrames(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		sizes := rapid.SliceOfN(rapid.IntRange(0, 300), 1, 6).Draw(t, "sizes")
		if rapid.Bool().Draw(t, "equal") {
			for i := range sizes {
				sizes[i] = sizes[0]
			}
		}
		packet := []byte{silk20 | anyNumber, variableSizes | uint8(len(sizes))}
		for _, size := range sizes[:len(sizes)-1] {
			packet = appendSize(packet, size)
		}
		for i, size := range sizes {
			packet = append(packet, frame(size, uint8(i))...)
		}
		requirePadded(t, packet, rapid.IntRange(0, 1000).Draw(t, "more"))
	})
}

func FuzzPad(f *testing.F) {
	f.Add(join([]byte{silk20}, frame(5, 1)), uint16(3))
	f.Add(join([]byte{silk20 | 2, 1}, frame(6, 2)), uint16(256))
	f.Add(join([]byte{celt2 | 3, 0xc0 | 3, 2, 1, 1}, frame(6, 1)), uint16(1))
	f.Fuzz(func(t *testing.T, packet []byte, more uint16) { requirePadded(t, packet, int(more)) })
}
