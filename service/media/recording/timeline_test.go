package recording

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

const (
	ms    = samplesPerMs
	frame = 20 * ms
	// tolerance is the promised 100 ms, less the frame by which the Ogg writer rounds gaps down.
	tolerance = 100*ms - frame
)

// sender makes the packets of a stream. They arrive when they are sent.
type sender struct {
	now  int64
	next timing
	sent []packet
}

// send sends packets of 20 ms, one each interval, and advances the timestamp by step for each.
func (s *sender) send(count int, interval int64, step uint32) {
	for range count {
		s.sent = append(s.sent, packet{timing: s.next, arrival: s.now, duration: frame, content: make([]byte, 1)})
		s.now += interval
		s.next.sequence++
		s.next.timestamp += step
	}
}

func (s *sender) speak(count int) { s.send(count, frame, frame) }

func (s *sender) pause(length int64) {
	s.now += length
	s.next.timestamp += uint32(length)
}

// place returns the position of each packet, or -1 where it was dropped.
func place(t require.TestingT, sent []packet) []int64 {
	index, positions := make(map[*byte]int), make([]int64, len(sent))
	for i, p := range sent {
		index[&p.content[0]], positions[i] = i, -1
	}
	var end int64
	l := timeline{emit: func(at int64, p *packet) error {
		if at < end {
			t.Errorf("packet %d overlaps the one before it", index[&p.content[0]])
		}
		positions[index[&p.content[0]]], end = at, at+p.duration
		return nil
	}}
	for _, p := range slices.SortedStableFunc(slices.Values(sent), func(a, b packet) int { return cmp.Compare(a.arrival, b.arrival) }) {
		require.NoError(t, l.add(p))
	}
	require.NoError(t, l.flush())
	return positions
}

func requireOnTime(t require.TestingT, sent []packet, positions []int64) {
	for i, at := range positions {
		if offset := at - sent[i].arrival; at < 0 || offset < -tolerance || offset > tolerance {
			require.Failf(t, "packet is dropped or misplaced", "packet %d arrived at %d ms and is at %d ms", i,
				sent[i].arrival/ms, at/ms)
		}
	}
}

func newSender(t *rapid.T) *sender {
	return &sender{now: rapid.Int64Range(0, 5000*ms).Draw(t, "start"), next: timing{
		stream: 1, sequence: rapid.Uint16().Draw(t, "sequence"), timestamp: rapid.Uint32().Draw(t, "timestamp"),
	}}
}

func TestTimelineFollowsArrivalDespiteClockFaults(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := newSender(t)
		for range rapid.IntRange(1, 8).Draw(t, "faults") {
			count := rapid.IntRange(1, 700).Draw(t, "packets")
			length := rapid.Int64Range(1, 40_000*ms).Draw(t, "length")
			interval, step := int64(frame), uint32(frame)
			switch rapid.SampledFrom([]string{"pause", "stall", "jump", "step back", "restart", "stray", "slow", "wrong rate"}).
				Draw(t, "fault") {
			case "pause":
				s.pause(length)
			case "stall":
				s.now += length
			case "jump":
				s.next.timestamp += uint32(length)
			case "step back":
				s.next.timestamp -= uint32(length)
			case "restart":
				s.next = timing{
					stream:    s.next.stream + 1,
					sequence:  uint16(length),
					timestamp: rapid.Uint32().Draw(t, "timestamp"),
				}
			case "stray":
				s.next.timestamp += uint32(length)
				s.speak(1)
				s.next.timestamp -= uint32(length)
			case "slow":
				interval += rapid.Int64Range(1, frame/10).Draw(t, "drift")
			case "wrong rate":
				step = rapid.SampledFrom([]uint32{0, 160, 882, 1045, 9 * frame}).Draw(t, "step")
			}
			s.send(count, interval, step)
			// A jump and a pause within gapHorizon look like network delay.
			s.speak(gapHorizon/frame + 5)
		}
		requireOnTime(t, s.sent, place(t, s.sent))
	})
}

