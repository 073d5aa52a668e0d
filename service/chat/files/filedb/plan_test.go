package filedb

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestReleaseUsesIndex(t *testing.T) {
	t.Parallel()
	require.NotContains(t, database.Plan(t, database.Open(t, storage.Location{Memory: true}), release, 1, 1, 1), "SCAN")
}
