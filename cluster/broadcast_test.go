package cluster_test

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

type fresh string

func (f fresh) ForRetry() any { return f + ", late" }

func TestBroadcastRetriesMissedEvents(t *testing.T) {
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		sender := gossip.Listen(t, network, "teller")
		busy := gossip.Listen(t, network, "busy", sender)
		var (
			back     atomic.Bool
			mu       sync.Mutex
			received []string
		)
		rpc.Handle(busy, "news", func(_ context.Context, _ node.Process, event string) (struct{}, error) {
			if !back.Load() || event == "never taken" {
				return struct{}{}, io.EOF
			}
			mu.Lock()
			defer mu.Unlock()
			received = append(received, event)
			return struct{}{}, nil
		})
		awaitEvent := func(event string) {
			wait.Until(t, event, func() bool {
				mu.Lock()
				defer mu.Unlock()
				return slices.Contains(received, event)
			})
		}
		require.NoError(t, sender.Start(gossip.NoRooms{}))
		require.NoError(t, busy.Start(gossip.NoRooms{}))
		gossip.Meet(t, sender, busy)
		over, cancel := context.WithCancel(t.Context())
		cancel()

		for i := range 2000 { // more than the queue holds per kind
			sender.Broadcast(over, "of a later release", "", i)
			sender.Broadcast(over, "news", "noisy", i) // not a string, so the node always rejects them
		}
		for _, event := range []any{"never taken", "twice", "twice", fresh("signed out")} {
			sender.Broadcast(t.Context(), "news", "ada", event)
		}
		back.Store(true)
		awaitEvent("signed out, late")
		sender.Broadcast(over, "news", "ada", "not in time")
		awaitEvent("not in time")
		sender.Broadcast(t.Context(), "news", "ada", fresh("at once"))

		mu.Lock()
		defer mu.Unlock()
		require.ElementsMatch(t, []string{"twice", "signed out, late", "not in time", "at once"}, received)
	})
}

func TestBroadcastReachesANodeThatWasBelievedDead(t *testing.T) {
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		sender := gossip.Listen(t, network, "sender")
		absent := gossip.Listen(t, network, "absent", sender)
		var received atomic.Bool
		rpc.Handle(absent, "news", func(context.Context, node.Process, string) (struct{}, error) {
			received.Store(true)
			return struct{}{}, nil
		})
		require.NoError(t, sender.Start(gossip.NoRooms{}))
		require.NoError(t, absent.Start(gossip.NoRooms{}))
		gossip.Meet(t, sender, absent)

		network.Split(map[string]int{"absent": 1})
		wait.Until(t, "the node is believed dead", func() bool { return len(sender.Others()) == 0 })
		require.Equal(t, []node.Process{absent.Self()}, sender.Absent())
		sender.Broadcast(t.Context(), "news", "ada", "banned")
		network.Split(nil)
		wait.Until(t, "the event", received.Load)
		require.Empty(t, sender.Absent())
	})
}

// A restriction is broadcast by one node, and a message that it forbids is sent by another.
func TestLateEventWaitsForMissedBroadcasts(t *testing.T) {
	for name, rejects := range map[string]bool{"the node applies them": false, "it keeps rejecting them": true} {
		t.Run(name, func(t *testing.T) {
			simnet.Test(t, func(t *testing.T, network *simnet.Network) {
				host := gossip.Listen(t, network, "host")
				author, away := gossip.Listen(t, network, "author", host), gossip.Listen(t, network, "away", host)
				var banned atomic.Bool
				delivered := make(chan bool, 1)
				rpc.Handle(away, "ban", func(context.Context, node.Process, struct{}) (none struct{}, _ error) {
					time.Sleep(3 * time.Second) // reads the database
					if banned.Store(true); rejects {
						return none, io.EOF
					}
					return none, nil
				})
				rpc.Handle(away, "post", func(context.Context, node.Process, struct{}) (struct{}, error) {
					delivered <- banned.Load()
					return struct{}{}, nil
				})
				for _, n := range []*cluster.Nodes{host, author, away} {
					require.NoError(t, n.Start(gossip.NoRooms{}))
				}
				gossip.Meet(t, host, author, away)
				network.Split(map[string]int{"away": 1})
				time.Sleep(10 * time.Second)

				host.Broadcast(t.Context(), "ban", "", struct{}{})
				posts := rpc.NewOutbox(author, away.Self(), 1, slog.New(slog.DiscardHandler))
				require.True(t, posts.Add("post", []byte("{}"), rpc.Lasting))
				posts.Close()
				go posts.Run(t.Context())
				time.Sleep(30 * time.Second)
				network.Split(nil)
				require.True(t, wait.Receive(t, "the post", delivered), "the ban came first")
			})
		})
	}
}
