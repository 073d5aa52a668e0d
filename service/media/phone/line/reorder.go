package line

import (
	"slices"
	"time"

	"golang.org/x/time/rate"
)

const (
	// The rate limit of incoming packets. The shortest in use, 10 ms, make 100 a second.
	packetsPerSecond, packetBurst = 200, 200
	// How long packets wait for a missing one: at first, and once the network has shown that it reorders more.
	minReorderWait, maxReorderWait = 30 * time.Millisecond, 120 * time.Millisecond
	maxWaiting                     = 32
)

// reorderer delivers packets in sequence, since transcoding and key detection depend on it. It delays them only while
// one is missing.
type reorderer struct {
	audio   func(Packet)
	key     func(byte)
	limit   *rate.Limiter
	presses pressDetector

	stream  int
	next    uint16    // the sequence number to deliver
	waiting []arrival // in sequence
	wait    time.Duration
	// The last gap that was given up: its first sequence number and its length.
	gapFrom, gapLength uint16
}

func newReorderer(audio func(Packet), key func(byte)) *reorderer {
	return &reorderer{
		audio: audio, key: key, limit: rate.NewLimiter(packetsPerSecond, packetBurst), wait: minReorderWait,
	}
}

// push takes a packet, and does not retain its payload.
func (r *reorderer) push(a arrival) {
	if a.stream != r.stream {
		r.release(a.at.Add(maxReorderWait))
		r.stream, r.next, r.gapLength = a.stream, a.Seq, 0
	}
	switch ahead := int16(a.Seq - r.next); {
	case ahead == 0:
		r.deliver(&a)
	case ahead > 0:
		i, repeated := slices.BinarySearchFunc(r.waiting, a.Seq,
			func(w arrival, seq uint16) int { return int(int16(w.Seq - seq)) })
		if !repeated {
			a.Payload = slices.Clone(a.Payload)
			r.waiting = slices.Insert(r.waiting, i, a)
		}
	default:
		if a.Seq-r.gapFrom < r.gapLength {
			r.wait = min(r.wait+minReorderWait, maxReorderWait)
		}
		// Some gateways give events the sequence numbers of audio.
		if a.format.codec == telephoneEvent && r.presses.isNewer(a.Timestamp) {
			r.press(&a)
		}
	}
	r.release(a.at)
}

// deadline returns when release is due, or zero.
func (r *reorderer) deadline() (due time.Time) {
	for i := range r.waiting {
		if own := r.waiting[i].at.Add(r.wait); i == 0 || own.Before(due) {
			due = own
		}
	}
	return due
}

// release delivers the packets that are next, or have waited long enough.
func (r *reorderer) release(now time.Time) {
	for len(r.waiting) > 0 && (r.waiting[0].Seq == r.next || len(r.waiting) > maxWaiting || !now.Before(r.deadline())) {
		r.deliver(&r.waiting[0])
		r.waiting = slices.Delete(r.waiting, 0, 1)
	}
}

func (r *reorderer) deliver(a *arrival) {
	lost := a.Seq - r.next
	if lost > 0 {
		r.gapFrom, r.gapLength = r.next, lost
	}
	r.next = a.Seq + 1
	switch {
	case a.format == format{}:
	case a.format.codec == telephoneEvent:
		r.press(a)
	case len(a.Payload) > 0 && r.limit.AllowN(a.at, 1):
		r.audio(Packet{
			Codec: a.format.codec, Stream: a.stream, Timestamp: a.Timestamp, Lost: int(lost), Payload: a.Payload,
		})
	}
}

func (r *reorderer) press(a *arrival) {
	if key := r.presses.observe(a); key != 0 {
		r.key(key)
	}
}
