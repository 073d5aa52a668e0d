package cluster

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var chaosSeed = flag.Uint64(
	"seed",
	0,
	"repeat the chaos of this seed alone; 0 is a fixed one, with -faults a new one for each run",
)

const (
	chaosNodes = 4
	// shortSeed is the seed for `make test-all`: a frozen and isolated owner node; a kill and a drain without Redis; a
	// drain, the death of the new owner node and another drain; a broken link.
	shortSeed = 9193
	// talkers is the number of a room's participants who chat and whisper. They never leave.
	talkers = 2
)

// chaos is a cluster with active rooms, subject to seeded random faults.
type chaos struct {
	*cluster
	rand  *rand.Rand
	rooms []*chaosRoom
}

// chaosRoom is a room with its current participants.
type chaosRoom struct {
	room   string
	people []*person
}

// TestChaos repeatedly injects one or more faults, and checks the guarantees of
// docs/reference/cluster.md and the protocol after each recovery. Without root it injects no partitions.
func TestChaos(t *testing.T) {
	t.Parallel()
	repeat(t, func(t *testing.T, _ *measurements) {
		seed := *chaosSeed
		if seed == 0 {
			seed = full(rand.Uint64(), shortSeed)
		}
		t.Logf("-seed=%d", seed)
		c := startChaos(t, seed)
		for number := range full(10, 4) {
			c.step(t, number+1)
		}
		c.leaveAll(t)
	})
}

func startChaos(t *testing.T, seed uint64) *chaos {
	t.Helper()
	config := clusterConfig{nodes: chaosNodes, redis: true}
	if isRoot() {
		config.network = createNetwork(t, chaosNodes)
	}
	c := &chaos{cluster: startCluster(t, config), rand: rand.New(rand.NewPCG(seed, seed))}
	t.Cleanup(func() { c.printLogsOnFailure(t) })
	for i := range full(3, 2) {
		nodes := slices.Concat(c.members[i:], c.members[:i])
		room, all := c.fillRoom(t, full(6, 4), nodes...)
		c.rooms = append(c.rooms, &chaosRoom{room: room, people: all})
	}
	return c
}

func (c *chaos) everyone() []*person {
	var everyone []*person
	for _, g := range c.rooms {
		everyone = append(everyone, g.people...)
	}
	return everyone
}

// step injects up to three faults, recovers and checks the invariants.
func (c *chaos) step(t *testing.T, number int) {
	t.Helper()
	plan := c.draw()
	t.Logf("step %d: %q", number, plan)
	b := c.observe(t, plan)
	if !plan.losesChat() {
		c.write()
	}
	if !plan.has(redisLost) {
		c.whisper()
	}
	sleep(300 * time.Millisecond)
	for _, fault := range plan {
		sleep(fault.after)
		c.inject(t, b, fault)
	}
	if plan.has(redisLost) && len(plan) == 1 {
		c.whisper() // no node is partitioned, so whispers need no inbox
		sleep(300 * time.Millisecond)
	}
	c.heal(t, b)
	c.complete(t, b)
	c.wantRecovered(t, b)
	c.lateAudio.Store(false)
	c.restore(t)
}

// complete starts the chat and whisper traffic that was deferred until recovery.
func (c *chaos) complete(t *testing.T, b *stepState) {
	t.Helper()
	if b.plan.losesChat() {
		for _, g := range c.rooms {
			c.owner(t, g.room)
			wantSameRoster(t, g.people)
		}
		c.write()
	}
	if b.plan.has(redisLost) && len(b.plan) > 1 {
		c.whisper()
	}
	sleep(300 * time.Millisecond)
}

// write has the talkers of each room chat until stopSending.
func (c *chaos) write() {
	for _, g := range c.rooms {
		for _, p := range g.people[:talkers] {
			p.startChatting(300 * time.Millisecond)
		}
	}
}

// whisper lets the talkers of each room whisper: to each other, and to those of the next one, who
// are not in their room.
func (c *chaos) whisper() {
	for i, g := range c.rooms {
		other := c.rooms[(i+1)%len(c.rooms)]
		g.people[0].whisperTo(g.people[1], 200*time.Millisecond)
		g.people[1].whisperTo(other.people[0], 200*time.Millisecond)
	}
}

// leaveAll makes all clients leave and checks that no node retains a room.
func (c *chaos) leaveAll(t *testing.T) {
	t.Helper()
	for _, p := range c.everyone() {
		p.leave()
	}
	for _, g := range c.rooms {
		c.wantGone(t, g.room)
	}
}
