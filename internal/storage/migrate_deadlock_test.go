package storage_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

// The writes of a running node lock tables in another order than a migration. A trigger stands in for them, because
// the victim of a real deadlock depends on timing.
func TestMigrationIsRepeatedAfterDeadlock(t *testing.T) {
	t.Parallel()
	at := storage.Location{Postgres: database.NewPostgres(t).URL()}
	old, err := storage.OpenOld(t.Context(), at, 110)
	require.NoError(t, err)
	database.Exec(t, old, `CREATE SEQUENCE alterations`)
	database.Exec(t, old, `CREATE FUNCTION deadlock() RETURNS event_trigger LANGUAGE plpgsql AS
		'BEGIN IF nextval(''alterations'') IN (2, 5) THEN RAISE deadlock_detected; END IF; END'`)
	database.Exec(t, old,
		`CREATE EVENT TRIGGER deadlock ON ddl_command_end WHEN TAG IN ('ALTER TABLE') EXECUTE FUNCTION deadlock()`)
	require.NoError(t, old.Close())

	var alterations int
	database.Scan(t, database.Open(t, at), &alterations, `SELECT last_value FROM alterations`)
	require.Greater(t, alterations, 5)
}
