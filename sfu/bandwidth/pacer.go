package bandwidth

import "time"

const (
	paceFactor = 1.2
	// minPaceRate lets a frame that has begun finish when audio leaves nothing.
	minPaceRate = 16_000
	paceSlack   = 10 * time.Millisecond // how late a caller may be and still catch up
	// maxBurst limits a burst, as time at the pacing rate. It covers an ordinary frame, but not a keyframe.
	maxBurst = 40 * time.Millisecond

	// maxQueuePackets bounds a lane. It holds the largest keyframe of a 4K screen.
	maxQueuePackets = 4096
	// sustainedAfter is the backlog from which the pacer sends at its rate and no faster, since the excess would
	// otherwise fill the bottleneck's queue.
	sustainedAfter = 300 * time.Millisecond

	maxRTXDelay      = 200 * time.Millisecond
	minRTXQueueBytes = 8 << 10
	maxRTXPackets    = 128

	maxPadding     = 1200
	paddingPackets = 8 // packets in a padding-only probe
)

// Lane is a queue of a Pacer. A lane is sent only while those before it are empty.
type Lane uint8

const (
	// Live is for video that is useless when late.
	Live Lane = iota
	// Bulk is for video whose frames are large and worth waiting for.
	Bulk
	lanes
)

// Pacer paces one subscriber's video packets so that a keyframe does not fill the bottleneck queue that audio shares. T
// is the caller's per-packet data. It is not safe for concurrent use.
//
// The send loop:
//
//	for {
//		if packet, probe, ok := pacer.Pop(now); ok {
//			send(packet, probe) // and call Downlink.SentVideo
//		} else if bytes, probe, ok := pacer.Padding(now); ok {
//			pad(bytes, probe) // likewise, then pacer.Padded(now, size)
//		} else {
//			break // resume after pacer.Wait(now) or the next Push
//		}
//	}
//
// A caller that is up to 10 ms late catches up with the next packets. Times are as in Estimator; sizes are UDP payload
// bytes.
type Pacer[T any] struct {
	rate       float64 // bits per second
	burst      int     // bytes; see SetBurst
	nextSendAt time.Duration
	rtx        fifo[T]
	media      [lanes]fifo[T]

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

// SetRate sets the target rate in bits per second, normally VideoBudget.Rate. A short backlog is paced at 1.2 times
// that to absorb uneven frames; the average stays within the estimate.
func (p *Pacer[T]) SetRate(rate int) { p.rate = float64(max(rate, minPaceRate)) }

// SetBurst sets how many bytes may be sent at once after a pause, normally VideoBudget.Burst. The limit is between 10 and
// 40 ms of the pacing rate regardless, and the average rate is unchanged.
func (p *Pacer[T]) SetBurst(bytes int) { p.burst = bytes }

// StopUntil sends nothing before that time, normally VideoBudget.StoppedUntil.
func (p *Pacer[T]) StopUntil(at time.Duration) { p.nextSendAt = max(p.nextSendAt, at) }

// Push queues a packet. It returns false if the lane holds 4,096. The caller keeps the Backlog short by leaving out
// whole frames.
func (p *Pacer[T]) Push(lane Lane, item T, bytes int) bool {
	if p.media[lane].len >= maxQueuePackets {
		return false
	}
	p.media[lane].push(item, bytes)
	return true
}

// Backlog returns how long the packets in a lane take to send.
func (p *Pacer[T]) Backlog(lane Lane) time.Duration {
	return time.Duration(float64(p.media[lane].bytes) * 8 / p.rate * float64(time.Second))
}

// Remove removes the packets of a lane for which remove returns true.
func (p *Pacer[T]) Remove(lane Lane, remove func(T) bool) {
	queue := &p.media[lane]
	for range queue.len {
		if q := queue.pop(); !remove(q.item) {
			queue.push(q.item, q.bytes)
		}
	}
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
func (p *Pacer[T]) bytesIn(d time.Duration) int { return int(paceFactor * p.rate / 8 * d.Seconds()) }

// Pop returns the next packet if one is due. probe is the ID of the active Probe, or 0.
func (p *Pacer[T]) Pop(now time.Duration) (item T, probe uint32, ok bool) {
	if p.Len() == 0 || now < p.nextSendAt {
		return item, 0, false
	}
	queue := &p.media[Bulk]
	switch {
	case p.rtx.len > 0:
		queue = &p.rtx
	case p.media[Live].len > 0:
		queue = &p.media[Live]
	}
	q := queue.pop()
	return q.item, p.onSent(now, q.bytes), true
}

// onSent accounts for a sent packet and returns the ID of its probe, or 0.
func (p *Pacer[T]) onSent(now time.Duration, bytes int) (probe uint32) {
	rate := p.rate
	if p.Backlog(Live)+p.Backlog(Bulk) < sustainedAfter {
		rate *= paceFactor
	}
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
func (p *Pacer[T]) Len() int { return p.rtx.len + p.media[Live].len + p.media[Bulk].len }

// Clear removes all queued packets, calling drop (if not nil) for each. An active probe continues.
func (p *Pacer[T]) Clear(drop func(T)) {
	for _, queue := range []*fifo[T]{&p.rtx, &p.media[Live], &p.media[Bulk]} {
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
	return min(max(p.probe.Bytes/max(paddingPackets, p.probe.Packets), 1), maxPadding), p.probe.ID, true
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
