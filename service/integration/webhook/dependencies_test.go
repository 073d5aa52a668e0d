package webhook

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/service/integration/webhook/webhookdb"
	"hubbub/service/voice/call"
	"hubbub/test/helpers/database"
)

// fakeCluster has one room, and records what Sync does with it.
type fakeCluster struct {
	rpc.Peers

	remote bool
	steps  []string
}

func (c *fakeCluster) FlushEvents(context.Context, string) (owner node.Process, remote bool) {
	c.steps = append(c.steps, "flush")
	return node.Process{Name: "owner"}, c.remote
}

func (c *fakeCluster) Request(_ context.Context, to node.Process, _ string, _ []byte) ([]byte, error) {
	c.steps = append(c.steps, to.Name)
	return []byte("{}"), nil
}

func TestSyncWaitsForTheOwnerNodeOnlyIfOrderMatters(t *testing.T) {
	t.Parallel()
	shared := new(storage.DB)
	for _, c := range []struct {
		name   string
		events []string
		remote bool
		db     *storage.DB
		want   []string
	}{
		{"only messages", []string{"message"}, true, shared, nil},
		{"only participants", []string{"participant"}, true, shared, nil},
		{"local room", nil, false, shared, []string{"flush"}},
		{"remote room", nil, true, shared, []string{"flush", "owner"}},
		{"remote room with a queue of its own", nil, true, nil, []string{"flush"}},
	} {
		cluster := &fakeCluster{remote: c.remote}
		h := &Hooks{
			Config:         Config{Nodes: cluster, Storage: c.db},
			rooms:          cluster,
			ordersMessages: wantsMessagesAndPresence(Receiver{Events: c.events}),
		}
		h.Sync(t.Context(), "tea")
		require.Equal(t, c.want, cluster.steps, c.name)
	}
}

type fakeCalls struct {
	state call.State
	err   error
}

func (c fakeCalls) Get(context.Context, string) (call.Result, error) {
	return call.Result{Call: call.Object{State: c.state}}, c.err
}

func TestMaintenanceEndsUnreportedCalls(t *testing.T) {
	t.Parallel()
	store := webhookdb.New(database.File(t))
	open := webhookdb.Call{ID: "c", Stage: webhookdb.Accepted, Owner: "self", Body: `{"id":"c"}`}
	require.NoError(t, store.Write(t.Context(), func(q storage.Querier) error {
		_, err := webhookdb.AdvanceCall(t.Context(), q, open, time.Now())
		return err
	}))
	for _, c := range []struct {
		name  string
		calls fakeCalls
		ended []int // in each run
	}{
		{"going on", fakeCalls{state: call.Accepted}, []int{0, 0}},
		{"ended", fakeCalls{state: call.Ended}, []int{1}},
		{"missing twice", fakeCalls{err: wire.NotFound("no such call")}, []int{0, 1}},
		{"store unavailable", fakeCalls{err: wire.Unavailable("no store")}, []int{0, 0}},
	} {
		h := &Hooks{ctx: t.Context(), store: store, self: "self", calls: c.calls}
		for _, want := range c.ended {
			notes, err := h.endedCalls()
			require.NoError(t, err, c.name)
			require.Len(t, notes, want, c.name)
		}
	}
}
