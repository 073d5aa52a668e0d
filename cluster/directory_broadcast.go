package cluster

import (
	"math/rand/v2"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/internal/task"
)

const (
	// maxDirect limits the recipients of a broadcast. Gossip reaches the rest of a larger cluster.
	maxDirect = 32
	// maxPackets limits the UDP burst to one node. More claims go over TCP, which has flow control.
	maxPackets = 8
	// maxBatch limits one TCP message, in bytes.
	maxBatch = 1 << 20
)

// broadcast sends a claim that was made on this node directly to the other nodes. It also gossips
// the claim, which repairs lost packets ("direct mail" and "rumor mongering" of Demers et al.,
// "Epidemic Algorithms for Replicated Database Maintenance", 1987). Gossip alone takes some hundred
// milliseconds for one claim, and seconds for a thousand. d.mu is held.
func (d *Directory) broadcast(room string) {
	d.gossip(room)
	if _, ok := d.unsent[room]; ok || len(d.unsent) >= maxQueued {
		return
	}
	d.unsent[room] = struct{}{}
	task.Wake(d.unsentWake)
}

// broadcastAll sends queued claims until the Directory is closed. Claims queued during a send are batched into the
// next.
func (d *Directory) broadcastAll() {
	for {
		select {
		case <-d.unsentWake:
		case <-d.ctx.Done():
			return
		}
		batches := d.takeBatches()
		nodes := d.members.Alive()
		rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
		for _, n := range nodes[:min(len(nodes), maxDirect)] {
			if n.Name != d.self.Name {
				d.sendBatches(n, batches)
			}
		}
	}
}

// takeBatches encodes and clears the queued claims: as UDP packets if few, otherwise as TCP batches.
func (d *Directory) takeBatches() [][]byte {
	d.mu.Lock()
	defer d.mu.Unlock()
	batches := d.batchesOf(maxBroadcast)
	if len(batches) > maxPackets {
		batches = d.batchesOf(maxBatch)
	}
	clear(d.unsent)
	return batches
}

func (d *Directory) batchesOf(limit int) [][]byte {
	var (
		batches [][]byte
		f       ownership.Frame
		now     = time.Now()
	)
	for room := range d.unsent {
		c, ttl, ok := d.table.Entry(room, now)
		if !ok {
			continue
		}
		if f.Len() > 0 && f.Size()+ownership.MaxClaimSize > limit {
			batches = append(batches, f.Bytes())
			f = ownership.Frame{}
		}
		f.Add(c, ttl)
	}
	if f.Len() > 0 {
		batches = append(batches, f.Bytes())
	}
	return batches
}

// sendBatches sends claims to one node. TCP batches are sent in the background, one call at a time per node; meanwhile
// that node gets newer claims only by gossip.
func (d *Directory) sendBatches(n node.Member, batches [][]byte) {
	if len(batches) > 0 && len(batches) <= maxPackets && len(batches[0]) <= maxBroadcast {
		for _, p := range batches {
			if err := d.members.send(n, p); err != nil {
				d.log.Debug("failed to send claims over UDP", "node", n.Name, "err", err)
			}
		}
		return
	}
	d.mu.Lock()
	_, busy := d.sending[n.Name]
	d.sending[n.Name] = struct{}{}
	d.mu.Unlock()
	if busy {
		return
	}
	d.running.Go(func() {
		for _, p := range batches {
			if err := d.members.sendReliably(n, p); err != nil {
				d.log.Debug("failed to send claims over TCP", "node", n.Name, "err", err)
				break
			}
		}
		d.mu.Lock()
		delete(d.sending, n.Name)
		d.mu.Unlock()
	})
}
