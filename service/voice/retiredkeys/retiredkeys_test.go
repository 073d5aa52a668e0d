package retiredkeys

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/records"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/quota"
	"hubbub/test/helpers/tasks"
)

func newKeys(t *testing.T, store Records) *Keys {
	t.Helper()
	ctx, group := tasks.Group(t)
	return New(ctx, Config{
		Records: store, Nodes: cluster.Standalone(node.Process{}), Tasks: group, Log: slog.New(slog.DiscardHandler),
	})
}

func from(network string) quota.Key { return quota.Key{Network: netip.MustParsePrefix(network)} }

func TestQuotaIsPerAddressAndReturnsOnExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys, flooder := newKeys(t, nil), from("192.0.2.1/32")
		for i := range capacity {
			keys.Retire(t.Context(), "flood", strconv.Itoa(i), flooder)
		}
		keys.Retire(t.Context(), "tea", "A", from("192.0.2.2/32"))
		require.False(t, keys.IsRetired("flood", strconv.Itoa(capacity-1)))

		time.Sleep(Retention - time.Minute)
		require.True(t, keys.IsRetired("tea", "A"))
		time.Sleep(2 * sweepInterval)
		require.False(t, keys.IsRetired("tea", "A"))
		keys.Retire(t.Context(), "flood", "again", flooder)
		require.True(t, keys.IsRetired("flood", "again"))
	})
}

// flakyRecords fails until it is available, and then keeps the last record.
type flakyRecords struct {
	available atomic.Bool
	stored    atomic.Pointer[records.Record]
}

func (*flakyRecords) Get(records.Kind, string, string) (records.Record, bool) {
	return records.Record{}, false
}

func (r *flakyRecords) WriteShared(_ context.Context, _ quota.Key, all ...records.Record) error {
	if !r.available.Load() {
		return errors.New("unavailable")
	}
	r.stored.Store(&all[0])
	return nil
}

func TestKeyIsRefusedDuringAnOutageAndStoredAfterIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &flakyRecords{}
		keys, expires := newKeys(t, store), time.Now().Add(Retention).UnixMilli()
		keys.Retire(t.Context(), "tea", "A", from("192.0.2.1/32"))
		time.Sleep(time.Minute)
		require.True(t, keys.IsRetired("tea", "A"))
		require.Equal(t, 1, keys.Unsaved())

		store.available.Store(true)
		time.Sleep(2 * retryInterval)
		require.Zero(t, keys.Unsaved())
		require.Equal(t, expires, store.stored.Load().Expires)
	})
}
