package roomcatalog

import (
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/records"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/storage/person"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testrecords"
)

// configuredRooms is a Moderation that reports calls of Configure.
type configuredRooms struct {
	Moderation

	configure func(name string)
}

func (m *configuredRooms) Configure(name string) { m.configure(name) }

// Another node has stored decisions that never reached the room's owner node.
func TestStoredDecisionsReachTheLiveRoom(t *testing.T) {
	t.Parallel()
	ctx, log, at := t.Context(), slog.New(slog.DiscardHandler), nowMillis()
	db, store, live := database.File(t), testrecords.New(t), new(configuredRooms)
	r := New(ctx, Config{
		Nodes: cluster.Standalone(node.Process{}), Storage: db, Records: store, Moderation: live,
		Seats: func(string) []caller.Seat { return nil }, Changed: func() {}, Log: log,
		Watch: func(func()) {}, Reconcile: func(string) {},
		Queues: behind.NewSet(&task.Guard{}, prometheus.NewRegistry(), log),
		Tasks:  task.NewGroupWithoutLoops(&task.Guard{}),
	}).Editor
	var rules room.Rules
	live.configure = func(name string) { rules = r.Policy(name).Rules }
	write := func(f func(storage.Querier) error) {
		t.Helper()
		require.NoError(t, db.Write(ctx, f))
		require.NoError(t, r.mirror.Refresh(ctx))
	}
	host := person.Person{ID: "ada"}
	var key int64
	write(func(q storage.Querier) (err error) {
		key, err = roomdb.Create(ctx, q, roomdb.Room{Name: "tea", CreatedAt: at.Add(-time.Hour)}, host)
		return err
	})

	for role, state := range map[string]room.ModerationState{
		roleBanned: room.StateBanned, roleListener: room.StateListenOnly,
	} {
		write(func(q storage.Querier) error {
			return roomdb.Decide(ctx, q, key, person.Person{ID: role}, roomdb.RoleOverride{Role: role, At: at}, host)
		})
		assert.Contains(t, rules.Decisions, room.Decision{User: role, State: state, Time: at})
	}
	write(func(q storage.Querier) error { return roomdb.Lock(ctx, q, key, true, at) })
	assert.True(t, rules.Locked)
	assert.Equal(t, at, rules.LockedAt)
	require.NoError(t, store.Write(ctx, netip.Prefix{}, muteRecord(key, "eve", "Eve", "", at, 0)))
	assert.Equal(t, []room.Decision{{User: "eve", State: room.StateServerMuted, Time: at}}, rules.Mutes)

	live.configure = func(string) { t.Error("nothing has changed in the room") }
	require.NoError(t, r.mirror.Refresh(ctx))
	require.NoError(t, store.Write(ctx, netip.Prefix{}, records.Record{Kind: "status", Owner: "eve", Value: "away"}))
}
