package caption

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/media/caption/utterance"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/test/helpers/fakestt"
)

func TestVoiceFollowsTimestampsWithinRealTime(t *testing.T) {
	packet, err := codec.NewMonoEncoder(utterance.Rate, 32_000).Encode(fakestt.Tone(400, codec.FrameDuration))
	require.NoError(t, err)
	flood := make([]uint32, 10_000)
	for i := range flood {
		flood[i] = uint32(i)
	}
	for name, c := range map[string]struct {
		frames []uint32 // timestamps, in frames
		want   time.Duration
	}{
		"in order":            {[]uint32{0, 1, 2}, 60 * time.Millisecond},
		"lost":                {[]uint32{0, 3}, 80 * time.Millisecond},
		"late and duplicated": {[]uint32{0, 2, 1, 2}, 60 * time.Millisecond},
		"restarted":           {[]uint32{1000, 0, 1}, 60 * time.Millisecond},
		"flood":               {slices.Clip(flood), 5560 * time.Millisecond},
	} {
		v := voice{
			decoder:   codec.NewMonoDecoder(utterance.Rate),
			segmenter: utterance.NewSegmenter(func(utterance.Utterance) {}),
		}
		now := time.Now()
		for _, frame := range c.frames {
			v.add(sfu.TapPacket{Stream: 1, Timestamp: frame * codec.FrameSamples, Arrival: now, Payload: packet})
		}
		require.Equal(t, c.want, v.segmenter.Position(), name)
	}
}
