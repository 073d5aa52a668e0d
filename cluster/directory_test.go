package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/test/helpers/wait"
)

// concurrently calls f on all nodes at the same time. All must get the same claim, and only its owner may hold the
// room.
func concurrently(t *testing.T, nodes []*testNode, room string, f func(*testNode) (Claim, error)) Claim {
	t.Helper()
	claims := make([]Claim, len(nodes))
	start := make(chan struct{})
	var calls sync.WaitGroup
	for i, n := range nodes {
		calls.Go(func() {
			<-start
			c, err := f(n)
			assert.NoError(t, err, n.name())
			claims[i] = c
		})
	}
	close(start)
	calls.Wait()
	require.Len(t, slices.Compact(claims), 1)
	assert.Equal(t, claims[0].Owner.Name, holder(t, nodes, room).name())
	return claims[0]
}

func (t *testNode) locate(tb testing.TB, room string) Claim {
	tb.Helper()
	c, err := t.dir.Locate(tb.Context(), room)
	require.NoError(tb, err)
	return c
}

func (d *Directory) holds(room string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, held := d.owned[room]
	return held
}

// holder returns the only node that holds a room.
func holder(tb testing.TB, nodes []*testNode, room string) *testNode {
	tb.Helper()
	holders := slices.DeleteFunc(slices.Clone(nodes), func(n *testNode) bool { return !n.dir.holds(room) })
	require.Len(tb, holders, 1, "holders of %s", room)
	return holders[0]
}

func locateConcurrently(t *testing.T, nodes []*testNode, room string) Claim {
	t.Helper()
	return concurrently(t, nodes, room, func(n *testNode) (Claim, error) { return n.dir.Locate(t.Context(), room) })
}

// All nodes open the same new room concurrently.
func TestConcurrentLocateYieldsOneOwner(t *testing.T) { inBubble(t, oneOwner) }

func oneOwner(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 5)
	for i := range 200 {
		locateConcurrently(t, nodes, fmt.Sprint("room-", i))
	}
}

func TestTakeOver(t *testing.T) { inBubble(t, takeOver) }

func takeOver(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 5)
	lost := nodes[4].locate(t, "kitchen")
	wait.Until(t, "all nodes know the owner",
		func() bool { got, ok := agreed(nodes, "kitchen"); return ok && got == lost })
	for _, n := range nodes[:4] {
		n.locate(t, "kitchen")
		_, err := n.dir.TakeOver(t.Context(), "kitchen", lost)
		require.ErrorIs(t, err, ErrOwnerAlive, "takeover of a room whose owner responds")
	}
	nodes[4].kill()
	rest := nodes[:4]
	// The dead node is still a member, so the probe must detect the failure.
	next := concurrently(t, rest, "kitchen",
		func(n *testNode) (Claim, error) { return n.dir.TakeOver(t.Context(), "kitchen", lost) })
	assert.Equal(t, lost.Epoch+1, next.Epoch)
	// A late requester gets the same claim.
	c, err := rest[0].dir.TakeOver(t.Context(), "kitchen", lost)
	assert.True(t, err == nil && c == next, "%+v, %v instead of %+v", c, err, next)
}

func TestConcurrentTakeoversShareOneProbe(t *testing.T) { inBubble(t, takeoversShareOneProbe) }

func takeoversShareOneProbe(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 2)
	const rooms = 20
	for i := range rooms {
		nodes[1].locate(t, fmt.Sprintf("room-%d", i))
	}
	var probes atomic.Int32
	release := make(chan struct{})
	nodes[0].dir.cfg.Probe = func(context.Context, node.Process) bool {
		probes.Add(1)
		<-release
		return false
	}
	var asked sync.WaitGroup
	for i := range rooms {
		lost, _ := nodes[1].dir.Known(fmt.Sprintf("room-%d", i))
		asked.Go(func() {
			c, err := nodes[0].dir.TakeOver(t.Context(), lost.Room, lost)
			assert.True(t, err == nil && c.Owner.Name == "node0", "%+v, %v", c, err)
		})
	}
	synctest.Wait() // until all have sent their requests
	close(release)
	asked.Wait()
	assert.EqualValues(t, 1, probes.Load())
}

func TestClaimsOfDeadNodesAreInvalid(t *testing.T) { inBubble(t, claimsOfDeadNodes) }

func claimsOfDeadNodes(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 3)
	dead, rebooted := nodes[1].locate(t, "a"), nodes[2].locate(t, "b")
	for _, room := range []string{"a", "b"} {
		nodes[0].locate(t, room)
	}
	nodes[1].kill()
	again := cluster.restart(t, nodes[2], nodes[0], nil)
	wait.Until(t, "claims of dead and rebooted nodes are void", func() bool {
		_, a := nodes[0].dir.Known("a")
		_, b := nodes[0].dir.Known("b")
		return !a && !b
	})
	wait.Until(t, "the node was notified",
		func() bool { return len(nodes[0].changesOf("a")) > 0 && len(nodes[0].changesOf("b")) > 0 })
	live := []*testNode{nodes[0], again}
	wait.Until(t, "the remaining nodes know each other", func() bool { return allKnow(live, 2) })
	for _, lost := range []Claim{dead, rebooted} {
		assert.Greater(t, locateConcurrently(t, live, lost.Room).Epoch, lost.Epoch)
	}
}

