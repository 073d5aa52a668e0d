package storage_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestRefusedWriteShowsInHealth(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		require.Equal(t, storage.Health{Up: true}, db.Health(t.Context()))
		statements := []string{
			`PRAGMA max_page_count = 1`,
			`INSERT INTO settings (name, value) VALUES ('big', hex(zeroblob(4000000)))`,
		}
		if db.Postgres() {
			statements = []string{`DO $$ BEGIN RAISE SQLSTATE '53100'; END $$`}
		}
		err := db.Write(t.Context(), func(q storage.Querier) (err error) {
			for _, statement := range statements {
				_, err = q.ExecContext(t.Context(), statement)
			}
			return err
		})
		require.ErrorIs(t, err, storage.ErrUnavailable)
		require.ErrorContains(t, err, "is full")
		require.Equal(t, storage.Health{Full: true}, db.Health(t.Context()))
	})
}
