package cluster

import (
	"slices"
	"time"

	"github.com/hashicorp/memberlist"

	"hubbub/cluster/ownership"
)

const (
	// maxReceived limits the messages queued for merging. Further ones are dropped, and repaired by memberlist's next
	// push/pull.
	maxReceived = 1024
	// maxQueued limits the claims queued for gossip. The most often sent are dropped first.
	maxQueued = 20_000
	// maxRegossiped is the most new claims that are gossiped on from one message.
	maxRegossiped = 5_000
	// maxState limits the local push/pull state, in bytes. memberlist allows 20 MiB including its own state.
	maxState = 18 << 20
	// mergeChunk is how many claims are merged under one lock.
	mergeChunk = 500
)

// queuedClaim is a claim that waits to be gossiped. A newer one for the same room replaces it.
type queuedClaim struct {
	room    string
	message []byte
}

var _ memberlist.NamedBroadcast = (*queuedClaim)(nil)

// Name implements memberlist.NamedBroadcast.
func (b *queuedClaim) Name() string { return b.room }

// Message implements memberlist.Broadcast.
func (b *queuedClaim) Message() []byte { return b.message }

// Finished implements memberlist.Broadcast.
func (b *queuedClaim) Finished() {}

// Invalidates implements memberlist.Broadcast.
func (b *queuedClaim) Invalidates(other memberlist.Broadcast) bool {
	o, ok := other.(*queuedClaim)
	return ok && o.room == b.room
}

// gossip queues the newest claim for a room, to be sent to the other nodes. d.mu is held.
func (d *Directory) gossip(room string) {
	c, ttl, ok := d.table.Entry(room, time.Now())
	if !ok {
		return
	}
	var f ownership.Frame
	f.Add(c, ttl)
	d.queue.QueueBroadcast(&queuedClaim{room, f.Bytes()})
	if d.queue.NumQueued() > maxQueued {
		d.queue.Prune(maxQueued * 9 / 10)
	}
}

// nextMessage returns the next message of at most limit bytes, or nil if the queue is empty. The message deduplicates
// owner names, so it fits more claims than the queue assumes.
func (d *Directory) nextMessage(limit int) []byte {
	var (
		f      ownership.Frame
		seen   = make(map[string]struct{})
		queued = d.queue.NumQueued()
	)
	for again := false; len(seen) < queued && !again; {
		messages := d.queue.GetBroadcasts(0, limit-f.Size())
		if len(messages) == 0 {
			break
		}
		for _, message := range messages {
			// Never fails for messages of our own.
			_ = ownership.ReadFrame(message, func(c Claim, ttl time.Duration) {
				if _, again = seen[c.Room]; !again {
					seen[c.Room] = struct{}{}
					f.Add(c, ttl)
				}
			})
		}
	}
	if f.Len() == 0 {
		return nil
	}
	return f.Bytes()
}

// receive queues a message from another node for merging. It does not block.
func (d *Directory) receive(frame []byte) {
	if len(frame) > 2*maxBatch {
		d.counts.overflow.Add(1)
		return
	}
	select {
	case d.received <- frame:
	default:
		d.counts.overflow.Add(1)
	}
}

// state encodes all claims. The claims of this node come first, in case not all fit.
func (d *Directory) state() []byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	var (
		now = time.Now()
		f   ownership.Frame
	)
	for room := range d.owned {
		if c, ok := d.table.Get(room); ok {
			f.Add(c, 0)
		}
	}
	for c, ttl := range d.table.All(now) {
		if f.Size() > maxState {
			d.log.Warn("too many claims for one push/pull, truncating", "sent", f.Len(), "known", d.table.Len())
			break
		}
		if _, held := d.owned[c.Room]; !held {
			f.Add(c, ttl)
		}
	}
	return f.Bytes()
}

// merge merges a message or a push/pull state, and gossips new claims on unless there are very many. That happens after
// a partition or on a new node, and the others then get them by push/pull too.
func (d *Directory) merge(frame []byte) {
	type item struct {
		claim Claim
		ttl   time.Duration
	}
	var items []item
	if err := ownership.ReadFrame(
		frame, func(c Claim, ttl time.Duration) { items = append(items, item{c, ttl}) },
	); err != nil {
		d.counts.malformed.Add(1)
		d.log.Debug("ignoring malformed gossip", "err", err)
	}
	var changed []string
	for chunk := range slices.Chunk(items, mergeChunk) {
		d.mu.Lock()
		for _, i := range chunk {
			if d.mergeClaim(i.claim, i.ttl) && len(changed) <= maxRegossiped {
				changed = append(changed, i.claim.Room)
			}
		}
		d.mu.Unlock()
	}
	if len(changed) > maxRegossiped {
		return
	}
	for chunk := range slices.Chunk(changed, mergeChunk) {
		d.mu.Lock()
		for _, room := range chunk {
			d.gossip(room)
		}
		d.mu.Unlock()
	}
}

// mergeReceived merges queued messages and drops expired claims, until the Directory is closed.
func (d *Directory) mergeReceived() {
	sweep := time.NewTicker(d.limits.sweep)
	defer sweep.Stop()
	for {
		select {
		case frame := <-d.received:
			d.merge(frame)
		case <-sweep.C:
			d.mu.Lock()
			d.table.Sweep(time.Now(), d.members.current.Load().alive)
			d.mu.Unlock()
		case <-d.ctx.Done():
			return
		}
	}
}
