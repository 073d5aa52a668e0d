package g722_test

import (
	"encoding/binary"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec/g722"
)

func samples(t *testing.T, file string) []int16 {
	t.Helper()
	raw, err := os.ReadFile(file)
	require.NoError(t, err)
	pcm := make([]int16, len(raw)/2)
	_, err = binary.Decode(raw, binary.LittleEndian, pcm)
	require.NoError(t, err)
	return pcm
}

// sweep.s16 rises to 7.6 kHz and full scale, over noise. FFmpeg 9 made the other files from it:
//
//	ffmpeg -f s16le -ar 16000 -i sweep.s16 -f g722 sweep.g722
//	ffmpeg -f g722 -i sweep.g722 -f s16le decoded.s16
func TestIsBitExactWithFFmpeg(t *testing.T) {
	reference, err := os.ReadFile("testdata/sweep.g722")
	require.NoError(t, err)

	var encoder g722.Encoder
	var codes []byte
	for frame := range slices.Chunk(samples(t, "testdata/sweep.s16"), 320) {
		codes = encoder.Encode(codes, frame)
	}
	require.Equal(t, reference, codes)

	var decoder g722.Decoder
	require.Equal(t, samples(t, "testdata/decoded.s16"), decoder.Decode(nil, reference))
}
