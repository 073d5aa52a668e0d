package storage_test

import (
	"database/sql"
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

// createDatabase runs statements that create the database name, and returns its location.
func createDatabase(t *testing.T, name string, statements ...string) storage.Location {
	t.Helper()
	url := database.PostgresURL(t)
	admin, err := sql.Open("pgx", url)
	require.NoError(t, err)
	for _, statement := range statements {
		_, err := admin.ExecContext(t.Context(), statement)
		require.NoError(t, err)
	}
	require.NoError(t, admin.Close())
	return storage.Location{Postgres: regexp.MustCompile(`/test\d+\?`).ReplaceAllString(url, "/"+name+"?")}
}

func TestWrongEncodingIsRefusedUnlessInUse(t *testing.T) {
	t.Parallel()
	at := createDatabase(t, "latin", `CREATE DATABASE latin TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'`)
	var logged strings.Builder
	log := slog.New(slog.NewTextHandler(&logged, nil))
	_, err := storage.OpenAsync(t.Context(), at, log)
	require.ErrorIs(t, err, storage.ErrRefused)
	require.ErrorContains(t, err, "not UTF8 but LATIN1")

	old, err := storage.OpenOld(t.Context(), at, 110)
	require.NoError(t, err)
	require.NoError(t, old.Close())
	db, err := storage.Open(t.Context(), at, log)
	require.NoError(t, err)
	require.ErrorIs(t, db.CheckEncoding(t.Context()), storage.ErrEncoding)
	require.NoError(t, db.Close())
	require.Contains(t, logged.String(), "LATIN1")
}

func TestUserWhoDoesNotOwnTheDatabaseGetsAHint(t *testing.T) {
	t.Parallel()
	at := createDatabase(t, "borrowed", `CREATE USER borrower`, `CREATE DATABASE borrowed`)
	owner, err := sql.Open("pgx", at.Postgres)
	require.NoError(t, err)
	_, err = owner.ExecContext(
		t.Context(),
		`REVOKE CREATE ON SCHEMA public FROM PUBLIC`,
	) // the default since version 15
	require.NoError(t, err)
	require.NoError(t, owner.Close())
	at.Postgres = strings.Replace(at.Postgres, "hubbub@", "borrower@", 1)
	_, err = storage.Open(t.Context(), at, slog.New(slog.DiscardHandler))
	require.ErrorContains(t, err, "OWNER TO")
}
