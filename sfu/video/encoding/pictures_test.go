package encoding

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// A gap that overflows a 7-bit picture ID must still be visible as a gap.
func TestPictureIDsAfterLargeGap(t *testing.T) {
	for _, test := range []struct {
		name  string
		codec Codec
		wide  bool
		lost  uint64
		want  uint16
	}{
		{"VP8, 15 bits", VP8, true, 100, 102},
		{"VP8, 7 bits", VP8, false, 60, 62},
		{"VP8, a gap beyond 7 bits", VP8, false, 65, 3},
		{"VP8, a whole round of 7 bits", VP8, false, 128, 3},
		{"VP9, 15 bits", VP9, true, 100, 102},
		{"VP9, a gap beyond 7 bits keeps its position in the group", VP9, false, 65, 67},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := newFeed(t)
			first, next := layeredPacket(test.codec, 1000, 0, false, true),
				layeredPacket(test.codec, 1001+test.lost, 0, false, false)
			for _, p := range []*Packet{&first, &next} {
				if p.Info.wide = test.wide; !test.wide {
					p.Info.picture &= 0x7f
				}
			}
			f.give(first)
			out, got := f.give(next)
			assert.True(t, got == int(test.lost)+1 && out.picture == test.want, "packet %d, picture %d, want %d", got,
				out.picture, test.want)
		})
	}
}

func TestSevenBitPictureIDsExpire(t *testing.T) {
	f := newFeed(t)
	give := func(number uint64) Out {
		p := layeredPacket(VP8, number, 0, false, number == 128)
		p.Info.wide, p.Info.picture = false, p.Info.picture&0x7f
		out, _ := f.give(p)
		return out
	}
	for _, number := range []uint64{128, 131, 193} {
		give(number)
	}
	assert.False(t, give(130).Blank, "a picture 63 ago is not known")
	assert.True(t, give(129).Blank, "a picture 64 ago was mistaken for a newer one")
}

func TestFramesWithExpiredReferencesAreDropped(t *testing.T) {
	f := newFeed(t)
	give := func(number uint64, temporal, back uint8) Out {
		p := layeredPacket(VP9, number, temporal, false, number == 1)
		p.Info.hasTL0, p.Info.flexible = false, true
		if back > 0 {
			p.Info.references, p.Info.back[0] = 1, back
		}
		out, _ := f.give(p)
		return out
	}
	give(1, 0, 0)
	give(2, 1, 1) // not sent
	f.stream.Want(1, 1)
	give(3, 0, 2)
	for number := uint64(6); number <= 130; number++ {
		give(number, 0, 1)
	}
	assert.True(t, give(4, 1, 2).Blank, "sent although its reference was not")
	assert.False(t, give(5, 1, 2).Blank, "not sent although its reference was")
}

// Padding between pictures has a number, but no picture id.
func TestPicturesLostBeforePadding(t *testing.T) {
	f := newFeed(t)
	f.give(layeredPacket(VP8, 100, 0, false, true))
	_, got := f.give(Packet{Source: 1, Codec: VP8, Number: 102, Timestamp: 101 * 3000})
	assert.Equal(t, 2, got, "the padding is packet")
	next := layeredPacket(VP8, 103, 0, false, false)
	next.Info.picture = 102
	out, _ := f.give(next)
	assert.EqualValues(t, 3, out.picture)
	lost := layeredPacket(VP8, 101, 0, false, false)
	out, got = f.give(lost)
	assert.True(t, got == 1 && !out.Blank && out.picture == 2, "the lost picture is packet %d, %+v", got, out)
}
