package storage_test

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/wait"
)

func openPostgres(t *testing.T, url string) *storage.DB {
	t.Helper()
	db, err := storage.Open(t.Context(), storage.Location{Postgres: url}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, db.Close()) })
	return db
}

// A session that has become read-only stands for one on the former primary.
func TestReadOnlyConnectionIsReplaced(t *testing.T) {
	t.Parallel()
	db := openPostgres(t, database.PostgresURL(t))
	require.NoError(t, db.Exec(t.Context(), `SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY`))
	const write = `UPDATE room_changes SET last = last + 1`
	require.ErrorIs(t, db.Exec(t.Context(), write), storage.ErrUnavailable)
	require.NoError(t, db.Exec(t.Context(), write))
}

func TestListOfHostsLeadsToThePrimary(t *testing.T) {
	for url, choosesPrimary := range map[string]bool{
		"postgres://one/hubbub":     false,
		"postgres://one,two/hubbub": true,
	} {
		config, err := storage.PostgresConfig(url)
		require.NoError(t, err)
		require.Equal(t, choosesPrimary, config.ValidateConnect != nil, url)
	}
}

func TestSilentTransactionReleasesItsLocks(t *testing.T) {
	t.Parallel()
	db := openPostgres(t, database.PostgresURL(t))
	const write = `UPDATE room_changes SET last = last + 1`
	silent := true
	_ = db.Write(t.Context(), func(q storage.Querier) error { // it may be repeated, or fail
		_, err := q.ExecContext(t.Context(), write)
		if silent {
			silent = false
			require.NoError(t, err)
			require.NoError(t, db.Exec(wait.Context(t), write), "another node's write")
		}
		return err
	})
}
