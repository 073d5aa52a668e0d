package cluster_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

// startNodes starts a cluster. prepare registers each node's handlers.
func startNodes(
	t *testing.T, network cluster.Network, prepare func(*cluster.Nodes), names ...string,
) (nodes []*cluster.Nodes) {
	t.Helper()
	for _, name := range names {
		n := gossip.Listen(t, network, name, nodes...)
		prepare(n)
		require.NoError(t, n.Start(gossip.NoRooms{}))
		nodes = append(nodes, n)
	}
	gossip.Meet(t, nodes...)
	return nodes
}

// greeting is the test RPC's response.
type greeting struct{ Question, Asker, Node string }

func TestCallBetweenNodes(t *testing.T) {
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		nodes := startNodes(t, network, func(n *cluster.Nodes) {
			rpc.Handle(n, "greet", func(_ context.Context, from node.Process, request string) (greeting, error) {
				if request == "not b" && n.Self().Name == "b" {
					return greeting{}, errors.New("not here")
				}
				return greeting{request, from.Name, n.Self().Name}, nil
			})
		}, "a", "b", "c")
		a, b := nodes[0], nodes[1]
		got, err := rpc.Call[greeting](t.Context(), a, b.Self(), "greet", "hello")
		require.NoError(t, err)
		assert.Equal(t, greeting{"hello", "a", "b"}, got)
		_, err = rpc.Call[greeting](t.Context(), a, b.Self(), "another kind", "hello")
		remote, ok := errors.AsType[*rpc.RemoteError](err)
		assert.True(t, ok && remote.Code == "unknown_kind", "an unanswered request: %v", err)
		_, err = rpc.Call[int](t.Context(), a, b.Self(), "greet", "hello")
		require.Error(t, err, "a greeting was decoded as a number")

		namesOf := func(answers []greeting) []string {
			var names []string
			for _, g := range answers {
				names = append(names, g.Node)
			}
			return slices.Sorted(slices.Values(names))
		}
		assert.Equal(t, []string{"b", "c"}, namesOf(rpc.CallAll[greeting](t.Context(), a, "greet", "hello")),
			"all other nodes")
		assert.Equal(t, []string{"c"}, namesOf(rpc.CallAll[greeting](t.Context(), a, "greet", "not b")),
			"responses when b fails")
		likely := []node.Process{b.Self(), a.Self(), b.Self(), {Name: "c", Boot: "of long ago"}}
		for enough, want := range map[bool][]string{true: {"b"}, false: {"b", "c"}} {
			answers := rpc.CallLikely(t.Context(), a, likely, "greet", "hello", func(first []greeting) bool {
				assert.Equal(t, []string{"b"}, namesOf(first), "nodes queried first")
				return enough
			})
			assert.Equal(t, want, namesOf(answers), "when the first responses suffice is %v", enough)
		}
	})
}

func TestHasDeparted(t *testing.T) {
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		nodes := startNodes(t, network, func(*cluster.Nodes) {}, "a", "b")
		a, b := nodes[0], nodes[1].Self()
		_, alive := a.Find(b)
		assert.True(t, alive && !a.HasDeparted(b, time.Hour), "a live node is reported as departed")
		_, alive = a.Find(node.Process{Name: "b", Boot: "another"})
		assert.False(t, alive, "a process is mistaken for another run of its node")
		require.NoError(t, nodes[1].Close(t.Context()))
		wait.Until(t, "the node has departed", func() bool {
			_, alive := a.Find(b)
			return !alive && a.HasDeparted(b, time.Hour)
		})
		assert.False(t, a.HasDeparted(b, 0), "the departure is in the future")
	})
}

func TestStandaloneNodeMakesNoCalls(t *testing.T) {
	n := cluster.Standalone(node.Process{Name: "a", Boot: "1"})
	require.NoError(t, n.Start(gossip.NoRooms{}))
	_, err := rpc.Call[int](t.Context(), n, node.Process{Name: "b", Boot: "1"}, "kind", nil)
	require.ErrorContains(t, err, "not part of a cluster")
	assert.Empty(t, rpc.CallAll[int](t.Context(), n, "kind", nil))
	assert.Empty(t, n.Others())
	assert.NoError(t, n.Close(t.Context()))
}
