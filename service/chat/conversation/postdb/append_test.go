package postdb

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Each simulated database takes a constant time per message.
func TestBatchSizeAdaptsToCommitLatency(t *testing.T) {
	t.Parallel()
	for each, want := range map[time.Duration]batchSize{
		100 * time.Microsecond: maxBatch,
		20 * time.Millisecond:  32,
		100 * time.Millisecond: minBatch,
	} {
		size := initialBatch
		for range 20 {
			took := time.Duration(size) * each
			require.Less(t, took, commitTimeout, "%d posts", size)
			size = size.after(int(size), took)
		}
		require.Equal(t, want, size, "with %s for a post", each)
		require.Equal(t, size, size.after(1, slowCommit/2), "deferred writes change nothing")
	}
}
