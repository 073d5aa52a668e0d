package chat

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/wait"
)

// Each time the room reopens, another node may own it, while the last one is still storing its events.
func TestWebhooksEndARoomThatReopensAtOnce(t *testing.T) {
	t.Parallel()
	const rooms, visits = 4, 30
	r, change := newReceiver(t)
	url := database.PostgresURL(t)
	var nodes []*cluster.Nodes
	var servers []*inprocess.Server
	for _, name := range []string{"a", "b", "c"} {
		own, db := gossip.Listen(t, nil, name, nodes...), database.Open(t, storage.Location{Postgres: url})
		s := inprocess.Start(t, func(cfg *server.Config) {
			change(cfg)
			cfg.Nodes, cfg.ClusterKeys, cfg.Storage, cfg.Unlimited = own, [][]byte{gossip.Key}, db, true
		})
		require.NoError(t, own.Start(s.Node.Rooms()))
		nodes, servers = append(nodes, own), append(servers, s)
	}
	gossip.Meet(t, nodes...)
	var all sync.WaitGroup
	for room := range rooms {
		var visitors []*person
		for i, s := range servers {
			visitors = append(visitors, s.Reader(t, fmt.Sprintf("visitor%d-%d", room, i)))
		}
		all.Go(func() {
			for visit := range visits {
				p := visitors[visit%len(visitors)]
				joined := p.TryJoin(fmt.Sprint("room", room))
				_, sent := p.Chat(wait.Context(t), "hello", "")
				assert.NoError(t, errors.Join(joined, sent, p.LeaveRoom(wait.Context(t))))
			}
		})
	}
	all.Wait()
	wait.Until(t, "all events are delivered", func() bool {
		var waiting int
		database.Scan(t, servers[0].DB, &waiting, `SELECT count(*) FROM webhook_events WHERE taken_at IS NULL`)
		left := slices.DeleteFunc(r.events(), func(e event) bool { return e.Type != "participant.left" })
		return len(left) >= rooms*visits && waiting == 0
	})

	inside, open := make(map[string]int), make(map[string]bool)
	for _, e := range r.events() {
		room := e.Data.Room
		switch e.Type {
		case "room.began", "room.ended":
			require.Equal(t, e.Type == "room.ended", open[room], "%s is not paired", e)
			require.Zero(t, inside[room], e)
			open[room] = !open[room]
		case "participant.joined":
			require.True(t, open[room], "%s is outside the room's life", e)
			inside[room]++
		case "participant.left":
			inside[room]--
		}
	}
	for room, isOpen := range open {
		require.False(t, isOpen, "%s has not ended", room)
	}
	// The visits of a room do not overlap, so each is one life of the room.
	visit := []string{"room.began", "participant.joined", "message.created", "participant.left", "room.ended"}
	byRoom := make(map[string][]string)
	for _, e := range r.events() {
		byRoom[e.Data.Room] = append(byRoom[e.Data.Room], e.Type)
	}
	for room, got := range byRoom {
		require.Equal(t, slices.Repeat(visit, visits), got, room)
	}
}
