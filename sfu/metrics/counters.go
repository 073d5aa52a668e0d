package metrics

import (
	"sync/atomic"
	"time"
)

// Cause is the reason why a packet was dropped.
type Cause int

// Drop causes. Those up to Superseded are counted once per inbound packet, QueueFull once per worker, and the later
// ones once per subscriber.
const (
	Unknown     Cause = iota // a datagram from an unknown sender
	Flood                    // over the client's packet rate limit
	Malformed                // not RTP, or empty
	Muted                    // from a muted participant or a listener
	Unexpected               // stream or codec not negotiated
	Silent                   // long silence, or no voice activity and in no slot
	Duplicate                // duplicate, too late, or far out of order
	Superseded               // a newer connection has taken over the track
	QueueFull                // the worker is overloaded
	NotSelected              // the subscriber's slots are all taken
	Late                     // older than the source's switch into the slot
	Unsent                   // the subscriber is disconnected or its send buffer is full
	TooLarge                 // the video packet does not fit the relay link
	Excess                   // over the room's audio bitrate cap; counted once
	Congested                // the subscriber's link has room only for louder speakers
	Causes

	None Cause = -1 // not dropped
)

func (c Cause) String() string {
	return [...]string{
		"unknown_sender", "flood", "malformed", "muted", "unexpected", "silent", "duplicate", "superseded",
		"queue_full", "not_selected", "late", "unsent", "too_large", "excess", "congested",
	}[c]
}

var delayBuckets = [...]time.Duration{
	50 * time.Microsecond, 100 * time.Microsecond, 250 * time.Microsecond, 500 * time.Microsecond,
	time.Millisecond, 2500 * time.Microsecond, 5 * time.Millisecond, 10 * time.Millisecond, 25 * time.Millisecond,
	100 * time.Millisecond,
}

var roundTripBuckets = [...]time.Duration{
	5 * time.Millisecond, 10 * time.Millisecond, 25 * time.Millisecond, 50 * time.Millisecond, 100 * time.Millisecond,
	150 * time.Millisecond, 200 * time.Millisecond, 300 * time.Millisecond, 500 * time.Millisecond, time.Second,
}

// durations is a histogram with ten bounded buckets.
type durations struct {
	counts [11]atomic.Uint64 // the last is the overflow bucket
	sum    atomic.Int64      // nanoseconds
}

func (h *durations) observe(bounds *[10]time.Duration, d time.Duration) {
	i := 0
	for i < len(bounds) && d > bounds[i] {
		i++
	}
	h.counts[i].Add(1)
	h.sum.Add(int64(d))
}

// Mixing holds the durations of mix.Stats, in nanoseconds.
type Mixing struct{ Concealed, Late, Overflow, Damaged atomic.Uint64 }

// Worker holds the counters of one media worker. Separate sets avoid cache line contention between workers.
type Worker struct {
	DatagramsIn          atomic.Uint64 // all UDP datagrams
	PacketsIn, BytesIn   atomic.Uint64 // decrypted audio RTP; payload bytes
	PacketsOut, BytesOut atomic.Uint64 // the same, before encryption
	Merged               atomic.Uint64 // merged packets among PacketsOut
	Mixed                atomic.Uint64 // packets of a room's mix among PacketsOut
	Recovered            atomic.Uint64 // lost incoming packets restored from RED
	Reported             atomic.Uint64 // audio packets covered by receiver reports
	Lost                 atomic.Uint64 // lost packets among Reported
	Drops                [Causes]atomic.Uint64
	Switches             atomic.Uint64
	FromUDP, FromTCP     atomic.Uint64 // media connections from public addresses
	FromWebSocket        atomic.Uint64 // media connections over a WebSocket
	WebSockets           atomic.Int64  // the open ones among them
	Panics               atomic.Uint64
	SocketErrors         atomic.Uint64
	Peers, Relays        atomic.Int64
	Worked               atomic.Uint64 // nanoseconds
	Overloaded           atomic.Bool
	Video                Video
	Relayed              Relay
	Mixing               Mixing

	delays, roundTrips durations
}

// Drop counts a dropped packet.
func (c *Worker) Drop(cause Cause) { c.Drops[cause].Add(1) }

// ObserveDelay records a packet's forwarding delay.
func (c *Worker) ObserveDelay(d time.Duration) { c.delays.observe(&delayBuckets, d) }

// ObserveRoundTrip records an RTT sample.
func (c *Worker) ObserveRoundTrip(d time.Duration) { c.roundTrips.observe(&roundTripBuckets, d) }

// Relay holds the counters of a worker's relay links, separate from those of its peers.
type Relay struct {
	PacketsIn, BytesIn   atomic.Uint64 // well-formed packets; payload bytes
	PacketsOut, BytesOut atomic.Uint64 // once per link
	Resent               atomic.Uint64
	Drops                [Causes]atomic.Uint64
}

// Drop counts a dropped packet.
func (c *Relay) Drop(cause Cause) { c.Drops[cause].Add(1) }

// Load returns the number of peers and relay links on the worker.
func (c *Worker) Load() int64 { return c.Peers.Load() + c.Relays.Load() }

// Video holds the video counters of a worker's peers. Worker's own packet and byte counters cover only audio; its Drops
// cover both.
type Video struct {
	PacketsIn, BytesIn   atomic.Uint64 // decrypted; payload bytes
	PacketsOut, BytesOut atomic.Uint64 // including retransmissions
	RtxIn, RtxOut        atomic.Uint64 // packets
	// RTCP messages, each covering any number of packets.
	NacksIn, NacksOut                       atomic.Uint64
	KeyframeRequestsIn, KeyframeRequestsOut atomic.Uint64
	Pauses                                  atomic.Uint64
}
