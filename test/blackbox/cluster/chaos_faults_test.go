package cluster

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// faultKind is a kind of injected fault.
type faultKind string

const (
	killed     faultKind = "kill a node"
	drained    faultKind = "drain a node"
	redisLost  faultKind = "kill Redis"
	stalled    faultKind = "stop a node for a while"
	isolated   faultKind = "isolate a node for a while"
	linkCut    faultKind = "cut one link of a node for a while"
	peopleCut  faultKind = "cut all off"
	returnsCut faultKind = "cut off who is coming back"
	peopleTurn faultKind = "some leave and some join"
)

// fault is one fault of a step. Its target is drawn in advance but resolved against the cluster's state at injection
// time.
type fault struct {
	kind  faultKind
	after time.Duration // since the previous fault
	// owned targets the room's current owner node instead of the numbered node.
	owned  bool
	room   int
	node   int
	number int // of people; for a link, the distance to the other node
	lasts  time.Duration
	// soon restarts the killed node immediately, before the cluster settles.
	soon bool
}

func (f fault) String() string {
	where := fmt.Sprint("n", f.node+1)
	if f.owned {
		where = fmt.Sprint("the owner of room ", f.room+1)
	}
	return fmt.Sprintf("after %s %s (%s, %d in each room, for %s, back soon: %t)", f.after, f.kind, where, f.number,
		f.lasts, f.soon)
}

// plan lists a step's faults in order.
type plan []fault

func (p plan) count(kind faultKind) (n int) {
	for _, f := range p {
		if f.kind == kind {
			n++
		}
	}
	return n
}

func (p plan) has(kind faultKind) bool { return p.count(kind) > 0 }

// losesChat reports whether acknowledged messages may be lost: the only two nodes that have one may both be killed.
func (p plan) losesChat() bool { return p.count(killed) > 1 }

func (c *chaos) draw() plan {
	kinds := []faultKind{
		killed,
		killed,
		killed,
		drained,
		drained,
		drained,
		stalled,
		stalled,
		isolated,
		isolated,
		linkCut,
		redisLost,
		peopleCut,
		returnsCut,
		peopleTurn,
	}
	var p plan
	for range 1 + c.rand.IntN(3) {
		f := fault{
			kind:   kinds[c.rand.IntN(len(kinds))],
			owned:  c.rand.IntN(2) == 0,
			room:   c.rand.IntN(len(c.rooms)),
			node:   c.rand.IntN(chaosNodes),
			number: 1 + c.rand.IntN(2),
			soon:   c.rand.IntN(2) == 0,
			lasts:  time.Duration(2+c.rand.IntN(40)) * 100 * time.Millisecond,
		}
		if f.kind == isolated || f.kind == linkCut {
			f.lasts *= 2 // so that the nodes often declare each other dead
		}
		if len(p) > 0 {
			// From the midst of the first one to its aftermath; and often the very node that has
			// just got the room.
			f.after = time.Duration(c.rand.IntN(10)) * time.Duration(c.rand.IntN(20)) * 10 * time.Millisecond
			f.room = p[0].room
			f.owned = f.owned || c.rand.IntN(2) == 0
		}
		if f.kind == redisLost && p.has(redisLost) {
			continue
		}
		p = append(p, f)
	}
	return p
}

// inject injects a fault if every room keeps an unaffected participant, since a room on no live node may be lost.
func (c *chaos) inject(t *testing.T, b *stepState, f fault) {
	t.Helper()
	switch f.kind {
	case killed, drained, stalled:
		n := c.target(b, f)
		if !n.running() || b.struck[n] != "" || !c.survivesLossOf(b, n) {
			t.Logf("%s is spared", n.name)
			return
		}
		c.stopNode(t, b, n, f)
	case isolated, linkCut:
		c.partition(t, b, c.target(b, f), f)
	case redisLost:
		c.redis.kill()
	case peopleCut:
		for _, g := range c.rooms {
			for range f.number {
				if p := c.pick(b, g, 0); p != nil {
					b.touched[p] = true
					p.seat().Abort()
				}
			}
		}
	case returnsCut:
		for _, p := range c.everyone() {
			if b.touched[p] {
				p.interruptResume()
			}
		}
	case peopleTurn:
		for _, g := range c.rooms {
			for range f.number {
				c.replaceParticipant(t, b, g)
			}
		}
	}
}

// target returns the node that a fault is meant for. Divided nodes are slow to name an owner and may disagree, so the
// previous one is taken.
func (c *chaos) target(b *stepState, f fault) *node {
	if !f.owned {
		return c.members[f.node]
	}
	room := c.rooms[f.room].room
	if b.divided {
		return b.owners[room]
	}
	if owner, err := c.agreedOwner(room); err == nil {
		b.owners[room] = owner
		return owner
	}
	return c.members[f.node]
}

// stopNode kills or drains a node.
func (c *chaos) stopNode(t *testing.T, b *stepState, n *node, f fault) {
	t.Helper()
	b.struck[n] = f.kind
	t.Logf("injecting a fault into %s", n.name)
	if f.kind == stalled {
		c.stall(t, b, n, f.lasts)
		return
	}
	for _, p := range on(n, c.everyone()) {
		b.touched[p] = true
	}
	if f.kind == drained {
		require.NoError(t, n.terminate())
		return
	}
	require.NoError(t, n.Kill())
	if f.soon {
		c.startAgain(t, n)
	}
}

