package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

// testNet is an in-process cluster whose nodes make requests by direct calls. They gossip over loopback sockets, where
// no test may wait for failure detection, or over a simulated network; see inBubble.
type testNet struct {
	memory *simnet.Network // nil: sockets

	mu    sync.Mutex
	nodes map[node.Process]*testNode
	// forget is for how long memberlist gossips to the dead, 0 for its usual time.
	forget time.Duration
	// gossipOnly is as in DirectoryConfig.
	gossipOnly bool
}

type testNode struct {
	net     *testNet
	members *Members
	dir     *Directory

	mu      sync.Mutex
	changes []notified
	events  []MemberEvent
	dead    atomic.Bool
}

// testKey is unique per process, since nodes probe lost ports that another test process may have reused.
var testKey = []byte(rand.Text()[:16])

func newTestNet() *testNet {
	return &testNet{nodes: make(map[node.Process]*testNode)}
}

// inBubble runs a test on a simulated network with virtual time.
func inBubble(t *testing.T, test func(t *testing.T, n *testNet)) {
	t.Helper()
	simnet.Test(t, func(t *testing.T, memory *simnet.Network) {
		n := newTestNet()
		n.memory = memory
		test(t, n)
	})
}

// add starts a node; edit may change its configuration.
func (n *testNet) add(tb testing.TB, name string, join []*testNode, edit func(*MembersConfig)) *testNode {
	tb.Helper()
	added := &testNode{net: n}
	cfg := MembersConfig{
		Name: name, Version: "test", HTTP: "http://" + name, Listen: "127.0.0.1:0", Keys: [][]byte{testKey},
		OnChange: func(e MemberEvent) {
			added.mu.Lock()
			defer added.mu.Unlock()
			added.events = append(added.events, e)
		},
		forget: n.forget, LongTimeouts: n.memory == nil,
	}
	for _, j := range join {
		cfg.Join = append(cfg.Join, j.members.Self().Addr.String())
	}
	if edit != nil {
		edit(&cfg)
	}
	if n.memory != nil {
		cfg.Network = n.memory
	}
	var err error
	added.members, err = NewMembers(cfg)
	require.NoError(tb, err)
	self := added.members.Self()
	n.mu.Lock()
	n.nodes[self.Process] = added
	n.mu.Unlock()
	added.dir = NewDirectory(DirectoryConfig{
		Members: added.members, gossipOnly: n.gossipOnly,
		Call:  added.call,
		Probe: func(_ context.Context, to node.Process) bool { return added.reach(to) != nil },
		OnChange: func(_ string, now Claim, known bool) {
			added.mu.Lock()
			defer added.mu.Unlock()
			added.changes = append(added.changes, notified{now, known})
		},
	})
	require.NoError(tb, added.members.Start())
	tb.Cleanup(added.kill)
	return added
}

// reach returns the node that a link would reach, or nil.
func (t *testNode) reach(to node.Process) *testNode {
	t.net.mu.Lock()
	other := t.net.nodes[to]
	t.net.mu.Unlock()
	if other == nil || other.dead.Load() || t.net.memory != nil && t.net.memory.Partitioned(t.name(), to.Name) {
		return nil
	}
	return other
}

func (t *testNode) call(ctx context.Context, to node.Process, body []byte) ([]byte, error) {
	other := t.reach(to)
	if other == nil {
		return nil, errors.New("unreachable")
	}
	return other.dir.ServeRequest(ctx, t.members.Self().Process, body)
}

// kill stops a node without leaving the cluster.
func (t *testNode) kill() {
	if !t.dead.Swap(true) {
		t.dir.Close()
		_ = t.members.stop()
	}
}

func (t *testNode) name() string { return t.members.Self().Name }

// cluster starts nodes that all know each other.
func (n *testNet) cluster(tb testing.TB, size int) []*testNode {
	tb.Helper()
	nodes := make([]*testNode, size)
	for i := range nodes {
		nodes[i] = n.add(tb, fmt.Sprintf("node%d", i), nodes[:min(i, 1)], nil)
	}
	wait.Until(tb, "all nodes know each other", func() bool { return allKnow(nodes, size) })
	return nodes
}

func allKnow(nodes []*testNode, size int) bool {
	return !slices.ContainsFunc(nodes, func(n *testNode) bool { return len(n.members.Alive()) != size })
}

// knowsDraining waits until a node has learned that another is draining.
func (t *testNode) knowsDraining(tb testing.TB, name string) {
	tb.Helper()
	wait.Until(tb, t.name()+" knows that "+name+" drains", func() bool {
		n, _ := t.members.Find(name)
		return n.Draining
	})
}

// agreed returns a room's claim if all nodes agree on it.
func agreed(nodes []*testNode, room string) (Claim, bool) {
	first, ok := nodes[0].dir.Known(room)
	for _, n := range nodes[1:] {
		if c, known := n.dir.Known(room); c != first || known != ok {
			return Claim{}, false
		}
	}
	return first, ok
}
