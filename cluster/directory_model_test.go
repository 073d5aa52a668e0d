package cluster

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/node"
)

// model is a set of directories whose gossip, requests and membership views are controlled by the test.
type model struct {
	t     *rapid.T
	nodes []*modelNode
	// frames holds all gossip ever sent. Any of it may be delivered at any time, repeatedly or never.
	frames [][]byte
	// lossSeed decides which requests are lost in the current step. A directory asks several nodes at once, and rapid
	// draws on one goroutine only.
	lossSeed uint64
}

type modelNode struct {
	node.Member
	members *Members
	dir     *Directory
	dead    bool
}

func newModel(t *rapid.T, size int) *model {
	m := &model{t: t}
	for i := range size {
		m.nodes = append(m.nodes, m.boot(fmt.Sprintf("node%d", i), 0))
	}
	for _, n := range m.nodes {
		m.syncView(n)
	}
	return m
}

// boot creates a node that knows no other members.
func (m *model) boot(name string, life int) *modelNode {
	addr := netip.MustParseAddrPort("192.0.2.1:7946")
	n := &modelNode{
		Member: node.Member{
			Process: node.Process{Name: name, Boot: fmt.Sprintf("%s-%d", name, life)},
			Addr:    addr,
			Link:    addr,
		},
	}
	n.members = &Members{
		cfg:   MembersConfig{Name: name},
		log:   slog.New(slog.DiscardHandler),
		lost:  make(map[node.Process]lostMember),
		ready: make(chan struct{}),
	}
	n.members.setReady()
	n.members.current.Store(newView(n.Member, nil))
	n.dir = NewDirectory(DirectoryConfig{
		Members: n.members,
		Call: func(ctx context.Context, to node.Process, body []byte) ([]byte, error) {
			other := m.find(to)
			if other == nil || m.isLost("question", n.Process, to, body) {
				return nil, errors.New("unreachable")
			}
			reply, err := other.dir.ServeRequest(ctx, n.Process, body)
			if m.isLost("answer", n.Process, to, body) {
				return nil, errors.New("broken")
			}
			return reply, err
		},
		Probe: func(_ context.Context, to node.Process) bool {
			return m.find(to) != nil && !m.isLost("probe", n.Process, to, nil)
		},
	})
	return n
}

// last returns the greatest claim that a node has seen for a room, even an invalid one.
func (n *modelNode) last(room string) (Claim, bool) {
	n.dir.mu.Lock()
	defer n.dir.mu.Unlock()
	return n.dir.table.Get(room)
}

// isLost picks one message in five. It is safe for concurrent use within a step.
func (m *model) isLost(kind string, from, to node.Process, body []byte) bool {
	sum := sha256.Sum256(fmt.Append(nil, m.lossSeed, kind, from, to, body))
	return sum[0]%5 == 0
}

func (m *model) find(p node.Process) *modelNode {
	for _, other := range m.nodes {
		if other.Process == p && !other.dead {
			return other
		}
	}
	return nil
}

// syncView gives a node the correct membership view.
func (m *model) syncView(n *modelNode) {
	for _, other := range m.nodes {
		if other == n {
			continue
		}
		meta, err := encodeMeta(other.Member)
		require.NoError(m.t, err)
		seen := &memberlist.Node{Name: other.Name, Addr: net.IPv4(192, 0, 2, 1), Port: 7946, Meta: meta}
		if other.dead {
			gossipEvents{n.members}.NotifyLeave(seen)
		} else {
			gossipEvents{n.members}.NotifyJoin(seen)
		}
	}
}

func (m *model) alive() []*modelNode {
	return slices.DeleteFunc(slices.Clone(m.nodes), func(n *modelNode) bool { return n.dead })
}

func (m *model) close() {
	for _, n := range m.nodes {
		n.dir.Close()
	}
}

// collect drains the nodes' gossip queues.
func (m *model) collect() {
	for _, n := range m.alive() {
		for frame := n.dir.nextMessage(200); frame != nil; frame = n.dir.nextMessage(200) {
			m.frames = append(m.frames, frame)
		}
	}
}

// settle heals the network: all nodes get the correct view and exchange state until they converge.
func (m *model) settle() {
	alive := m.alive()
	for _, n := range alive {
		m.syncView(n)
	}
	for range 4 * len(alive) {
		for _, a := range alive {
			for _, b := range alive {
				b.dir.merge(a.dir.state())
			}
		}
	}
}

