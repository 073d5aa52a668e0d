package ws

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// path simulates a speaker and a receiver with a TCP connection between them. Times are in milliseconds.
type path struct {
	// delay is the one-way delay. Each message with audio occupies the link for cost.
	delay, cost int
	// Nothing passes from stallFrom until stallTo.
	stallFrom, stallTo int
	// From queueFrom on, other traffic adds queue to the delay of the audio.
	queueFrom, queue int
	// offset is how far the speaker's clock is ahead.
	offset stamp
}

type outcome struct {
	// heard has the time that each frame took, by when it was spoken.
	heard     map[int]int
	roundTrip time.Duration
}

func (p path) run(duration int) outcome {
	type sent struct {
		header
		spoken, arrives int
	}
	speaker, receiver := newFlow(), newFlow()
	heard := make(map[int]int)
	var up, down []sent
	free := 0
	for now := 1; now <= duration; now++ {
		if now%20 == 0 && !speaker.congested.Load() {
			free = max(free, now) + p.cost
			arrives := free + p.delay
			if now >= p.queueFrom {
				arrives += p.queue
			}
			up = append(up, sent{speaker.send(stamp(now)+p.offset, true), now, arrives})
		}
		if now%1000 == 0 {
			down = append(down, sent{header: receiver.send(stamp(now), false), arrives: now + p.delay})
		}
		if now >= p.stallFrom && now < p.stallTo {
			continue
		}
		for ; len(up) > 0 && up[0].arrives <= now; up = up[1:] {
			arrived := receiver.receive(stamp(now), up[0].header)
			if !arrived.isLate {
				heard[up[0].spoken] = now - up[0].spoken
			}
			if arrived.needsAcknowledge {
				down = append(down, sent{header: receiver.send(stamp(now), false), arrives: now + p.delay})
			}
		}
		for ; len(down) > 0 && down[0].arrives <= now; down = down[1:] {
			speaker.receive(stamp(now)+p.offset, down[0].header)
		}
	}
	return outcome{heard, speaker.measuredRoundTrip()}
}

// between returns how many frames of a period were heard, and the longest time that one took.
func (o outcome) between(from, to int) (frames, slowest int) {
	for spoken, took := range o.heard {
		if spoken >= from && spoken < to {
			frames++
			slowest = max(slowest, took)
		}
	}
	return frames, slowest
}

func TestNothingIsDroppedOnAWorkingPath(t *testing.T) {
	for name, p := range map[string]path{
		"nearby":                    {delay: 20},
		"by satellite":              {delay: 400},
		"a retransmission timeout":  {delay: 20, stallFrom: 3000, stallTo: 3260},
		"a clock that wraps around": {delay: 20, offset: math.MaxUint32 - 3000},
	} {
		frames, _ := p.run(8000).between(20, 7020)
		assert.Equal(t, 350, frames, name)
	}
	assert.Equal(t, 40*time.Millisecond, path{delay: 20}.run(3000).roundTrip)
}

func TestAudioOfAStallIsDropped(t *testing.T) {
	for _, stall := range []int{1000, 5000} {
		end := 3000 + stall
		o := path{delay: 20, stallFrom: 3000, stallTo: end}.run(end + 3000)
		_, slowest := o.between(0, end)
		assert.LessOrEqual(t, slowest, 20+maxLateness, "nothing late is heard")
		frames, slowest := o.between(end+100, end+2100)
		assert.Equal(t, []int{100, 20}, []int{frames, slowest}, "it resumes within a round trip and a few frames")
	}
}

func TestAudioPassesTheQueueOfADownload(t *testing.T) {
	for _, queue := range []int{400, 500, 700, 1000, 1800} {
		frames, _ := path{delay: 20, queueFrom: 3000, queue: queue}.run(30_000).between(8000, 28_000)
		assert.Equal(t, 1000, frames, "behind %d ms", queue)
	}
}

func TestASlowLinkHasBoundedDelay(t *testing.T) {
	frames, slowest := path{delay: 20, cost: 30}.run(61_000).between(50_000, 60_000)
	assert.Less(t, slowest, 2*maxInFlight)
	assert.Greater(t, frames, 200, "most of the 333 frames that fit are heard")
}
