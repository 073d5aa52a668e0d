// Package gossip forms a cluster of in-process nodes for tests.
package gossip

import (
	"context"
	"crypto/rand"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/test/helpers/wait"
)

// Key is the cluster key, unique per process because nodes probe lost peers at ports that another test process may have
// reused.
var Key = []byte(rand.Text() + rand.Text())[:32]

// NoRooms is a stub for a node without rooms.
type NoRooms struct{ cluster.Rooms }

// ClaimChanged implements [cluster.Rooms].
func (NoRooms) ClaimChanged(string, cluster.Claim, bool) {}

// Listen creates a node that will join the others. The caller starts it, and it stops with the test.
//
// network is a simulated network, or nil for tests with PostgreSQL or Redis, which cannot use virtual time. With nil,
// nodes use real sockets and long failure detection timeouts.
func Listen(t testing.TB, network cluster.Network, name string, others ...*cluster.Nodes) *cluster.Nodes {
	t.Helper()
	cfg := cluster.MembersConfig{
		Name:         name,
		Listen:       "127.0.0.1:0",
		Keys:         [][]byte{Key},
		Network:      network,
		LongTimeouts: network == nil,
	}
	for _, other := range others {
		cfg.Join = append(cfg.Join, other.Members.Self().Addr.String())
	}
	nodes, err := cluster.New(cfg)
	require.NoError(t, err)
	t.Cleanup(func() { _ = nodes.Close(context.Background()) })
	return nodes
}

// Meet waits until all nodes know each other, so that broadcasts reach all of them.
func Meet(t testing.TB, all ...*cluster.Nodes) {
	t.Helper()
	wait.Until(t, "the nodes discover each other", func() bool {
		return !slices.ContainsFunc(all, func(n *cluster.Nodes) bool { return len(n.Others()) != len(all)-1 })
	})
}
