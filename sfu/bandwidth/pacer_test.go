package bandwidth

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestPacerSpreadsPackets(t *testing.T) {
	for _, step := range []time.Duration{time.Millisecond, 8 * time.Millisecond} {
		p := NewPacer[int](1_000_000)
		for i := range 36 {
			require.True(t, p.Push(Live, i, 1000), "refuses packet %d", i)
		}
		bytes := map[time.Duration]int{}
		next := 0
		last := time.Duration(0)
		for now := time.Hour; now < time.Hour+time.Second; now += step {
			for item, _, ok := p.Pop(now); ok; item, _, ok = p.Pop(now) {
				require.Equal(t, next, item)
				next++
				bytes[now.Truncate(100*time.Millisecond)] += 1000
				last = now
			}
		}
		for at, n := range bytes {
			assert.LessOrEqual(t, n, 1_200_000/8/10+1_200_000/8/100+1000, "step %v: bytes in the 100 ms from %v", step,
				at)
		}
		took := last - time.Hour
		assert.True(t, next == 36 && took >= 210*time.Millisecond && took <= 245*time.Millisecond,
			"step %v: %d packets in %v", step, next, took)
	}
}

func TestPacerLimits(t *testing.T) {
	fill := func(push func(int, int) bool, bytes int) (n int) {
		for n < 5000 && push(n, bytes) {
			n++
		}
		return n
	}
	slow, fast := NewPacer[int](100_000), NewPacer[int](5_000_000)
	for _, lane := range []Lane{Live, Bulk} {
		assert.Equal(t, maxQueuePackets, fill(func(i, bytes int) bool { return fast.Push(lane, i, bytes) }, 625))
		assert.Equal(t, 4096*time.Millisecond, fast.Backlog(lane))
	}
	assert.Equal(t, 8, fill(slow.PushRTX, 1024))
	assert.Equal(t, 128, fill(fast.PushRTX, 1000))
	queued := 2*maxQueuePackets + 128
	assert.Equal(t, queued, fast.Len())
	dropped := 0
	fast.Clear(func(int) { dropped++ })
	slow.Clear(nil)
	assert.True(
		t,
		dropped == queued && fast.Len() == 0 && slow.Len() == 0 && fast.Push(Live, 1, 1000),
		"%d dropped",
		dropped,
	)
}

func TestPacerSendsALongBacklogAtItsRateBehindLiveVideo(t *testing.T) {
	p := NewPacer[int](800_000)
	for i := range 1000 {
		p.Push(Bulk, i, 1000)
	}
	p.Remove(Bulk, func(i int) bool { return i%2 == 1 })
	var sent []int
	for now := time.Hour; now < time.Hour+time.Second; now += time.Millisecond {
		if len(sent) == 10 && p.Backlog(Live) == 0 {
			p.Push(Live, -1, 1000)
		}
		if item, _, ok := p.Pop(now); ok {
			sent = append(sent, item)
		}
	}
	assert.Equal(t, []int{16, 18, -1, 20}, sent[8:12])
	assert.InDelta(t, 100, len(sent), 2)
}

func TestPacerPads(t *testing.T) {
	p := NewPacer[int](300_000)
	probe := Probe{ID: 9, Rate: 900_000, Bytes: 5600, Packets: 5}
	_, _, ok := p.Padding(0)
	assert.True(t, !ok && p.Wait(0) < 0, "pads without a probe")
	p.Start(probe)
	packets, bytes, media := 0, 0, 0
	var last time.Duration
	for now := time.Duration(0); now < time.Second; now += time.Millisecond {
		if now == 20*time.Millisecond {
			p.Push(Live, 1, 1000)
		}
		for {
			if _, id, ok := p.Pop(now); ok {
				assert.EqualValues(t, 9, id, "probe ID of a video packet")
				media++
				packets, bytes, last = packets+1, bytes+1000, now
			} else if n, id, ok := p.Padding(now); ok {
				assert.True(t, n == 700 && id == 9, "pads with %d bytes for probe %d", n, id)
				p.Padded(now, n)
				packets, bytes, last = packets+1, bytes+n, now
			} else {
				break
			}
		}
	}
	assert.True(t, media == 1 && packets >= 8 && bytes >= 5600 && bytes <= 5600+1000,
		"%d packets, %d bytes, %d of video", packets, bytes, media)
	assert.True(t, last >= 35*time.Millisecond && last <= 55*time.Millisecond, "took %v", last)
	assert.Negative(t, p.Wait(time.Second), "padding continues after the probe")
	p.Push(Live, 1, 1000)
	_, id, _ := p.Pop(2 * time.Second)
	assert.Zero(t, id, "probe ID of a packet after the probe")
	p.Start(probe)
	p.Padded(3*time.Second, 0)
	_, _, ok = p.Padding(4 * time.Second)
	assert.False(t, ok, "pads without a padding source")
}

// The pacer neither loses, invents nor reorders packets, and reports consistent wait times.
func TestPacerProperties(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := NewPacer[int](rapid.IntRange(0, 5_000_000).Draw(t, "rate"))
		now := time.Hour
		var first, rest []int
		n := 0
		t.Repeat(map[string]func(*rapid.T){
			"push": func(t *rapid.T) {
				n++
				if p.Push(Live, n, rapid.IntRange(1, 1400).Draw(t, "bytes")) {
					rest = append(rest, n)
				}
			},
			"push first": func(t *rapid.T) {
				n++
				if p.PushRTX(n, rapid.IntRange(1, 1400).Draw(t, "bytes")) {
					first = append(first, n)
				}
			},
			"rate": func(t *rapid.T) { p.SetRate(rapid.IntRange(0, 5_000_000).Draw(t, "rate")) },
			"probe": func(t *rapid.T) {
				p.Start(Probe{ID: 1, Rate: rapid.IntRange(0, 5_000_000).Draw(t, "rate"), Bytes: 5000, Packets: 8})
			},
			"pop": func(t *rapid.T) {
				wait := p.Wait(now)
				if rapid.Bool().Draw(t, "wait") && wait > 0 {
					now += wait
					wait = 0
				}
				if item, _, ok := p.Pop(now); ok {
					queue := &rest
					if len(first) > 0 {
						queue = &first
					}
					require.True(t, wait == 0 && len(*queue) > 0 && item == (*queue)[0], "popped %d of %v, %v", item,
						first, rest)
					*queue = (*queue)[1:]
				} else if bytes, _, ok := p.Padding(now); ok {
					require.True(t, wait == 0 && bytes > 0 && bytes <= maxPadding, "pads with %d bytes, wait %v", bytes,
						wait)
					p.Padded(now, rapid.IntRange(0, bytes).Draw(t, "padded"))
				} else if wait == 0 {
					t.Fatal("nothing to send, nothing to wait for")
				}
			},
			"": func(t *rapid.T) {
				require.True(t, p.Len() == len(first)+len(rest) && p.Len() <= maxQueuePackets+maxRTXPackets,
					"%d queued, want %d", p.Len(), len(first)+len(rest))
			},
		})
	})
}