// check verifies that all nodes agree on each room's owner, and that only the owner holds it.
func (m *model) check(rooms []string) error {
	alive := m.alive()
	for _, room := range rooms {
		first, known := alive[0].dir.Known(room)
		for _, n := range alive {
			if c, ok := n.dir.Known(room); ok != known || c != first {
				return fmt.Errorf("room %s: %s knows %+v, %s %+v", room, n.Name, c, alive[0].Name, first)
			}
			if held := n.dir.holds(room); held != (known && first.Owner == n.Process) {
				return fmt.Errorf("room %s is said to be of %+v; that %s holds it is %v", room, first, n.Name, held)
			}
		}
	}
	return nil
}

// Nodes open, hand over, release and take over rooms, die and restart, while messages are lost, delayed, duplicated and
// replayed and membership views are wrong. Once the network heals, all agree on at most one owner per room.
func TestDirectoriesConverge(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var (
			err error
			// rapid panics to discard a test case, and that panic must not escape the bubble.
			data any
		)
		synctest.Test(t, func(t *testing.T) {
			defer func() { data = recover() }()
			err = directoriesConverge(t.Context(), rt)
		})
		if data != nil {
			panic(data)
		}
		require.NoError(rt, err)
	})
}

func directoriesConverge(ctx context.Context, t *rapid.T) error {
	rooms := []string{"a", "b", "c"}
	m := newModel(t, rapid.IntRange(2, 4).Draw(t, "nodes"))
	defer m.close()
	room := rapid.SampledFrom(rooms)
	anyNode := func() *modelNode { return rapid.SampledFrom(m.alive()).Draw(t, "node") }
	lives := 0
	t.Repeat(map[string]func(*rapid.T){
		"":       func(t *rapid.T) { m.lossSeed = rapid.Uint64().Draw(t, "loss seed") },
		"locate": func(t *rapid.T) { _, _ = anyNode().dir.Locate(ctx, room.Draw(t, "room")) },
		"succeed": func(t *rapid.T) {
			n := anyNode()
			if c, ok := n.last(room.Draw(t, "room")); ok {
				_, _ = n.dir.TakeOver(ctx, c.Room, c)
			}
		},
		"hand over": func(t *rapid.T) { _, _ = anyNode().dir.HandOver(ctx, room.Draw(t, "room"), anyNode().Process) },
		"release":   func(t *rapid.T) { anyNode().dir.Release(room.Draw(t, "room")) },
		"gossip": func(t *rapid.T) {
			m.collect()
			if len(m.frames) > 0 {
				anyNode().dir.merge(rapid.SampledFrom(m.frames).Draw(t, "frame"))
			}
		},
		"lose gossip": func(*rapid.T) { m.collect() },
		"push and pull": func(*rapid.T) {
			a, b := anyNode(), anyNode()
			b.dir.merge(a.dir.state())
			a.dir.merge(b.dir.state())
		},
		"misjudge": func(t *rapid.T) {
			gossipEvents{
				anyNode().members,
			}.NotifyLeave(
				&memberlist.Node{Name: rapid.SampledFrom(m.nodes).Draw(t, "other").Name},
			)
		},
		"judge": func(*rapid.T) { m.syncView(anyNode()) },
		"die and boot": func(t *rapid.T) {
			if len(m.alive()) < 2 {
				t.Skip("one node must stay")
			}
			n := anyNode()
			n.dead = true
			if rapid.Bool().Draw(t, "boot") {
				lives++
				again := m.boot(n.Name, lives)
				n.dir.Close()
				m.nodes[slices.Index(m.nodes, n)] = again
				m.syncView(again)
			}
		},
		"drain": func(*rapid.T) {
			n := anyNode()
			n.Draining = !n.Draining
			n.members.changeSelf(func(self *node.Member) { self.Draining = n.Draining })
		},
		"wait":      func(*rapid.T) { time.Sleep(7 * time.Second) },
		"wait long": func(*rapid.T) { time.Sleep(3 * pushPullInterval) },
	})
	m.settle()
	if err := m.check(rooms); err != nil {
		return err
	}
	// Replaying all old gossip must not break convergence.
	m.collect()
	for _, frame := range rapid.Permutation(m.frames).Draw(t, "replay") {
		anyNode().dir.merge(frame)
	}
	m.settle()
	return m.check(rooms)
}