// stall freezes a node, as in a VM migration or under memory pressure. Its clients stay connected.
func (c *chaos) stall(t *testing.T, b *stepState, n *node, d time.Duration) {
	t.Helper()
	for _, p := range on(n, c.everyone()) {
		b.shaken[p] = true
	}
	c.lateAudio.Store(true)
	require.NoError(t, n.Signal(syscall.SIGSTOP))
	b.divideFor(t, d, func() error { return n.Signal(syscall.SIGCONT) })
}

// partition isolates a node, or cuts one of its links. Its clients and Redis still reach it.
func (c *chaos) partition(t *testing.T, b *stepState, n *node, f fault) {
	t.Helper()
	i := slices.Index(c.members, n)
	j := (i + f.number) % len(c.members)
	switch {
	case c.network == nil || b.partitioned[n]:
		t.Logf("%s is spared", n.name)
	case f.kind == isolated:
		t.Logf("isolating %s", n.name)
		b.partitioned[n] = true
		for _, p := range on(n, c.everyone()) {
			b.shaken[p] = true
		}
		b.divideFor(t, f.lasts, c.network.isolate(t, i))
	default:
		t.Logf("cutting the link between %s and %s", n.name, c.members[j].name)
		b.partitioned[n], b.partitioned[c.members[j]] = true, true
		b.divideFor(t, f.lasts, c.network.cutLink(t, i, j))
	}
}

// divideFor notes a freeze or a partition, and ends it after d.
func (b *stepState) divideFor(t *testing.T, d time.Duration, end func() error) {
	t.Helper()
	b.divided = true
	b.outages.Go(func() {
		sleep(d)
		assert.NoError(t, end())
	})
	t.Cleanup(b.outages.Wait)
}

// anchors are a room's participants that no fault has affected.
func (b *stepState) anchors(g *chaosRoom) []*person {
	return slices.DeleteFunc(slices.Clone(g.people), func(p *person) bool { return b.touched[p] || b.shaken[p] })
}

// survivesLossOf reports whether every room has an anchor on another node.
func (c *chaos) survivesLossOf(b *stepState, n *node) bool {
	return !slices.ContainsFunc(c.rooms, func(g *chaosRoom) bool { return len(notOn(n, b.anchors(g))) == 0 })
}

// pick draws an unaffected participant of a room, skipping the first few. It returns nil if that
// would take the last anchor.
func (c *chaos) pick(b *stepState, g *chaosRoom, first int) *person {
	anchors := b.anchors(g)
	if len(anchors) < 2 {
		return nil
	}
	p := anchors[c.rand.IntN(len(anchors))]
	if slices.Index(g.people, p) < first {
		return nil
	}
	return p
}

// replaceParticipant has one participant leave a room, and a new one join it on an unaffected node.
func (c *chaos) replaceParticipant(t *testing.T, b *stepState, g *chaosRoom) {
	t.Helper()
	if p := c.pick(b, g, talkers); p != nil {
		g.people = slices.DeleteFunc(g.people, func(o *person) bool { return o == p })
		p.leave()
	}
	sound := slices.DeleteFunc(c.up(), func(n *node) bool { return b.struck[n] != "" || b.partitioned[n] })
	if len(g.people) >= slots || len(sound) == 0 {
		return
	}
	p := c.joinWithAudio(t, sound[c.rand.IntN(len(sound))], g.room, "late")
	g.people = append(g.people, p)
	b.seats[p] = p.seat()
}

// heal restarts Redis empty and waits until draining nodes have exited cleanly and all clients have reconnected.
func (c *chaos) heal(t *testing.T, b *stepState) {
	t.Helper()
	require.NoError(t, c.redis.start())
	b.outages.Wait()
	for n, kind := range b.struck {
		if kind == drained {
			require.NoError(t, n.Wait(wait.Timeout), "%s drains", n.name)
		}
	}
	require.NoError(t, c.awaitConvergence())
	for _, p := range c.everyone() {
		back := func() bool {
			s := p.seat()
			return s.isOpen() && s.node.running() && b.touched[p] == (s != b.seats[p])
		}
		require.True(t, poll(wait.Timeout, back), "%s has not reconnected: affected %t, moves %+v, problems %q", p.user,
			b.touched[p], p.moved(), p.recordedErrors())
	}
}

// restore restarts stopped nodes and rebalances clients across them.
func (c *chaos) restore(t *testing.T) {
	t.Helper()
	for _, n := range c.members {
		if !n.running() {
			c.startAgain(t, n)
		}
	}
	require.NoError(t, c.awaitConvergence())
	for _, g := range c.rooms {
		for _, n := range c.members {
			if len(on(n, g.people)) > 0 {
				continue
			}
			crowded := slices.IndexFunc(g.people[talkers:],
				func(p *person) bool { return len(on(p.node(), g.people)) > 1 })
			if crowded >= 0 {
				g.people[talkers+crowded].leave()
				g.people[talkers+crowded] = c.joinWithAudio(t, n, g.room, "new")
			}
		}
	}
}
