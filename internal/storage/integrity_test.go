package storage_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/database"
)

// TestIntegrityCheckWithAnyPlan has PostgreSQL filter the tables of all schemas before it joins them with their schema,
// as it does by itself with some statistics.
func TestIntegrityCheckWithAnyPlan(t *testing.T) {
	t.Parallel()
	db := database.Open(t, createDatabase(t, "plans", `CREATE DATABASE plans`,
		`ALTER DATABASE plans SET enable_nestloop = off`))
	damage, err := db.CheckIntegrity(t.Context())
	require.NoError(t, err)
	require.Zero(t, damage)
}
