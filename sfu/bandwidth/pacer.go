package bandwidth

import "time"

const (
	paceFactor = 1.2
	paceSlack  = 10 * time.Millisecond // how late a caller may be and still catch up
	// maxBurst limits a burst, as time at the pacing rate. It covers an ordinary frame, but not a keyframe.
	maxBurst = 40 * time.Millisecond

	maxQueueDelay   = time.Second
	minQueueBytes   = 32 << 10 // bytes
	maxQueuePackets = 1024     // packets

	maxRTXDelay      = 200 * time.Millisecond
	minRTXQueueBytes = 8 << 10
	maxRTXPackets    = 128

	maxPadding     = 1200
	paddingPackets = 8 // packets in a padding-only probe
)

// Pacer paces one subscriber's video packets so that a keyframe does not fill the bottleneck queue that audio shares. T
// is the caller's per-packet data. It is not safe for concurrent use.
//
// The send loop:
//
//	for {
//	\tif packet, probe, ok := pacer.Pop(now); ok {
//	\t\tsend(packet, probe) // and call Estimator.Sent
//	\t} else if bytes, probe, ok := pacer.Padding(now); ok {
//	\t\tpad(bytes, probe) // likewise, then pacer.Padded(now, size)
//	\t} else {
//	\t\tbreak // resume after pacer.Wait(now) or the next Push
//	\t}
//	}
//
// A caller that is up to 10 ms late catches up with the next packets. Times are as in Estimator; sizes are UDP payload
// bytes.
type Pacer[T any] struct {
	rate       float64 // pacing rate outside probes, in bits per second
	burst      int     // bytes; see SetBurst
	nextSendAt time.Duration
	rtx, media fifo[T]

	probe   Probe
	probing bool
	bytes   int // sent in the current probe
	packets int // sent in the current probe
}

// NewPacer returns an empty Pacer. See SetRate for rate.
func NewPacer[T any](rate int) *Pacer[T] {
	p := &Pacer[T]{}
	p.SetRate(rate)
	return p
}

// SetRate sets the target rate in bits per second, normally Estimator.Rate. Packets are paced at 1.2 times that to
// absorb uneven frames; the average stays within the estimate.
func (p *Pacer[T]) SetRate(rate int) { p.rate = paceFactor * float64(max(rate, 1000)) }

// SetBurst sets how many bytes may be sent at once after a pause, normally Estimator.Burst. The limit is between 10 and
// 40 ms of the pacing rate regardless, and the average rate is unchanged.
func (p *Pacer[T]) SetBurst(bytes int) { p.burst = bytes }

// Push queues a packet. It returns false if 1,024 packets are queued, or if the queue would exceed both 32 KiB and 1 s.
// This fits a screen keyframe at moderate rates and a small keyframe at the lowest. On false, the caller must drop the
// slot's packets until the next keyframe.
func (p *Pacer[T]) Push(item T, bytes int) bool {
	if p.media.len >= maxQueuePackets || p.media.bytes+bytes > max(minQueueBytes, p.bytesIn(maxQueueDelay)) {
		return false
	}
	p.media.push(item, bytes)
	return true
}

// PushRTX queues a retransmission in a separate queue that is sent first. It returns false if that holds 128 packets,
// or would exceed both 8 KiB and 200 ms.
func (p *Pacer[T]) PushRTX(item T, bytes int) bool {
	if p.rtx.len >= maxRTXPackets || p.rtx.bytes+bytes > max(minRTXQueueBytes, p.bytesIn(maxRTXDelay)) {
		return false
	}
	p.rtx.push(item, bytes)
	return true
}

// bytesIn returns the bytes sent in d at the pacing rate.
func (p *Pacer[T]) bytesIn(d time.Duration) int { return int(p.rate / 8 * d.Seconds()) }

// Pop returns the next packet if one is due. probe is the ID of the active Probe, or 0.
func (p *Pacer[T]) Pop(now time.Duration) (item T, probe uint32, ok bool) {
	if p.Len() == 0 || now < p.nextSendAt {
		return item, 0, false
	}
	queue := &p.media
	if p.rtx.len > 0 {
		queue = &p.rtx
	}
	q := queue.pop()
	return q.item, p.onSent(now, q.bytes), true
}

// onSent accounts for a sent packet and returns the ID of its probe, or 0.
func (p *Pacer[T]) onSent(now time.Duration, bytes int) (probe uint32) {
	rate := p.rate
	slack := min(max(time.Duration(float64(p.burst)*8/rate*float64(time.Second)), paceSlack), maxBurst)
	if p.probing {
		rate, probe, slack = float64(p.probe.Rate), p.probe.ID, paceSlack
		p.bytes += bytes
		p.packets++
		p.probing = p.bytes < p.probe.Bytes || p.packets < p.probe.Packets
	}
	p.nextSendAt = max(p.nextSendAt, now-slack) + time.Duration(float64(bytes)*8/rate*float64(time.Second))
	return probe
}

// Len returns the number of queued packets.
func (p *Pacer[T]) Len() int { return p.rtx.len + p.media.len }

// Clear removes all queued packets, calling drop (if not nil) for each. An active probe continues.
func (p *Pacer[T]) Clear(drop func(T)) {
	for _, queue := range []*fifo[T]{&p.rtx, &p.media} {
		for queue.len > 0 {
			if q := queue.pop(); drop != nil {
				drop(q.item)
			}
		}
	}
}

// Start starts a probe, replacing any active one.
func (p *Pacer[T]) Start(probe Probe) {
	p.probe, p.probing, p.bytes, p.packets = probe, probe.Rate > 0, 0, 0
}

// Padding reports whether a probe needs a packet now while the queues are empty. The caller sends RTX or padding of
// about that size (at most 1,200 bytes) and calls Padded with the actual size. A smaller packet makes the probe take
// more packets; a larger one at a low rate builds a longer queue than intended.
func (p *Pacer[T]) Padding(now time.Duration) (bytes int, probe uint32, ok bool) {
	if !p.probing || p.Len() > 0 || now < p.nextSendAt {
		return 0, 0, false
	}
	return min(max(p.probe.Bytes/paddingPackets, 1), maxPadding), p.probe.ID, true
}

// Padded records the packet sent for Padding. A size of 0 means nothing could be sent, and ends the probe.
func (p *Pacer[T]) Padded(now time.Duration, bytes int) {
	if bytes <= 0 {
		p.probing = false
		return
	}
	p.onSent(now, bytes)
}

// Wait returns the time until Pop or Padding can succeed. It is negative if that first takes a Push, PushRTX or Start.
func (p *Pacer[T]) Wait(now time.Duration) time.Duration {
	if p.Len() == 0 && !p.probing {
		return -1
	}
	return max(p.nextSendAt-now, 0)
}
