package vp8

import (
	"fmt"
	"testing"
	"time"

	pioncodecs "github.com/pion/rtp/codecs"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// one returns a source with a single encoding.
func one(layers int) Config {
	cfg, err := Config{Encodings: []Encoding{{640, 360, 500_000}}, TemporalLayers: layers}.Complete()
	if err != nil {
		panic(err)
	}
	return cfg
}

func TestFramesAreWellFormedVP8(t *testing.T) {
	for layers := 1; layers <= 3; layers++ {
		s := NewEncoder(9, 0, one(layers))
		var lastPicture uint16
		var lastTL0 uint8
		for frame := range 100 {
			payloads, keyframe := s.Next(frame == 50, time.Now())
			require.Equal(t, frame == 0 || frame == 50, keyframe, "frame %d", frame)
			length := 0
			for i, payload := range payloads {
				var vp8 pioncodecs.VP8Packet // not our own parser
				data, err := vp8.Unmarshal(payload)
				require.NoError(t, err)
				length += len(data)
				require.Equal(t, []bool{i == 0, true, true, layers > 1, layers > 1},
					[]bool{vp8.S == 1, vp8.PID == 0, vp8.I == 1, vp8.T == 1, vp8.L == 1})
				require.True(t, frame == 0 || vp8.PictureID == (lastPicture+1)&0x7fff, "picture %d after %d",
					vp8.PictureID, lastPicture)
				wantTL0 := lastTL0
				if vp8.TID == 0 {
					wantTL0++
				}
				require.True(t, layers == 1 || frame == 0 || vp8.TL0PICIDX == wantTL0,
					"TL0PICIDX %d after %d in layer %d", vp8.TL0PICIDX, lastTL0, vp8.TID)
				require.LessOrEqual(t, len(payload), maxPayload)
				if i > 0 {
					continue
				}
				require.Equal(t, keyframe, data[0]&1 == 0, "the kind of frame")
				require.EqualValues(t, 0x10, data[0]&0x1e, "version 0, and shown")
				partition := int(data[0])>>5 | int(data[1])<<3 | int(data[2])<<11
				require.True(t, partition > 0 && partition <= 500_000/8/30, "a first partition of %d bytes", partition)
				if keyframe {
					require.Equal(t, []byte{0x9d, 0x01, 0x2a, 0x80, 0x02, 0x68, 0x01}, data[3:10], "key frame header")
				}
			}
			var vp8 pioncodecs.VP8Packet
			_, err := vp8.Unmarshal(payloads[0])
			require.NoError(t, err)
			lastPicture, lastTL0 = vp8.PictureID, vp8.TL0PICIDX
			want := 500_000 / 8 / 30
			if keyframe {
				want *= keyframeFactor
			}
			require.Equal(t, want, length, "bytes of frame %d", frame)
		}
	}
}

func TestTemporalLayersOfFrames(t *testing.T) {
	for layers, want := range map[int]string{
		1: "0<0 0<1 0<2 0<3 0<4 ", 2: "0<0 1<1y 0<1 1<3y 0<3 ", 3: "0<0 2<1y 1<1y 2<3 0<1 2<5y 1<5y 2<7 0<5 ",
	} {
		s := NewEncoder(9, 0, one(layers))
		got := ""
		for range len(want) / 4 {
			payloads, keyframe := s.Next(false, time.Now())
			p, err := parsePayload(payloads[0])
			require.NoError(t, err)
			mark, ok := readStamp(p.data)
			require.True(t, ok, "no stamp")
			reference := mark.reference
			if keyframe {
				reference = 0
			}
			sync := ""
			if layers > 1 && payloads[0][5]&0x20 != 0 {
				sync = "y"
			}
			got += fmt.Sprintf("%d<%d%s ", mark.temporal, reference, sync)
		}
		assert.Equal(t, want, got[:min(len(got), len(want))], "%d layers", layers)
	}
}

func TestSmallFramesFitTheirStamps(t *testing.T) {
	cfg := one(3)
	cfg.Encodings[0].Bitrate = 1
	s := NewEncoder(9, 0, cfg)
	for range 5 {
		payloads, _ := s.Next(false, time.Now())
		for _, payload := range payloads {
			p, err := parsePayload(payload)
			require.NoError(t, err)
			_, ok := readStamp(p.data)
			require.True(t, ok, "no stamp")
		}
	}
}

func TestConfigurationsOutOfRange(t *testing.T) {
	for name, cfg := range map[string]Config{
		"no encoding":    {},
		"four encodings": {Encodings: make([]Encoding, 4)},
		"four layers":    {Encodings: make([]Encoding, 1), TemporalLayers: 4},
		"too fast":       {Encodings: make([]Encoding, 1), FrameRate: 121},
		"backwards":      {Encodings: make([]Encoding, 1), FrameRate: -1},
	} {
		_, err := cfg.Complete()
		require.Error(t, err, name)
	}
}
