package audio

import (
	"slices"
	"sync/atomic"
	"time"

	"hubbub/sfu/metrics"
	"hubbub/sfu/worker"
)

const (
	// maxDeliveries is the capacity of a worker's queue: 150 ms of work at ten subscribers and 15 µs each. Packets
	// beyond it are dropped, since they would be too late to play.
	maxDeliveries = 1024
	// maxBatch is the maximum number of packets per burst. The sending goroutine is often the socket reader, which must
	// get back to reading.
	maxBatch = 64
	// prefetchBatch is the number of subscribers prefetched together. Each needs about 2 KB of a 32 KB L1 cache.
	prefetchBatch = 8
)

// Queue is a media worker with its audio send queue.
type Queue struct {
	*worker.Worker
	deliveries  *deliveryQueue
	arrivals    []time.Duration // arrival times of the packets in the current burst
	headers     headers
	subscribed  atomic.Uint32 // counts subscribers, to spread them over the phases of a mix
	prefetchSum int           // keeps the compiler from eliminating the loads in prefetch
}

// delivery holds packets for a room's subscribers on one worker.
type delivery struct {
	packet    *Packet // plain packet, or nil
	merged    *Packet // list of merged packets, or nil
	mix       *Mix    // instead of the above, or nil
	plainOnly bool    // packet is only for subscribers of plain packets
	drained   bool    // the merger holds no packet after this delivery
	group     *subscriberGroup
}

func (d *delivery) retain() {
	if d.mix != nil {
		d.mix.references.Add(1)
	}
	for _, p := range [...]*Packet{d.packet, d.merged} {
		if p != nil {
			p.Retain()
		}
	}
}

func (d *delivery) release() {
	if d.mix != nil {
		d.mix.release()
	}
	for _, p := range [...]*Packet{d.packet, d.merged} {
		if p != nil {
			p.release()
		}
	}
}

// Open starts a worker with an audio queue. It sets c.AudioQueue.
func Open(c worker.Config) (*Queue, error) {
	l := &Queue{deliveries: newDeliveryQueue(maxDeliveries)}
	c.AudioQueue = l
	var err error
	l.Worker, err = worker.Open(c)
	return l, err
}

// deliver enqueues packets and consumes their references. It never blocks.
func (l *Queue) deliver(d delivery) {
	if !l.deliveries.put(d) {
		l.Counters.Drop(metrics.QueueFull)
		d.release()
		return
	}
	l.Notify()
}

// Ready implements worker.Queue.
func (l *Queue) Ready() bool { return l.deliveries.ready() }

// Send implements worker.Queue.
func (l *Queue) Send() {
	for len(l.arrivals) < maxBatch {
		d, ok := l.deliveries.take()
		if !ok {
			return
		}
		now := l.Now()
		to := d.group
		if d.mix != nil {
			l.sendMix(now, to, d.mix)
			d.release()
			return // a burst of its own, since it is long
		}
		to.countListeners(now)
		slots := to.separate()
		switch {
		case d.plainOnly:
			slots = to.plainSubscribers()
		case d.drained:
			to.plain, to.plainValid = to.plain[:0], true
		}
		for group := range slices.Chunk(slots, prefetchBatch) {
			l.prefetch(group)
			for _, s := range group {
				known := s.wantsPlain() && !d.drained
				s.deliver(now, &d)
				if d.drained {
					s.updateMode(now)
				}
				if !known && s.wantsPlain() {
					to.plain = append(to.plain, s)
				}
			}
		}
		if d.packet != nil {
			for _, r := range d.group.relays {
				r.WriteAudio(now, d.packet)
			}
			l.arrivals = append(l.arrivals, d.packet.Arrival)
		}
		d.release()
	}
}

// prefetch loads the forwarding state of the next subscribers into the CPU cache. In a large room it has been evicted,
// and forwarding would stall on each miss in turn. These loads are independent across subscribers, so the CPU overlaps
// them.
func (l *Queue) prefetch(group []*Slots) {
	sum := 0
	for _, s := range group {
		sum += s.prefetch()
	}
	for _, s := range group {
		sum += s.client.Transport.Prefetch()
	}
	l.prefetchSum = sum
}

// Flushed implements worker.Queue.
func (l *Queue) Flushed() {
	now := l.Now()
	for _, arrival := range l.arrivals {
		l.Counters.ObserveDelay(now - arrival)
	}
	l.arrivals = l.arrivals[:0]
}

// deliveryQueue is a lock-free bounded MPSC queue, based on D. Vyukov's bounded MPMC queue (1024cores.net, 2010).
// Producers never block, so one worker cannot stall another.
type deliveryQueue struct {
	cells []deliveryCell
	_     [64]byte      // avoids false sharing
	tail  atomic.Uint64 // next write position
	_     [64]byte
	head  atomic.Uint64 // next read position
}

type deliveryCell struct {
	// seq equals the position for which the cell is free, or that plus one when it is full.
	seq atomic.Uint64
	delivery
}

func newDeliveryQueue(length int) *deliveryQueue {
	q := &deliveryQueue{cells: make([]deliveryCell, length)}
	for i := range q.cells {
		q.cells[i].seq.Store(uint64(i))
	}
	return q
}

func (q *deliveryQueue) cell(pos uint64) *deliveryCell { return &q.cells[pos%uint64(len(q.cells))] }

// put adds an item, or reports false when the queue is full. Safe for concurrent use.
func (q *deliveryQueue) put(d delivery) bool {
	for {
		pos := q.tail.Load()
		c := q.cell(pos)
		switch seq := c.seq.Load(); {
		case seq < pos:
			return false
		case seq == pos && q.tail.CompareAndSwap(pos, pos+1):
			c.delivery = d
			c.seq.Store(pos + 1)
			return true
		}
		// Another producer claimed the position.
	}
}

// take removes the oldest item. Single consumer only.
func (q *deliveryQueue) take() (d delivery, ok bool) {
	pos := q.head.Load()
	c := q.cell(pos)
	if c.seq.Load() != pos+1 {
		return d, false
	}
	d, c.delivery = c.delivery, delivery{}
	c.seq.Store(pos + uint64(len(q.cells)))
	q.head.Store(pos + 1)
	return d, true
}

// ready tells whether the queue has an item. Safe for concurrent use.
func (q *deliveryQueue) ready() bool {
	pos := q.head.Load()
	return q.cell(pos).seq.Load() == pos+1
}
