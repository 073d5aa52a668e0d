package audit

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/task"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/test/helpers/database"
)

func TestEntryCountsOmittedEventsOfItsClass(t *testing.T) {
	t.Parallel()
	l := New(t.Context(), Config{
		DB:        database.Open(t, storage.Location{Memory: true}),
		Retention: time.Hour,
		Queues:    behind.NewSet(&task.Guard{}, nil, slog.New(slog.DiscardHandler)),
		Tasks:     task.NewGroup(&task.Guard{}),
		Log:       slog.New(slog.DiscardHandler),
	})
	l.add(auditdb.Event{Class: auditdb.User, Action: "over.limit"}, false)
	l.Record(auditdb.Event{Class: auditdb.Admin, Action: "by.admin"})
	l.Record(auditdb.Event{Class: auditdb.User, Action: "by.user"})
	entries, err := l.List(t.Context(), auditdb.Query{Limit: 10})
	require.NoError(t, err)
	require.Len(t, entries, 2)
	require.Equal(t, "by.user", entries[0].Action)
	require.EqualValues(t, 1, entries[0].Details["omitted"])
	require.Empty(t, entries[1].Details)
}

func TestErasureRemovesLoginsFromQueuedEvents(t *testing.T) {
	t.Parallel()
	log := slog.New(slog.DiscardHandler)
	queues := behind.NewSet(&task.Guard{}, nil, log)
	l := New(t.Context(), Config{
		DB: database.File(t), Retention: time.Hour, Queues: queues, Log: log,
		Tasks: task.NewGroupWithoutLoops(&task.Guard{}),
	})
	for _, user := range []string{"ada", "bea"} {
		l.Record(auditdb.Event{
			Class: auditdb.Admin, Action: "account.login_changed", Actor: user, Details: map[string]any{"login": user},
		})
	}
	queues.Fence("ada")
	entries, err := l.List(t.Context(), auditdb.Query{Limit: 10})
	require.NoError(t, err)
	require.Len(t, entries, 2)
	require.Equal(t, map[string]any{"login": "bea"}, entries[0].Details)
	require.Empty(t, entries[1].Details)
}
