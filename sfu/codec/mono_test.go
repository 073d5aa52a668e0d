package codec_test

import (
	"math"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/test/helpers/tone"
)

func TestMonoEncoderIsHeardAtFullRate(t *testing.T) {
	for _, rate := range []int{8000, 16000} {
		t.Run(strconv.Itoa(rate), func(t *testing.T) {
			encoder, decoder := codec.NewMonoEncoder(rate, 20_000), codec.NewDecoder()
			var pcm []float32
			for n := range 50 {
				frame := make([]float32, rate/50)
				for i := range frame {
					frame[i] = float32(tone.Amplitude * math.Sin(2*math.Pi*600*float64(n*len(frame)+i)/float64(rate)))
				}
				packet, err := encoder.Encode(frame)
				require.NoError(t, err)
				pcm, err = decoder.Decode(pcm, packet)
				require.NoError(t, err)
			}
			assert.Len(t, pcm, 50*codec.FrameSize)
			assert.True(t, tone.Heard(pcm, 600))
		})
	}
}

func TestMonoDecoderKeepsTheLevel(t *testing.T) {
	decoder := codec.NewMonoDecoder(16000)
	var pcm []float32
	for _, packet := range tone.Packets(600) {
		var err error
		pcm, err = decoder.Decode(pcm, packet)
		require.NoError(t, err)
	}
	require.Len(t, pcm, 16000)
	var power float64
	for _, sample := range pcm[8000:] {
		power += float64(sample * sample)
	}
	assert.InDelta(t, tone.Amplitude, math.Sqrt(2*power/8000), 0.02)

	unchanged, err := decoder.Decode(pcm, nil)
	require.ErrorIs(t, err, codec.ErrDamaged)
	assert.Len(t, unchanged, 16000)
}
