package inprocess

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/server"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/simnet"
)

// TestPair runs a parallel test with a cluster of two nodes that share a database. change may be nil.
func TestPair(t *testing.T, change func(*server.Config), test func(t *testing.T, a, b *Server)) {
	t.Helper()
	TestSplittablePair(t, change, func(t *testing.T, _ *simnet.Network, a, b *Server) { test(t, a, b) })
}

// TestSplittablePair is like TestPair. The nodes are named a and b on the network.
func TestSplittablePair(
	t *testing.T, change func(*server.Config), test func(t *testing.T, network *simnet.Network, a, b *Server),
) {
	t.Helper()
	TestNode(t, func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *Server) {
		db := database.File(t)
		var nodes []*cluster.Nodes
		var servers []*Server
		for _, name := range []string{"a", "b"} {
			own := gossip.Listen(t, network, name, nodes...)
			s := start(func(cfg *server.Config) {
				if change != nil {
					change(cfg)
				}
				cfg.Nodes, cfg.ClusterKeys, cfg.Storage = own, [][]byte{gossip.Key}, db
			})
			require.NoError(t, own.Start(s.Node.Rooms()))
			nodes, servers = append(nodes, own), append(servers, s)
		}
		gossip.Meet(t, nodes...)
		test(t, network, servers[0], servers[1])
	})
}
