package video

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/sfu/track"
)

func TestLayersThatFitATile(t *testing.T) {
	for _, c := range []struct {
		kind    track.Source
		heights []uint16
		want    map[int]int // the number of layers by tile height
	}{
		{track.Camera, []uint16{180, 360, 720}, map[int]int{0: 3, 1: 1, 240: 1, 241: 2, 480: 2, 481: 3, 4000: 3}},
		{track.Camera, []uint16{0, 0, 0}, map[int]int{100: 1, 400: 2, 700: 3}},
		{track.Camera, []uint16{180, 360, 270}, map[int]int{100: 1, 400: 3}}, // the publisher has scaled the best one down
		{track.Screen, []uint16{720, 900, 1080}, map[int]int{0: 3, 300: 1, 500: 2, 600: 3}},
		{track.Screen, []uint16{720, 720}, map[int]int{200: 1, 300: 2}},
		{track.Screen, []uint16{1080}, map[int]int{100: 1}},
	} {
		encodings := make([]track.Encoding, len(c.heights))
		for i, height := range c.heights {
			encodings[i].Height = height
		}
		for tile, want := range c.want {
			assert.Len(t, fitting(encodings, c.kind, tile), want, "%s %v at %d", c.kind, c.heights, tile)
		}
	}
}
