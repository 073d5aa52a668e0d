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
		name              string
		rate, burst, size int           // bursts per second, datagrams in each, bytes
		handling          time.Duration // of one read
		want              time.Duration
	}{
		{"a room with three speakers", 150, 1, 120, 0, 0},
		{"five calls", 500, 1, 120, 0, 0},
		{"25 calls", 2500, 1, 120, 0, maxPeriod},
		{"video calls", 4000, 1, 1200, 0, maxVideoPeriod},
		{"250 calls", 25000, 1, 120, 0, minPeriod},
		{"a room with 20 speakers", 1000, 1, 120, 0, 0},
		{"20 calls on a slow machine", 2000, 1, 120, 400 * time.Microsecond, maxPeriod},
		{"a few large frames", 60, 40, 1200, 0, 0},
		{"almost nothing", 1, 1, 120, 0, 0},
	} {
		gap := func() time.Duration {
			return time.Duration(random.ExpFloat64() * float64(time.Second) / float64(phase.rate))
		}
		next, pause := now+gap(), c.pause
		for begin := now; now < begin+25*coalescingWindow; {
			if now += phase.handling + pause; pause == 0 {
				now = max(now, next)
			}
			count, longest := 0, 0
			for ; next <= now; next += gap() {
				count, longest = count+phase.burst, phase.size
			}
			pause = c.observe(now, count, longest)
			if now > begin+3*coalescingWindow && !assert.Equal(t, phase.want, pause, phase.name) {
				break
			}
		}
	}
}
