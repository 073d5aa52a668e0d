package echotest

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/netip"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/sfu"
	"hubbub/test/helpers/goroutines"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/testaccess"
)

func TestMain(m *testing.M) { goroutines.Main(m) }

func open(t *testing.T, permits int) *Echoes {
	t.Helper()
	forwarder, err := sfu.New(sfu.Config{MediaIPs: media.Addresses("127.0.0.1"), Workers: 1, Slots: 2})
	require.NoError(t, err)
	tasks := task.NewGroup(
		task.NewGuard(slog.New(slog.DiscardHandler), prometheus.NewCounter(prometheus.CounterOpts{})),
	)
	ctx, cancel := context.WithCancel(t.Context())
	e := New(ctx, Config{SFU: forwarder, Tasks: tasks})
	e.permits = quota.NewPool(permits)
	t.Cleanup(func() {
		cancel()
		tasks.Wait()
		require.Zero(t, e.permits.Used(), "permits are released")
		require.NoError(t, forwarder.Close())
	})
	return e
}

func (e *Echoes) request(t *testing.T, address, offer string) error {
	t.Helper()
	params, err := json.Marshal(map[string]string{"offer": offer})
	require.NoError(t, err)
	who := caller.Caller{
		Guard:    testaccess.Guard(),
		Session:  "s",
		QuotaKey: quota.Key{Network: quota.Network(netip.MustParseAddr(address))},
	}
	continuation, err := e.Module().Methods[0].Begin(t.Context(), who, params)
	require.NoError(t, err)
	_, err = continuation()
	return err
}

func TestEchoQuotaIsolatesFloodingNetwork(t *testing.T) {
	t.Parallel()
	e := open(t, 6)
	for range 3 {
		require.NoError(t, e.request(t, "192.0.2.1", media.Offer(1)))
	}
	var refused *wire.Error
	require.ErrorAs(t, e.request(t, "192.0.2.1", media.Offer(1)), &refused)
	require.Equal(t, 429, refused.Code)
	require.NoError(t, e.request(t, "192.0.2.2", media.Offer(1)))
}

func TestBadOfferReleasesPermit(t *testing.T) {
	t.Parallel()
	e := open(t, 2)
	for range 3 {
		require.ErrorIs(t, e.request(t, "192.0.2.1", "v=0"), sfu.ErrBadOffer)
	}
	require.NoError(t, e.request(t, "192.0.2.1", media.Offer(1)))
}
