package bandwidth

import "time"

const (
	// A sample covers at least this much arrival time and this many packets.
	overloadSpan    = 30 * time.Millisecond
	overloadPackets = 4
	// A link is overloaded if packets take this many times as long to arrive as they took to send.
	overloadRatio = 1.3
	// Video stops if an overloaded link has this much left to deliver.
	stopQueue = 150 * time.Millisecond
	// maxStop limits the harm of a false alarm. Later samples extend a stop.
	maxStop = 400 * time.Millisecond
)

// overloadMeter measures a link's rate while it has a queue. It needs a single report, whereas the trendline and the acked
// rate take half a second, in which a link that has suddenly narrowed queues seconds of video.
type overloadMeter struct {
	first, last struct{ sent, arrived time.Duration }
	packets     int
	bytes       int // without the first packet

	// The longest pause between arrivals is left out, with the packet that ended it. It may be a stall of a wireless link or
	// of the receiver, which says nothing about the rate.
	pause      time.Duration
	pauseBytes int
}

// add adds a received packet. queued is set if it waited at the bottleneck, which was then busy until its arrival.
func (m *overloadMeter) add(sent, arrived time.Duration, bytes int, queued bool) {
	if !queued || m.packets == 0 {
		*m = overloadMeter{}
		m.first.sent, m.first.arrived = sent, arrived
	} else if m.bytes += bytes; arrived-m.last.arrived > m.pause {
		m.pause, m.pauseBytes = arrived-m.last.arrived, bytes
	}
	m.last.sent, m.last.arrived = sent, arrived
	if queued {
		m.packets++
	}
}

// sample ends a report, and returns the link's rate in bits per second, or 0 without a new sample.
func (m *overloadMeter) sample() (rate float64, overloaded bool) {
	sending, arriving := m.last.sent-m.first.sent, m.last.arrived-m.first.arrived-m.pause
	if m.packets < overloadPackets || arriving < overloadSpan {
		return 0, false
	}
	rate = float64(m.bytes-m.pauseBytes) * 8 / arriving.Seconds()
	overloaded = float64(m.bytes)*8 > overloadRatio*rate*sending.Seconds()
	*m = overloadMeter{first: m.last, last: m.last, packets: 1}
	return rate, overloaded
}
