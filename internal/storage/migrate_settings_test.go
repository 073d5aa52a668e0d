package storage_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
)

func TestMigrationKeepsAUsedServerOpen(t *testing.T) {
	withOldSchema(t, 110, func(t *testing.T, at storage.Location, old *storage.DB) {
		database.Exec(t, old, `INSERT INTO settings (name, value) VALUES ('signing key', '00')`)
		database.Exec(
			t,
			old,
			`INSERT INTO links (id, secret, kind, rooms, created_at) VALUES ('l', $1, 'invite', '[]', 1)`,
			accountdb.Hash("secret"),
		)
		require.NoError(t, old.Close())

		store := accountdb.New(database.Open(t, at))
		settings, err := store.Settings(t.Context())
		require.NoError(t, err)
		require.Equal(t, "members", settings[accountdb.RoomCreation])
		require.Equal(t, "all", settings[accountdb.Transcription])
		link, err := store.Link(t.Context(), "secret", time.Now())
		require.NoError(t, err)
		require.Zero(t, link.Issuer)
	})
}

func TestMigrationKeepsTheStricterDefaultsOfSchema126(t *testing.T) {
	withOldSchema(t, 126, func(t *testing.T, at storage.Location, old *storage.DB) {
		database.Exec(t, old, `INSERT INTO settings (name, value) VALUES ('signing key', '00')`)
		require.NoError(t, old.Close())

		settings, err := accountdb.New(database.Open(t, at)).Settings(t.Context())
		require.NoError(t, err)
		require.Equal(t, "moderators", settings[accountdb.RoomCreation])
		require.Equal(t, "members", settings[accountdb.Transcription])
	})
}

func TestNewDatabaseHasNoSettings(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		settings, err := accountdb.New(db).Settings(t.Context())
		require.NoError(t, err)
		require.Empty(t, settings)
	})
}
