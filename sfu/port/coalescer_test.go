package port

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// One coalescer goes through all phases, so each also tests the way out of the previous one.
func TestCoalescerFollowsTheLoad(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var c coalescer
	var now time.Duration
	for _, phase := range []struct {
		name       string
		rate, size int // datagrams per second, bytes
		want       time.Duration
	}{
		{"a room with three speakers", 150, 120, 0},
		{"five calls", 500, 120, 0},
		{"25 calls", 2500, 120, coalescingPeriod},
		{"video calls", 5000, 1200, 0},
		{"voice only again", 5000, 120, coalescingPeriod},
		{"almost nothing", 1, 120, 0},
	} {
		gap := func() time.Duration {
			return time.Duration(random.ExpFloat64() * float64(time.Second) / float64(phase.rate))
		}
		next, pause := now+gap(), c.pause
		for end := now + 5*coalescingWindow; now < end; {
			if now += pause; pause == 0 {
				now = next
			}
			count, longest := 0, 0
			for ; next <= now; next += gap() {
				count, longest = count+1, phase.size
			}
			pause = c.observe(now, count, longest)
		}
		assert.Equal(t, phase.want, pause, phase.name)
	}
}
