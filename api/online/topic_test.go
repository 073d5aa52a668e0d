package online

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/tasks"
	"hubbub/test/helpers/wait"
)

// fakeLocator knows a fixed list of sessions.
type fakeLocator struct{ sessions []Session }

func (l *fakeLocator) Sessions(_ context.Context, users ...string) ([]Session, error) {
	unwanted := func(s Session) bool { return !slices.Contains(users, s.User) }
	return slices.DeleteFunc(slices.Clone(l.sessions), unwanted), nil
}

func (l *fakeLocator) Nodes(context.Context) (nodes []node.Process, _ error) {
	for _, s := range l.sessions {
		nodes = append(nodes, s.Process)
	}
	return nodes, nil
}

// startNode starts a node after answer has registered its handlers.
func startNode(t *testing.T, name string, others []*cluster.Nodes, answer func(*cluster.Nodes)) *cluster.Nodes {
	t.Helper()
	nodes := gossip.Listen(t, nil, name, others...)
	answer(nodes)
	require.NoError(t, nodes.Start(gossip.NoRooms{}))
	return nodes
}

// TestEventsReachRecipientNodesInOrder publishes from one node to two that respond like an earlier release. One of them
// accepts nothing at first.
func TestEventsReachRecipientNodesInOrder(t *testing.T) {
	t.Parallel()
	const most = 1000
	ctx, all := tasks.Group(t)
	locator := new(fakeLocator)
	var lists *Topic[[]int]
	var single *Topic[int]
	here := make(chan int, most)
	from := startNode(t, "a", nil, func(nodes *cluster.Nodes) {
		hub := NewHub(ctx, Config{
			Nodes:   nodes,
			Locator: locator,
			Tasks:   all,
			Lost:    prometheus.NewCounter(prometheus.CounterOpts{Name: "lost"}),
			Log:     slog.New(slog.DiscardHandler),
		})
		lists = Subscribe(hub, "lists", rpc.Lasting, func(news []int) { here <- news[0] })
		single = Subscribe(hub, "single", rpc.Momentary, func(int) {})
	})
	others := make(map[string]chan int)
	for _, name := range []string{"b", "c"} {
		heard, refused := make(chan int, 2*most), false
		others[name] = heard
		to := startNode(t, name, []*cluster.Nodes{from}, func(nodes *cluster.Nodes) {
			rpc.Handle(nodes, "lists", func(_ context.Context, _ node.Process, news []int) (struct{}, error) {
				if name == "b" && !refused {
					refused = true
					return struct{}{}, errors.New("not now")
				}
				for _, n := range news {
					heard <- n
				}
				return struct{}{}, nil
			})
			rpc.Handle(nodes, "single", func(_ context.Context, _ node.Process, n int) (struct{}, error) {
				heard <- n
				return struct{}{}, nil
			})
		})
		locator.sessions = append(locator.sessions, Session{ID: name, User: "user of " + name, Process: to.Self()})
	}
	wait.Until(t, "the nodes discover each other", func() bool { return len(from.Others()) == 2 })

	for n := range most { // all receive every third event, and those for an unknown user
		lists.Publish([][]string{nil, {"user of b"}, {"nobody", "user of c"}}[n%3], []int{n})
	}
	single.PublishRemote([]string{"user of b", "user of c"}, most)
	for n := range most {
		require.Equal(t, n, wait.Receive(t, "local event", here))
		for name, heard := range others {
			if n%3 != 1 || name == "b" {
				require.Equal(t, n, wait.Receive(t, "news at "+name, heard), "at %s", name)
			}
		}
	}
	for name, heard := range others {
		require.Equal(t, most, wait.Receive(t, "the last news at "+name, heard))
	}
}

func TestLastingEventsOutlastAPartition(t *testing.T) {
	t.Parallel()
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		ctx, group := tasks.Group(t)
		var all []*cluster.Nodes
		var lasting, momentary *Topic[int]
		received := make(chan int, 100)
		for _, name := range []string{"receiver", "sender"} {
			nodes := gossip.Listen(t, network, name, all...)
			hub := NewHub(ctx, Config{
				Nodes: nodes, Tasks: group, Log: slog.New(slog.DiscardHandler),
				Lost: prometheus.NewCounter(prometheus.CounterOpts{Name: "lost"}),
			})
			lasting = Subscribe(hub, "lasting", rpc.Lasting, func(n int) { received <- n })
			momentary = Subscribe(hub, "momentary", rpc.Momentary, func(n int) { received <- -n })
			require.NoError(t, nodes.Start(gossip.NoRooms{}))
			all = append(all, nodes)
		}
		gossip.Meet(t, all...)
		network.Split(map[string]int{"receiver": 1})
		for n := range 3 {
			lasting.PublishRemote(nil, n+1)
			momentary.PublishRemote(nil, n+1)
			time.Sleep(time.Minute)
		}
		network.Split(nil)
		gossip.Meet(t, all...)
		momentary.PublishRemote(nil, 4)
		for _, want := range []int{1, 2, 3, -4} {
			require.Equal(t, want, wait.Receive(t, "the next event", received))
		}
	})
}
