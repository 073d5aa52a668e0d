package chat

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// A second node keeps a removal while the room is occupied. Only the database keeps a lock beyond that.
func TestModerationInAPersistentRoomIsSavedWhereItCounts(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	start := func(name string, others ...*cluster.Nodes) (*inprocess.Server, *cluster.Nodes) {
		own, db := gossip.Listen(t, nil, name, others...), database.Open(t, storage.Location{Postgres: postgres.URL()})
		s := inprocess.Start(t, func(cfg *server.Config) {
			scenario.TokensOnly(cfg)
			cfg.Nodes, cfg.ClusterKeys, cfg.Storage, cfg.Unlimited = own, [][]byte{gossip.Key}, db, true
		})
		require.NoError(t, own.Start(s.Node.Rooms()))
		return s, own
	}
	s, first := start("a")
	ada := s.Member(t, "ada", testclient.Grants{"admin": true})
	ada.MustMakeRoom("court", client.RoomSettings{})
	ada.In("court")
	s.Reader(t, "bea").In("court")
	unsaved := func(method string, params map[string]any) bool {
		var result struct{ Unsaved bool }
		require.NoError(t, ada.Call(wait.Context(t), method, params, &result))
		return result.Unsaved
	}
	mute := map[string]any{"user": "bea", "action": "mute"}

	assert.True(t, unsaved("moderate", mute), "no second node")
	assert.False(t, unsaved("lock", map[string]any{"locked": true}))

	_, second := start("b", first)
	gossip.Meet(t, first, second)
	wait.Until(t, "the second node has the room", func() bool { return !unsaved("moderate", mute) })
	postgres.Kill()
	assert.True(t, unsaved("lock", map[string]any{"locked": false}), "no database")
	postgres.Restart()
}
