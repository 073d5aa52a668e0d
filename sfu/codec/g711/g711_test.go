package g711_test

import (
	"encoding/binary"
	"math"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec/g711"
)

// The files have the codes 0 to 255 as decoded by FFmpeg 9: ffmpeg -f alaw -i codes -f s16le alaw.s16
func TestAgreesWithFFmpeg(t *testing.T) {
	for name, law := range map[string]struct {
		encode func(int16) byte
		decode func(byte) int16
	}{"mulaw": {g711.EncodeMuLaw, g711.DecodeMuLaw}, "alaw": {g711.EncodeALaw, g711.DecodeALaw}} {
		t.Run(name, func(t *testing.T) {
			reference, err := os.ReadFile("testdata/" + name + ".s16")
			require.NoError(t, err)
			for code := range 256 {
				want := int16(binary.LittleEndian.Uint16(reference[2*code:]))
				require.Equal(t, want, law.decode(byte(code)))
				require.Equal(t, want, law.decode(law.encode(want)))
			}
			for sample := math.MinInt16; sample <= math.MaxInt16; sample++ {
				got := law.decode(law.encode(int16(sample)))
				require.InDelta(t, sample, got, math.Abs(float64(sample))/30+9)
			}
		})
	}
}
