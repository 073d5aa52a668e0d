package codec

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/thesyncim/gopus"
)

func TestMonoDecoderKeepsChannelsInOppositePhase(t *testing.T) {
	t.Parallel()
	for right, want := range map[float32]float32{1: 0.4, 0: 0.2, -1: 0.4} {
		encoder, err := gopus.NewEncoder(
			gopus.EncoderConfig{SampleRate: Rate, Channels: Channels, Application: gopus.ApplicationAudio})
		require.NoError(t, err)
		require.NoError(t, encoder.SetBitrate(96_000))
		frame, packet, decoder := make([]float32, FrameSize), make([]byte, maxPacket), NewMonoDecoder(16_000)
		for i := range FrameSamples {
			frame[2*i] = float32(0.4 * math.Sin(2*math.Pi*400*float64(i)/Rate))
			frame[2*i+1] = right * frame[2*i]
		}
		var pcm []float32
		for range 10 {
			n, err := encoder.Encode(frame, packet)
			require.NoError(t, err)
			pcm, err = decoder.Decode(pcm, packet[:n])
			require.NoError(t, err)
		}
		require.Len(t, pcm, 3200)
		require.InDelta(t, want, slices.Max(pcm[1600:]), 0.05, "right channel times %v", right)
	}
}
