package simpeers

import (
	"math/rand/v2"
	"time"
)

// Disturb starts random faults for a period, each of up to longest, and returns once the cluster has recovered. They
// overlap. Each seed omits some kinds, so that the others are also seen alone.
func (c *Cluster) Disturb(period, longest time.Duration) {
	r := c.Random("faults")
	kinds := []func(i int, d time.Duration){
		c.Pause, c.Crash, c.Isolate, c.CutFromStore,
		func(i int, d time.Duration) { c.Cut(i, (i+1+r.IntN(size-1))%size, d) },
		func(_ int, d time.Duration) { c.Degrade(d) },
		func(_ int, d time.Duration) { c.Freeze(d) },
		func(int, time.Duration) { c.Wipe() },
	}
	r.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	kinds = kinds[:1+r.IntN(len(kinds))]
	for end := time.Now().Add(period); time.Now().Before(end); c.Sleep(Between(r, 0, period/4)) {
		kinds[r.IntN(len(kinds))](r.IntN(size), mostlyShort(r, longest))
	}
	c.mu.Lock()
	healed := c.healed
	c.mu.Unlock()
	c.Sleep(max(0, time.Until(healed)) + Recovery)
	c.Logf("recovered")
}

func mostlyShort(r *rand.Rand, longest time.Duration) time.Duration {
	return Between(r, tick/2, Between(r, 2*tick, longest))
}

// fault calls change under the lock. extend makes a fault last at least d from now.
func (c *Cluster) fault(d time.Duration, change func(extend func(until *time.Time))) {
	c.mu.Lock()
	defer c.mu.Unlock()
	end := time.Now().Add(d)
	extend := func(until *time.Time) {
		if until.Before(end) {
			*until = end
		}
	}
	extend(&c.healed)
	change(extend)
}

// Pause holds a node's requests, its responses and its use of the store. Its timers keep running, so they have expired
// when it continues.
func (c *Cluster) Pause(index int, d time.Duration) {
	c.Logf("FAULT n%d pauses for %v", index, d)
	c.fault(d, func(extend func(*time.Time)) { extend(&c.nodes[index].paused) })
}

// Crash ends a node's process, and starts another after d.
func (c *Cluster) Crash(index int, d time.Duration) {
	n := c.Node(index)
	if n.Ctx.Err() != nil {
		return
	}
	c.Logf("FAULT n%d crashes for %v", index, d)
	c.fault(d, func(func(*time.Time)) { n.crash() })
	c.Go(func() {
		if c.Sleep(d) {
			c.boot(index)
		}
	})
}

// Cut drops what one node sends to another.
func (c *Cluster) Cut(from, to int, d time.Duration) {
	c.Logf("FAULT n%d cannot send to n%d for %v", from, to, d)
	c.fault(d, func(extend func(*time.Time)) { extend(&c.cut[from][to]) })
}

// Isolate drops all packets between a node and the others.
func (c *Cluster) Isolate(index int, d time.Duration) {
	c.Logf("FAULT n%d is isolated for %v", index, d)
	c.fault(d, func(extend func(*time.Time)) {
		for other := range size {
			if other != index {
				extend(&c.cut[index][other])
				extend(&c.cut[other][index])
			}
		}
	})
}

// Degrade loses and delays requests and responses between nodes at random.
func (c *Cluster) Degrade(d time.Duration) {
	c.Logf("FAULT the network is lossy for %v", d)
	c.fault(d, func(extend func(*time.Time)) { extend(&c.lossy) })
}

// CutFromStore drops a node's commands to the store.
func (c *Cluster) CutFromStore(index int, d time.Duration) {
	c.Logf("FAULT n%d cannot reach the store for %v", index, d)
	c.outage(d, &c.Node(index).cutFromStore)
}

// Freeze stops the store. It executes the commands that it has received when it continues.
func (c *Cluster) Freeze(d time.Duration) {
	c.Logf("FAULT the store freezes for %v", d)
	c.outage(d, &c.frozen)
}

func (c *Cluster) outage(d time.Duration, until *time.Time) {
	c.fault(d, func(extend func(*time.Time)) {
		extend(until)
		c.outages = append(c.outages, [2]time.Time{time.Now(), *until})
	})
}

// Wipe empties the store, including presence.
func (c *Cluster) Wipe() {
	c.Logf("FAULT the store is emptied")
	c.service.Wipe()
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.presence)
}
