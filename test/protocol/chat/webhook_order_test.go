package chat

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

// chatConcurrently has six people, spread over the servers, join a persistent room, write without
// waiting for responses, and leave. It checks the order of the resulting events.
func chatConcurrently(t *testing.T, r *receiver, servers ...*inprocess.Server) {
	const writers, messages = 6, 8
	host := servers[0].Reader(t, "host")
	host.MustMakeRoom("tea", client.RoomSettings{})
	host.In("tea")
	var all sync.WaitGroup
	for i := range writers {
		p := servers[i%len(servers)].Reader(t, fmt.Sprint("writer", i))
		all.Go(func() {
			assert.NoError(t, p.TryJoin("tea"))
			for range messages {
				if err := p.Notify("chat", object{"text": "hello"}); err != nil {
					t.Error(err)
				}
			}
			assert.NoError(t, p.LeaveRoom(t.Context()))
		})
	}
	all.Wait()
	host.MustLeaveRoom()
	wait.Until(t, "the room has ended", func() bool { return slices.Contains(r.texts(), "room.ended tea") })

	present, seq := make(map[string]bool), 0
	for _, e := range r.events() {
		switch e.Type {
		case "participant.joined", "participant.left":
			present[e.Data.Participant.User] = e.Type == "participant.joined"
		case "message.created":
			seq++
			require.Equal(t, seq, e.Data.Message.Seq)
			require.True(t, present[e.Data.Message.User.ID], "message %d is outside its author's stay: %q", seq,
				r.texts())
		}
	}
	require.Equal(t, writers*messages, seq)
}

func TestWebhooksAreInCommitOrder(t *testing.T) {
	r, change := newReceiver(t)
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) { chatConcurrently(t, r, s) })
}

// inCluster runs a test with three nodes that share a database and a webhook receiver.
func inCluster(t *testing.T, test func(t *testing.T, r *receiver, servers []*inprocess.Server)) {
	r, change := newReceiver(t)
	inprocess.TestNode(
		t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			db := database.File(t)
			var nodes []*cluster.Nodes
			var servers []*inprocess.Server
			for _, name := range []string{"a", "b", "c"} {
				own := gossip.Listen(t, network, name, nodes...)
				s := start(func(cfg *server.Config) {
					change(cfg)
					cfg.Nodes, cfg.ClusterKeys, cfg.Storage, cfg.Unlimited = own, [][]byte{gossip.Key}, db, true
				})
				require.NoError(t, own.Start(s.Node.Rooms()))
				nodes, servers = append(nodes, own), append(servers, s)
			}
			gossip.Meet(t, nodes...)
			test(t, r, servers)
		},
	)
}

func TestWebhooksAreInCommitOrderInACluster(t *testing.T) {
	inCluster(t, func(t *testing.T, r *receiver, servers []*inprocess.Server) { chatConcurrently(t, r, servers...) })
}

func TestADrainingNodeDoesNotEndRoomsThatContinue(t *testing.T) {
	inCluster(t, func(t *testing.T, r *receiver, servers []*inprocess.Server) {
		ada := servers[0].Member(t, "ada", nil).In("tea")
		bea := servers[1].Member(t, "bea", nil).In("tea")
		ada.MustLeave()
		draining, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		servers[0].Node.Drain(draining)
		servers[0].Stop()
		bea.MustChat("still here")
		bea.MustLeaveRoom()
		wait.Until(t, "the room has ended", func() bool { return slices.Contains(r.texts(), "room.ended tea") })
		require.Equal(t, []string{
			"room.began tea", "participant.joined tea ada", "participant.joined tea bea",
			"participant.left tea ada left",
			"message.created tea still here", "participant.left tea bea left", "room.ended tea",
		}, slices.Compact(r.texts()))
	})
}

func TestShutdownDeliversEndEvents(t *testing.T) {
	r, change := newReceiver(t)
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Member(t, "ada", nil), s.Member(t, "bea", nil)
		s.Member(t, "cem", nil).In("tea").MustRing("bea", "audio")
		s.Member(t, "eve", nil).MustAccept(ada.MustRing("eve", "audio").ID)
		bea.WantOpen()
		time.Sleep(time.Second)
		before := len(r.texts())
		s.Stop()
		require.ElementsMatch(t, []string{
			"participant.left tea cem timeout", "room.ended tea", "call.changed cancelled", "call.changed ended",
		}, r.texts()[before:])

		s.Restart(t, change)
		time.Sleep(time.Minute)
		require.Len(t, r.texts(), before+4, "the next run repeats nothing")
	})
}

func TestAbandonedCallEnds(t *testing.T) {
	r, change := newReceiver(t)
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Member(t, "ada", nil), s.Member(t, "bea", nil)
		bea.MustAccept(ada.MustRing("bea", "audio").ID)
		time.Sleep(5 * time.Minute)
		require.Equal(t, []string{"call.changed ringing", "call.changed accepted"}, r.texts())
		ada.Abort()
		bea.Abort()
		time.Sleep(5 * time.Minute)
		require.Equal(t, []string{"call.changed ringing", "call.changed accepted", "call.changed ended"}, r.texts())
	})
}

func TestRemovedRoomEnds(t *testing.T) {
	r, change := newReceiver(t)
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		ada := s.Reader(t, "ada")
		ada.MustMakeRoom("tea", client.RoomSettings{})
		ada.In("tea")
		require.NoError(t, ada.RemoveRoom(t.Context(), "tea"))
		ada.Abort()
		time.Sleep(inprocess.Grace + time.Second)
		var kinds []string
		for _, e := range r.events() {
			kinds = append(kinds, e.Type)
		}
		require.Equal(t, []string{"room.began", "participant.joined", "participant.left", "room.ended"}, kinds)
	})
}
