package ws

import (
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Durations are in milliseconds.
const (
	// acknowledgeEvery is the span of the other side's messages after which an acknowledgement is due.
	acknowledgeEvery = 200
	// maxInFlight is how much audio may be unacknowledged beyond the round trip. It covers acknowledgeEvery and one
	// retransmission timeout of TCP.
	maxInFlight = 600
	// flightStep is the resolution of the audio in flight.
	flightStep = 100
	// drainedSteps is the audio in flight that may be too recent for an acknowledgement.
	drainedSteps = acknowledgeEvery/flightStep + 1
	// drainEvery keeps a link that is too narrow from being idle for long.
	drainEvery = 5000
	// longestRoundTrip is assumed until one is measured, and limits what a client can claim.
	longestRoundTrip = 2000
	// maxLateness is how much longer than the quickest recent message another may take.
	maxLateness = 300
	// transitWindow is the number of messages after which the quickest starts to be forgotten. It exceeds the burst that
	// follows a stall, and lets a lasting delay become the norm within two seconds of speech.
	transitWindow = 50
)

// flow is the flow control of one side of a connection. It is safe for concurrent use.
type flow struct {
	congested atomic.Bool

	mu sync.Mutex
	// Sending.
	inFlight   []stamp // the last unacknowledged message with audio of each flightStep, oldest first
	roundTrip  int     // smoothed; 0: not measured yet
	quickest   int     // the shortest round trip since drainedAt, up to longestRoundTrip
	isDraining bool
	drainedAt  stamp // 0: never
	// Receiving.
	received     stamp // on the other side's clock
	receivedAt   stamp
	acknowledged stamp
	transit      transitFloor
}

func newFlow() *flow { return &flow{quickest: longestRoundTrip} }

// stampOf converts the time since a connection began.
func stampOf(elapsed time.Duration) stamp { return stamp(elapsed.Milliseconds() + 1) }

// send returns the header of a message that is written now.
func (f *flow) send(now stamp, hasAudio bool) header {
	f.mu.Lock()
	defer f.mu.Unlock()
	if hasAudio {
		if last := len(f.inFlight) - 1; last >= 0 && f.inFlight[last]/flightStep == now/flightStep {
			f.inFlight = f.inFlight[:last]
		}
		f.inFlight = append(f.inFlight, now)
		f.updateCongestion(now)
	}
	f.acknowledged = f.received
	return header{sent: now, acknowledged: f.received, held: uint16(min(now.since(f.receivedAt), math.MaxUint16))}
}

// arrival is what follows from a received message.
type arrival struct {
	isLate           bool
	needsAcknowledge bool
}

// receive takes the header of a message that has arrived now.
func (f *flow) receive(now stamp, h header) arrival {
	f.mu.Lock()
	defer f.mu.Unlock()
	if h.acknowledged != 0 {
		f.measure(now.since(h.acknowledged) - int(h.held))
		f.inFlight = slices.DeleteFunc(f.inFlight, func(sent stamp) bool { return h.acknowledged.since(sent) >= 0 })
		f.updateCongestion(now)
	}
	f.received, f.receivedAt = h.sent, now
	return arrival{
		isLate:           f.transit.observe(now-h.sent) > maxLateness,
		needsAcknowledge: f.acknowledged == 0 || h.sent.since(f.acknowledged) >= acknowledgeEvery,
	}
}

func (f *flow) measure(sample int) {
	sample = max(sample, 1)
	f.quickest = min(f.quickest, sample)
	if f.roundTrip == 0 {
		f.roundTrip = sample
	}
	f.roundTrip = (7*f.roundTrip + sample + 4) / 8
}

// updateCongestion periodically drains the audio in flight once there is too much, and measures the round trip again.
// A queue that has remained is of other traffic, such as a download, and dropping audio would not shorten it. BBR's
// ProbeRTT does the same (draft-ietf-ccwg-bbr).
func (f *flow) updateCongestion(now stamp) {
	if f.isDraining && len(f.inFlight) <= drainedSteps {
		f.isDraining, f.drainedAt, f.quickest = false, now, longestRoundTrip
	}
	isTooMuch := len(f.inFlight)*flightStep > f.quickest+maxInFlight
	if isTooMuch && (f.drainedAt == 0 || now.since(f.drainedAt) >= drainEvery) {
		f.isDraining = true
	}
	f.congested.Store(isTooMuch || f.isDraining)
}

// measuredRoundTrip returns the smoothed round-trip time, or 0.
func (f *flow) measuredRoundTrip() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	return time.Duration(f.roundTrip) * time.Millisecond
}

// transitFloor tracks the shortest transit time of the last one to two transitWindows. A transit time includes the
// offset between the two clocks.
type transitFloor struct {
	previous, current stamp
	seen              int
}

// observe returns how much longer than the floor a message has taken.
func (t *transitFloor) observe(transit stamp) (lateness int) {
	switch {
	case t.seen == 0:
		t.previous, t.current = transit, transit
	case t.seen%transitWindow == 0:
		t.previous, t.current = t.current, transit
	case transit.since(t.current) < 0:
		t.current = transit
	}
	t.seen++
	return max(transit.since(t.previous), transit.since(t.current))
}
