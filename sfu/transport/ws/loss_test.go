package ws

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLossMeterFollowsTheLastSeconds(t *testing.T) {
	var m lossMeter
	run := func(seconds, droppedOf50 int) float64 {
		for range seconds {
			for i := range 50 {
				m.count(i < droppedOf50)
			}
			m.tick()
		}
		return m.fraction()
	}
	assert.Zero(t, m.fraction())
	assert.InDelta(t, 0.6, run(10, 30), 0.02)
	assert.Zero(t, run(15, 0))
}
