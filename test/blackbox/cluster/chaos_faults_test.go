package cluster

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/wait"
)

// faultKind is a kind of injected fault.
type faultKind string

const (
	killed     faultKind = "kill a node"
	drained    faultKind = "drain a node"
	redisLost  faultKind = "kill Redis"
	stalled    faultKind = "stop a node for a while"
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
	number int // of people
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

// losesChat reports whether recent messages may be lost or renumbered. An acknowledged message may be on only two
// nodes, which may both be killed, and a stalled node may briefly act as owner after a failover.
func (p plan) losesChat() bool { return p.count(killed) > 1 || p.has(stalled) }

func (c *chaos) draw() plan {
	kinds := []faultKind{
		killed,
		killed,
		killed,
		drained,
		drained,
		drained,
		stalled,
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
		n := c.members[f.node]
		if owner, _ := c.agreedOwner(c.rooms[f.room].room); f.owned && owner != nil {
			n = owner
		}
		if !n.running() || b.struck[n] != "" || !c.survivesLossOf(b, n) {
			t.Logf("%s is spared", n.name)
			return
		}
		c.stopNode(t, b, n, f)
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
	require.NoError(t, n.Signal(syscall.SIGSTOP))
	b.stalls.Go(func() {
		sleep(d)
		assert.NoError(t, n.Signal(syscall.SIGCONT))
	})
	t.Cleanup(b.stalls.Wait)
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
	if len(g.people) >= slots {
		return
	}
	sound := slices.DeleteFunc(c.up(), func(n *node) bool { return b.struck[n] != "" })
	p := c.joinWithAudio(t, sound[c.rand.IntN(len(sound))], g.room, "late")
	g.people = append(g.people, p)
	b.seats[p] = p.seat()
}

// heal restarts Redis empty and waits until draining nodes have exited cleanly and all clients have reconnected.
func (c *chaos) heal(t *testing.T, b *stepState) {
	t.Helper()
	require.NoError(t, c.redis.start())
	b.stalls.Wait()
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
