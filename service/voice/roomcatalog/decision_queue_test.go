package roomcatalog

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/storage/person"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/test/helpers/database"
)

// queueing returns a catalog with the room "tea", whose decisions are written only by Flush.
func queueing(t *testing.T) *Decisions {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	r := newDecisions(&Catalog{log: log, cfg: Config{
		Storage: database.File(t), Queues: behind.NewSet(&task.Guard{}, nil, log), Changed: func() {},
		Nodes: cluster.Standalone(node.Process{}),
	}})
	tea := roomdb.Room{Name: "tea", CreatedAt: time.Now()}
	require.NoError(t, r.cfg.Storage.Write(t.Context(), func(q storage.Querier) (err error) {
		tea.Key, err = roomdb.Create(t.Context(), q, tea, person.Person{ID: "ada", Name: "Ada"})
		return err
	}))
	all := newCatalogBuilder(emptyCatalog(nil, true))
	all.setRoom(tea)
	r.current.Store(&all.catalog)
	return r
}

func promote(r *Decisions, user string) {
	r.Moderated("tea", identity.Identity{User: identity.User{ID: "ada"}},
		room.ModerationRequest{Action: room.SetRole, Role: room.Host},
		live.Person{Participant: room.Participant{User: user}}, "", time.Now())
}

func TestAwaitSavedReportsWhetherTheDatabaseHasADecision(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := queueing(t)
		saved := func(name string) bool {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			return r.AwaitSaved(ctx, name, time.Now())
		}
		require.False(t, saved("ephemeral"))
		promote(r, "bea")
		require.False(t, saved("tea"), "nothing writes it")
		flushed := make(chan error)
		time.AfterFunc(time.Millisecond, func() { flushed <- r.decisions.Flush(t.Context()) })
		require.True(t, saved("tea"))
		require.NoError(t, <-flushed)

		for range maxUnsaved + 1 {
			promote(r, "bea")
		}
		require.NoError(t, r.decisions.Flush(t.Context()))
		require.False(t, saved("tea"), "the last one was refused")
		time.Sleep(time.Second)
		require.True(t, saved("tea"), "none was lost since")
	})
}

func TestErasureRevokesARoleThatIsOnlyQueued(t *testing.T) {
	t.Parallel()
	r := queueing(t)
	promote(r, "bea")
	promote(r, "cem")
	r.cfg.Queues.Fence("bea")
	require.NoError(t, r.decisions.Flush(t.Context()))
	roles := r.current.Load().byName["tea"].people
	require.NotContains(t, roles, "bea")
	require.Equal(t, roleHost, roles["cem"].Role)
	var stored int
	database.Scan(t, r.cfg.Storage, &stored, `SELECT count(*) FROM people WHERE id = 'bea'`)
	require.Zero(t, stored)
}
