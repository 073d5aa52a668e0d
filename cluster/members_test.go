package cluster

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
	"pgregory.net/rapid"

	"hubbub/cluster/node"
	"hubbub/test/helpers/wait"
)

func TestMembersJoinAndLeave(t *testing.T) { inBubble(t, membersJoinAndLeave) }

func membersJoinAndLeave(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 3)
	for _, n := range nodes {
		for _, other := range nodes {
			found, ok := n.members.Find(other.name())
			self := other.members.Self()
			assert.True(t, ok && found == self && self.Link.Port() == self.Addr.Port()+1, "%s has %+v of %+v", n.name(),
				found, self)
		}
		assert.True(t, n.members.Ready(), "%s has joined but is not ready", n.name())
	}

	nodes[1].members.SetDraining(true)
	nodes[2].knowsDraining(t, "node1")
	nodes[1].members.SetLoad(7)
	wait.Until(t, "all know a node's load", func() bool {
		n, _ := nodes[2].members.Find("node1")
		return n.Load == 7
	})

	began := time.Now()
	require.NoError(t, nodes[1].members.Close(t.Context()))
	wait.Until(t, "all know that a node left", func() bool { return allKnow([]*testNode{nodes[0], nodes[2]}, 2) })
	t.Log("time to detect a node that left", time.Since(began))

	began = time.Now()
	nodes[2].kill()
	wait.Until(t, "a dead node is detected", func() bool { return allKnow(nodes[:1], 1) })
	t.Log("time to detect a dead node", time.Since(began))
	wait.Until(t, "the node was notified", func() bool { return slices.Contains(nodes[0].kinds("node2"), MemberLeft) })
	got := nodes[0].kinds("node2")
	assert.True(t, got[0] == MemberJoined && got[len(got)-1] == MemberLeft, "node0 was notified of %v for node2", got)
}

// kinds returns the membership events received about a node.
func (t *testNode) kinds(name string) []MemberEventKind {
	t.mu.Lock()
	defer t.mu.Unlock()
	var kinds []MemberEventKind
	for _, e := range t.events {
		if e.Node.Name == name {
			kinds = append(kinds, e.Kind)
		}
	}
	return kinds
}

// restart kills a node and starts it again at the same address.
func (n *testNet) restart(t *testing.T, old *testNode, join *testNode, edit func(*MembersConfig)) *testNode {
	t.Helper()
	self := old.members.Self()
	old.kill()
	return n.add(t, self.Name, []*testNode{join}, func(c *MembersConfig) {
		c.Listen = self.Addr.String()
		if edit != nil {
			edit(c)
		}
	})
}

func TestRestartedNodeHasNewIdentity(t *testing.T) { inBubble(t, restartedNodeHasNewIdentity) }

func restartedNodeHasNewIdentity(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 2)
	old := nodes[1].members.Self()
	again := cluster.restart(t, nodes[1], nodes[0], nil)
	boot := again.members.Self().Boot
	wait.Until(t, "the restarted node is known", func() bool {
		n, ok := nodes[0].members.Find("node1")
		return ok && n.Boot == boot
	})
	assert.NotEqual(t, old.Boot, boot, "two runs have the same boot ID")
	wait.Until(t, "both were notified", func() bool { return len(nodes[0].kinds("node1")) >= 3 })
	assert.Equal(t, []MemberEventKind{MemberJoined, MemberLeft, MemberJoined}, nodes[0].kinds("node1"),
		"notifications at node0")
}

func TestNodeIsNotReadyUntilJoined(t *testing.T) { inBubble(t, nodeIsNotReadyUntilJoined) }

func nodeIsNotReadyUntilJoined(t *testing.T, cluster *testNet) {
	first := cluster.add(t, "first", nil, nil)
	assert.True(t, first.members.Ready(), "a node without seeds is not ready")
	addr := first.members.Self().Addr.String()
	first.kill()

	second := cluster.addRefused(t, "second", first, testKey)
	assert.False(t, second.members.Ready(), "ready before joining a peer")
	cluster.add(t, "first", nil, func(c *MembersConfig) { c.Listen = addr })
	wait.Until(t, "the node is ready", second.members.Ready)
}

// joinFailureLog calls a function when a failed join is logged.
type joinFailureLog struct{ notify func() }

func (r joinFailureLog) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("failed to join cluster")) {
		r.notify()
	}
	return len(line), nil
}

// addRefused starts a node and waits until it logs a failed join.
func (n *testNet) addRefused(t *testing.T, name string, join *testNode, key []byte) *testNode {
	t.Helper()
	refused, notify := context.WithCancel(t.Context())
	added := n.add(t, name, []*testNode{join}, func(c *MembersConfig) {
		c.Keys, c.Logger = [][]byte{key}, slog.New(slog.NewTextHandler(joinFailureLog{notify}, nil))
	})
	wait.Receive(t, "the warning", refused.Done())
	return added
}

func TestNodesWithoutKeyAreRejected(t *testing.T) {
	cluster := newTestNet()
	nodes := cluster.cluster(t, 2)
	outsider := cluster.addRefused(t, "stranger", nodes[0], bytes.Repeat([]byte{1}, 32))

	// Unencrypted gossip and garbage are rejected too.
	addr := nodes[0].members.Self().Addr
	conn, err := net.Dial("udp", addr.String())
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()
	for _, packet := range [][]byte{{}, {0}, []byte("hello"), bytes.Repeat([]byte{0xff}, 1400), append([]byte{244, 6}, "hubbub\x04x"...)} {
		_, err := conn.Write(packet)
		require.NoError(t, err)
	}
	plain := memberlist.DefaultLocalConfig()
	plain.Name, plain.Label, plain.BindAddr, plain.BindPort = "plain", gossipLabel, "127.0.0.1", 0
	plain.Logger = slog.NewLogLogger(slog.DiscardHandler, slog.LevelInfo)
	list, err := memberlist.Create(plain)
	require.NoError(t, err)
	defer func() { _ = list.Shutdown() }()
	_, err = list.Join([]string{addr.String()})
	require.Error(t, err)

	nodes[1].members.SetDraining(true)
	nodes[0].knowsDraining(t, "node1") // the cluster still gossips
	assert.True(t, !outsider.members.Ready() && len(outsider.members.Alive()) == 1 && allKnow(nodes, 2),
		"a node with another key joined")
}