func TestTimelineAbsorbsJitterAndDelay(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := newSender(t)
		for range rapid.IntRange(1, 6).Draw(t, "turns") {
			s.speak(rapid.IntRange(10, 300).Draw(t, "packets"))
			for range rapid.IntRange(0, 4).Draw(t, "DTX packets") {
				s.pause(380 * ms)
				s.speak(1)
			}
		}
		disturbed := len(s.sent)
		s.speak(300) // in which the network recovers
		spoken := slices.Clone(s.sent)

		// Disturbances are a second apart, and begin more than 100 ms before a pause. Other delays can
		// look exactly like a stalled capture.
		for i, recovered := 1, int64(0); i < disturbed; i += rapid.IntRange(1, 100).Draw(t, "distance") {
			if spoken[i].arrival < recovered || spoken[i+5].arrival-spoken[i].arrival > 5*frame {
				continue
			}
			until := spoken[i].arrival + rapid.Int64Range(0, 4000*ms).Draw(t, "delay")
			s.sent[i].arrival, recovered = until, until+1000*ms
			if rapid.Bool().Draw(t, "outage") { // otherwise one packet is overtaken
				for j := i; spoken[j].arrival < until; j++ {
					s.sent[j].arrival = until
				}
			}
		}
		jitter := rapid.SliceOfN(rapid.Int64Range(0, 30*ms), 1, 17).Draw(t, "jitter")
		for i := range s.sent {
			s.sent[i].arrival += jitter[i%len(jitter)]
		}

		positions := place(t, s.sent)
		for i, at := range positions {
			if at < 0 {
				t.Fatalf("packet %d is dropped", i)
			}
			if i > 0 && spoken[i].arrival-spoken[i-1].arrival == frame && at-positions[i-1] != frame {
				t.Fatalf("speech has a gap of %d samples before packet %d", at-positions[i-1]-frame, i)
			}
		}
		requireOnTime(t, spoken, positions)
	})
}

func TestTimelinePreservesLossGaps(t *testing.T) {
	t.Parallel()
	var s sender
	s.speak(100)
	positions := place(t, slices.Delete(s.sent, 50, 51))
	require.EqualValues(t, 2*frame, positions[50]-positions[49])
}

func TestTimelineDropsSurplusFromFastSender(t *testing.T) {
	t.Parallel()
	for name, interval := range map[string]int64{"0.1% fast": frame - 1, "48 kHz for 44.1 kHz": frame * 441 / 480} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := sender{now: 1000 * ms}
			s.send(10_000, interval, frame)
			var dropped int64
			for i, at := range place(t, s.sent) {
				if at < 0 {
					dropped++
				} else {
					require.InDelta(t, s.sent[i].arrival, at, 100*ms)
				}
			}
			require.LessOrEqual(t, dropped, 10_000*(frame-interval)/frame, "more than the surplus is dropped")
		})
	}
}

func TestTimelineKeepsAudioThatIsSentAhead(t *testing.T) {
	t.Parallel()
	var s sender
	for range 5 {
		s.send(50, 0, frame)
		s.now += 1000 * ms
	}
	for i, at := range place(t, s.sent) {
		require.EqualValues(t, i*frame, at)
	}
}

func TestTimelineBoundsFlood(t *testing.T) {
	t.Parallel()
	var s sender
	s.send(2*maxQueued, 10, frame)
	require.LessOrEqual(t, slices.Max(place(t, s.sent)), s.now+maxBurstAhead)
}

// FFmpeg catches up at 1.05 times real time.
func TestTimelineKeepsSlowCatchUpAfterStall(t *testing.T) {
	t.Parallel()
	for _, stall := range []int64{200 * ms, 1000 * ms, 30_000 * ms} {
		for _, gain := range []int64{frame / 100, frame / 21, frame / 9, frame / 2} {
			var s sender
			s.speak(100)
			s.now += stall
			s.send(int(stall/gain), frame-gain, frame)
			s.speak(100)
			require.NotContains(t, place(t, s.sent), int64(-1), "stall of %d ms, gain %d", stall/ms, gain)

			s.next.silent = true
			s.speak(int(stall/frame) + 5)
			s.next.silent = false
			resumed := len(s.sent)
			s.speak(100)
			requireOnTime(t, s.sent[resumed:], place(t, s.sent)[resumed:])
		}
	}
}

func TestTimelineCountsSurplusBeyondAStall(t *testing.T) {
	t.Parallel()
	var s sender
	s.speak(100)
	s.now += 1000 * ms
	s.send(3000, frame-ms, frame) // gains 3 s
	l := timeline{emit: func(int64, *packet) error { return nil }}
	for _, p := range s.sent {
		require.NoError(t, l.add(p))
	}
	require.NoError(t, l.flush())
	require.InDelta(t, 2000*ms/frame, l.surplus, 5)
}