// changesOf returns the OnChange calls for a room. A change to no owner counts for every room.
func (t *testNode) changesOf(room string) []notified {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(t.changes), func(c notified) bool { return c.known && c.claim.Room != room })
}

// Both sides of a partition keep running rooms.
func TestPartitionHeals(t *testing.T) {
	t.Run("soon", func(t *testing.T) { inBubble(t, splitAndHeal) })
	// Once memberlist stops gossiping to dead nodes, only discovery can heal the partition.
	t.Run("after a long time", func(t *testing.T) {
		inBubble(t, func(t *testing.T, cluster *testNet) {
			cluster.forget = time.Millisecond
			splitAndHeal(t, cluster)
		})
	})
}

func splitAndHeal(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 4)
	const rooms = 20
	room := func(i int) string { return fmt.Sprintf("room-%d", i) }
	for i := range rooms / 2 { // the other half is opened during the split
		c := nodes[i%4].locate(t, room(i))
		wait.Until(t, "all nodes know a claim",
			func() bool { got, ok := agreed(nodes, room(i)); return ok && got == c })
	}
	cluster.memory.Split(map[string]int{"node2": 1, "node3": 1})
	wait.Until(t, "both sides are partitioned", func() bool { return allKnow(nodes, 2) })
	for i := range rooms {
		locateConcurrently(t, nodes[:2], room(i))
		locateConcurrently(t, nodes[2:], room(i))
	}
	cluster.memory.Split(nil)
	began := time.Now()
	wait.Until(t, "the partition heals", func() bool { return allKnow(nodes, 4) })
	met := time.Since(began)
	for i := range rooms {
		wait.Until(t, room(i)+" has one owner", func() bool { _, ok := agreed(nodes, room(i)); return ok })
	}
	t.Logf("healed after %v, one owner per room after %v", met, time.Since(began))
	for i := range rooms {
		c, _ := agreed(nodes, room(i))
		assert.Equal(t, c.Owner.Name, holder(t, nodes, room(i)).name())
		// The previous owner and its followers are notified of the new owner.
		for _, n := range nodes {
			wait.Until(t, n.name()+" is notified of "+room(i), func() bool {
				n.dir.mu.Lock()
				defer n.dir.mu.Unlock()
				return n.dir.watched[room(i)] == notified{c, true}
			})
		}
	}
}

func TestDrainingNodesGetNoRooms(t *testing.T) { inBubble(t, drainingNodesGetNoRooms) }

func drainingNodesGetNoRooms(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 3)
	existing := nodes[1].locate(t, "existing")
	nodes[0].members.SetDraining(true)
	for _, n := range nodes {
		n.knowsDraining(t, "node0")
	}
	assert.Equal(t, existing, nodes[0].locate(t, "existing"), "a draining node locates")
	for i := range 20 {
		c := nodes[0].locate(t, fmt.Sprintf("room-%d", i))
		require.NotEqual(t, "node0", c.Owner.Name, "a draining node was given %+v", c)
		owner := holder(t, nodes, c.Room)
		assert.Equal(t, c.Owner.Name, owner.name())
		wait.Until(t, "the node that took the room is notified",
			func() bool { return slices.Contains(owner.changesOf(c.Room), notified{c, true}) })
	}
	for _, n := range nodes[1:] {
		n.members.SetDraining(true)
		nodes[0].knowsDraining(t, n.name())
	}
	nodes[0].locate(t, "last")
	holder(t, nodes, "last")
}

func TestHandOver(t *testing.T) { inBubble(t, handOver) }

func handOver(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 3)
	c := nodes[0].locate(t, "kitchen")
	require.Equal(t, "node0", c.Owner.Name, "the first requester did not get the room: %+v", c)
	to := nodes[1].members.Self().Process
	given, err := nodes[0].dir.HandOver(t.Context(), "kitchen", to)
	require.NoError(t, err)
	require.True(t, given.Owner == to && given.Epoch == c.Epoch+1, "%+v", given)
	wait.Until(t, "the new owner is notified",
		func() bool { return slices.Contains(nodes[1].changesOf("kitchen"), notified{given, true}) })
	assert.True(t, nodes[1].dir.holds("kitchen") && !nodes[0].dir.holds("kitchen"),
		"the new owner is not the room's only holder")
	wait.Until(t, "all nodes know the new owner",
		func() bool { got, ok := agreed(nodes, "kitchen"); return ok && got == given })
	_, err = nodes[0].dir.HandOver(t.Context(), "kitchen", to)
	require.ErrorIs(t, err, ErrNotOwner, "handover of another node's room")
	nodes[2].kill()
	_, err = nodes[1].dir.HandOver(t.Context(), "kitchen", nodes[2].members.Self().Process)
	assert.True(t, err != nil && nodes[1].dir.holds("kitchen"), "handed over to a dead node: %v", err)
}