// Two nodes restart three times: with the new key second, first, and alone. They must join each time.
func TestRollingKeyRotation(t *testing.T) { inBubble(t, rollingKeyRotation) }

func rollingKeyRotation(t *testing.T, cluster *testNet) {
	nodes := cluster.cluster(t, 2)
	fresh := bytes.Repeat([]byte{2}, 32)
	for _, keys := range [][][]byte{{testKey, fresh}, {fresh, testKey}, {fresh}} {
		for i := range nodes {
			nodes[i] = cluster.restart(t, nodes[i], nodes[1-i], func(c *MembersConfig) { c.Keys = keys })
			selves := []node.Process{nodes[0].members.Self().Process, nodes[1].members.Self().Process}
			wait.Until(t, "the nodes join", func() bool {
				return nodes[0].members.current.Load().alive(selves[1]) &&
					nodes[1].members.current.Load().alive(selves[0])
			})
		}
	}
}

func TestPredecessorIsIgnoredUntilTheStart(t *testing.T) {
	m, err := NewMembers(MembersConfig{Name: "a", Listen: "127.0.0.1:0", Keys: [][]byte{testKey}})
	require.NoError(t, err)
	defer func() { assert.NoError(t, m.Close(t.Context())) }()
	earlier := m.Self()
	earlier.Boot = "earlier"
	meta, err := encodeMeta(earlier)
	require.NoError(t, err)
	gossip := &memberlist.Node{Name: "a", Addr: earlier.Addr.Addr().AsSlice(), Port: earlier.Addr.Port(), Meta: meta}
	require.ErrorIs(t, gossipEvents{m}.NotifyAlive(gossip), errNotStarted)
	require.NoError(t, m.Start())
	assert.NoError(t, gossipEvents{m}.NotifyAlive(gossip), "memberlist must see it, to refute it")
}

func TestMembersConfiguration(t *testing.T) {
	good := MembersConfig{Name: "a", Listen: ":0", Keys: [][]byte{testKey}}
	m, err := NewMembers(good)
	require.NoError(t, err)
	addr := m.Self().Addr
	assert.True(t, !addr.Addr().IsUnspecified() && addr.Port() != 0, "advertised gossip address is %v", addr)
	for what, edit := range map[string]func(*MembersConfig){
		"no key":      func(c *MembersConfig) { c.Keys = nil },
		"no name":     func(c *MembersConfig) { c.Name = "" },
		"long name":   func(c *MembersConfig) { c.Name = strings.Repeat("x", 200) },
		"bad address": func(c *MembersConfig) { c.Listen = "nowhere" },
		"long URL":    func(c *MembersConfig) { c.HTTP = strings.Repeat("x", 300) },
		"taken":       func(c *MembersConfig) { c.Listen = m.Self().Addr.String() },
	} {
		cfg := good
		edit(&cfg)
		_, err := NewMembers(cfg)
		require.Error(t, err, what)
	}
	require.NoError(t, m.Close(t.Context()), "Close before Start")
	bad := good
	bad.Keys = [][]byte{[]byte("short")}
	m, err = NewMembers(bad)
	require.NoError(t, err)
	require.Error(t, m.Start(), "started with a key of 5 bytes")
	assert.NoError(t, m.Close(context.Background()))
}

func TestMetaRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := node.Member{
			Process: node.Process{Boot: rapid.StringN(1, 16, 32).Draw(t, "boot")},
			HTTP:    rapid.StringN(0, 60, 200).Draw(t, "http"),
			Version: rapid.StringN(0, 20, 80).Draw(t, "version"),
			Link: netip.MustParseAddrPort(
				rapid.SampledFrom([]string{"192.0.2.1:7947", "[2001:db8::1]:1"}).Draw(t, "link"),
			),
			Draining: rapid.Bool().Draw(t, "draining"),
			Load:     rapid.IntRange(0, 1<<30).Draw(t, "load"),
		}
		meta, err := encodeMeta(n)
		require.NoError(t, err)
		got, err := decodeMeta(append(meta, "of a later version"...))
		require.True(t, err == nil && got == n, "%+v, %v instead of %+v", got, err, n)
	})
}

// decodeMeta must neither panic nor accept incomplete metadata.
func FuzzMeta(f *testing.F) {
	meta, err := encodeMeta(
		node.Member{Process: node.Process{Boot: "b"}, Link: netip.MustParseAddrPort("192.0.2.1:7947")},
	)
	require.NoError(f, err)
	f.Add(meta)
	f.Fuzz(func(t *testing.T, meta []byte) {
		n, err := decodeMeta(meta)
		assert.False(t, err == nil && (n.Boot == "" || !n.Link.IsValid()), "%+v", n)
	})
}

func TestCloseLeaksNoGoroutines(t *testing.T) {
	before := goleak.IgnoreCurrent()
	nodes := newTestNet().cluster(t, 2)
	for _, n := range nodes {
		n.dir.Close()
		require.NoError(t, n.members.Close(t.Context()))
		require.NoError(t, n.members.Close(t.Context()), "closing twice")
	}
	wait.Until(t, "all goroutines end", func() bool { return goleak.Find(before) == nil })
}
