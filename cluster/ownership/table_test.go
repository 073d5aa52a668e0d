package ownership

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

const retention = 20 * time.Second

func TestMergeOutcomes(t *testing.T) {
	table := NewTable(2, retention, start)
	merge := func(c Claim, want Outcome) {
		t.Helper()
		kept, _ := table.Get(c.Room)
		assert.Equal(t, want, table.Merge(c, retention, start), "merging %+v", c)
		if want == Added {
			kept = c
		}
		now, _ := table.Get(c.Room)
		assert.Equal(t, kept, now, "after merging %+v", c)
	}
	merge(Claim{Room: "a", Owner: node.Process{Name: "ana", Boot: "1"}, Epoch: 2}, Added)
	merge(Claim{Room: "a", Owner: node.Process{Name: "ana", Boot: "1"}, Epoch: 2}, Known)
	merge(Claim{Room: "a", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: 1}, Known)
	merge(Claim{Room: "a", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: 3}, Added)
	merge(Claim{Room: "b", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: 1}, Added)
	merge(Claim{Room: "c", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: 1}, Refused)
	merge(Claim{Room: "b", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: 2, Released: true}, Added)
	merge(Claim{Room: "b", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: 1}, Known)
	merge(Claim{Room: "b", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: 2}, Added)
	merge(Claim{Room: "b", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: MaxEpoch + 1}, Refused)
	merge(Claim{Room: "b", Owner: node.Process{Name: "", Boot: "1"}, Epoch: 9}, Refused)
}

func TestTombstonesExpire(t *testing.T) {
	table := NewTable(10, retention, start)
	alive := func(node.Process) bool { return true }
	tombstone := Claim{Room: "a", Owner: node.Process{Name: "ana", Boot: "1"}, Epoch: 2, Released: true}
	table.Merge(tombstone, time.Hour, start) // capped at the table's retention
	table.Merge(Claim{Room: "b", Owner: node.Process{Name: "ana", Boot: "1"}, Epoch: 2}, 0, start)

	table.Sweep(start.Add(retention-time.Second), alive)
	_, ok := table.Get("a")
	require.True(t, ok, "a tombstone expired early")
	// Merging it again with a longer TTL must not extend its lifetime.
	for c, ttl := range table.All(start.Add(retention - 2*time.Second)) {
		assert.True(t, !c.Released || ttl == 2*time.Second, "reported lifetime is %v", ttl)
	}
	table.Merge(tombstone, retention, start.Add(retention-time.Second))
	table.Sweep(start.Add(retention), alive)
	_, ok = table.Get("a")
	assert.False(t, ok, "gossip extended a tombstone's lifetime")
	_, ok = table.Get("b")
	assert.True(t, ok && table.Len() == 1, "a held claim was dropped")
}

func TestClaimsOfDeadOwnersExpire(t *testing.T) {
	table := NewTable(10, retention, start)
	gone := map[string]bool{"bo": true}
	alive := func(p node.Process) bool { return !gone[p.Name] }
	table.Merge(Claim{Room: "a", Owner: node.Process{Name: "ana", Boot: "1"}, Epoch: 1}, 0, start)
	table.Merge(Claim{Room: "b", Owner: node.Process{Name: "bo", Boot: "1"}, Epoch: 1}, 0, start)
	table.Sweep(start, alive)
	table.Sweep(start.Add(retention-time.Second), alive)
	require.Equal(t, 2, table.Len(), "a claim of a node that may return was dropped too early")
	gone["bo"] = false
	table.Sweep(start.Add(retention), alive)
	gone["bo"] = true
	table.Sweep(start.Add(retention+time.Second), alive)
	table.Sweep(start.Add(2*retention), alive)
	assert.Equal(t, 2, table.Len(), "the timer was not reset for a node that returned")
	table.Sweep(start.Add(2*retention+time.Second), alive)
	_, ok := table.Get("b")
	assert.True(t, !ok && table.Len() == 1, "claims of a long-departed node are retained")
	// The freed owner index is reused.
	table.Merge(Claim{Room: "c", Owner: node.Process{Name: "cy", Boot: "1"}, Epoch: 1}, 0, start)
	c, _ := table.Get("c")
	assert.True(t, c.Owner.Name == "cy" && len(table.owners) == 2, "%+v of %d owners", c, len(table.owners))
}

// It measures the memory of 100,000 rooms on 16 nodes.
func TestTableMemoryUsage(t *testing.T) {
	const rooms, limit = 100_000, 20 << 20
	before := heap()
	table := NewTable(2*rooms, retention, start)
	for i := range rooms {
		table.Merge(nth(i), 0, start)
	}
	cost := heap() - before
	t.Logf("%d rooms cost %.1f MB, %d bytes each", rooms, float64(cost)/1e6, cost/rooms)
	assert.LessOrEqual(t, cost, uint64(limit))
	runtime.KeepAlive(table)
}

func heap() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// nth returns a claim with realistic names.
func nth(i int) Claim {
	return Claim{
		Room:  fmt.Sprintf("team-meeting-%06d", i),
		Owner: node.Process{Name: fmt.Sprintf("10.0.0.%d:7946", i%16), Boot: "0123456789abcdef"},
		Epoch: 1,
	}
}
