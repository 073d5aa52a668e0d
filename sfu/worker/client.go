package worker

import (
	"sync/atomic"
	"time"

	"github.com/pion/rtcp"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/transport"
	"hubbub/sfu/wire"
)

// initialRTT is assumed until the RTT has been measured.
const initialRTT = 100 * time.Millisecond

// Client is the connection state shared by a client's audio and video.
type Client struct {
	Worker      *Worker
	Transport   transport.Transport
	RTCPSSRC    uint32                  // sender SSRC of the server's RTCP
	SendReports func(now time.Duration) // called once a second with the worker locked
	Ended       <-chan struct{}         // closed when the connection has ended
	// OnPanic is called from a deferred function on the client's first panic.
	OnPanic      func(v any)
	Connected    atomic.Bool
	failed       atomic.Bool
	Downlink     bandwidth.Downlink
	rtt          atomic.Int64 // smoothed, in nanoseconds; 0: not measured yet
	AudioTransit wire.Transit
}

func (c *Client) report(now time.Duration) {
	defer c.RecoverPanic()
	if c.Connected.Load() {
		c.SendReports(now)
	}
}

// RoundTrip returns the RTT from receiver reports, or a default.
func (c *Client) RoundTrip() time.Duration {
	if rtt, measured := c.MeasuredRoundTrip(); measured {
		return rtt
	}
	return initialRTT
}

// MeasuredRoundTrip returns the RTT, or false before the first report.
func (c *Client) MeasuredRoundTrip() (rtt time.Duration, measured bool) {
	rtt = time.Duration(c.rtt.Load())
	return rtt, rtt > 0
}

// HandleReceptionReports measures the RTT from LSR and DLSR (RFC 3550, section 6.4.1). It returns the sample, or 0.
func (c *Client) HandleReceptionReports(now time.Duration, blocks []rtcp.ReceptionReport) (last time.Duration) {
	const longest = 5 * time.Second
	sent := uint32(wire.NTPTime(c.Worker.WallClock(now)) >> 16)
	for _, b := range blocks {
		if b.LastSenderReport == 0 {
			continue
		}
		rtt := time.Duration(sent-b.LastSenderReport-b.Delay) * time.Second / 65536
		if rtt < 0 || rtt > longest {
			continue
		}
		last = max(rtt, 1)
		if old := time.Duration(c.rtt.Load()); old > 0 {
			rtt = (7*old + rtt) / 8
		}
		c.rtt.Store(int64(max(rtt, time.Millisecond)))
	}
	if last > 0 { // one sample per RTCP packet
		c.Worker.Counters.ObserveRoundTrip(last)
	}
	return last
}

// A panic while handling a client's packet closes that connection, not the process. Every goroutine that handles
// packets defers one of the functions below before taking any lock, so its locks are released by the time it recovers.

// RecoverPanic must be deferred. It closes the client's connection after a panic.
func (c *Client) RecoverPanic() {
	if v := recover(); v != nil {
		c.Fail(v)
	}
}

// Fail closes the connection after a panic. It must be called from a deferred function so that the logged stack is the
// panic's.
func (c *Client) Fail(v any) {
	c.Worker.Counters.Panics.Add(1)
	if !c.failed.Swap(true) {
		c.OnPanic(v)
	}
}

// RecoverDelivery must be deferred while delivering a packet to a subscriber. A panic usually stems from the
// subscriber's state, so it closes that connection. A second panic on the same packet closes the publisher's instead,
// so that one packet cannot disconnect a whole room. sender is nil for relayed packets and when there is no packet.
func RecoverDelivery(receiver interface{ Fail(v any) }, sender *Client, fault *atomic.Bool) {
	v := recover()
	switch {
	case v == nil:
	case sender != nil && fault.Swap(true):
		sender.Fail(v)
	default:
		receiver.Fail(v)
	}
}
