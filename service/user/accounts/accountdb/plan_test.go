package accountdb

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestAccountPaginationUsesIndex(t *testing.T) {
	t.Parallel()
	query, args := Query{After: "ada", Limit: 100}.sql()
	plan := database.Plan(t, database.Open(t, storage.Location{Memory: true}), query, args...)
	require.NotContains(t, plan, "SCAN")
	require.NotContains(t, plan, "ORDER BY", "the query sorts all rows")
}
