package mirror_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/mirror"
	"hubbub/cluster/node"
)

// numbered is a cache of a table with change numbers.
type numbered struct {
	last  int64
	loads []int64 // after which number
}

func (c *numbered) Load(_ context.Context, after int64) (int64, error) {
	c.loads = append(c.loads, after)
	return c.last, nil
}

func (*numbered) Copy(context.Context, node.Process, time.Time) error { return nil }

func TestEverythingIsReadAgainWhenTheDatabaseHasLostCommits(t *testing.T) {
	cache := &numbered{last: 7}
	m := mirror.New(mirror.Config{Log: slog.New(slog.DiscardHandler)}, cache)
	require.NoError(t, m.Refresh(t.Context()))
	cache.last = 5
	require.NoError(t, m.Refresh(t.Context()))
	require.NoError(t, m.Refresh(t.Context()))
	require.Equal(t, []int64{0, 7, 0, 5}, cache.loads)
}
