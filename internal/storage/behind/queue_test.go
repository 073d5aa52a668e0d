package behind_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/task"
	"hubbub/test/helpers/database"
)

var errRejected = errors.New("rejected")

// fixture has a queue of items of the form "user text". Its store rejects the text "bad".
type fixture struct {
	*behind.Queue[string]

	set     *behind.Set
	metrics *prometheus.Registry

	mu      sync.Mutex
	failure error
	batches [][]string
	results map[string]error
}

func newFixture(change func(*behind.Config[string])) *fixture {
	log := slog.New(slog.DiscardHandler)
	f := &fixture{metrics: prometheus.NewRegistry(), results: make(map[string]error)}
	f.set = behind.NewSet(task.NewGuard(log, prometheus.NewCounter(prometheus.CounterOpts{Name: "panics"})),
		f.metrics, log)
	cfg := behind.Config[string]{
		Name: "test items", Limit: 3, Batch: 2, Write: f.write,
		Redact: func(item string, erased func(string) bool) (string, bool) {
			user, text, _ := strings.Cut(item, " ")
			if erased(user) {
				return "nobody " + text, text == "ban"
			}
			return item, true
		},
		Done: func(item string, err error) {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.results[item] = err
		},
	}
	if change != nil {
		change(&cfg)
	}
	f.Queue = behind.New(f.set, cfg)
	return f
}

func (f *fixture) write(_ context.Context, batch []string, _ behind.Commit) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.failure != nil:
		return f.failure
	case slices.Contains(batch, "ada bad"):
		return errRejected
	case slices.Contains(batch, "ada panic"):
		panic("test")
	}
	f.batches = append(f.batches, batch)
	return nil
}

func (f *fixture) fail(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.failure = err
}

// run starts the queue, and returns a function that shuts it down.
func (f *fixture) run(t *testing.T) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { f.Run(ctx) })
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return stop
}

func (f *fixture) add(items ...string) (last *behind.Receipt) {
	for _, item := range items {
		last, _ = f.Add(item)
	}
	return last
}

// measured returns the queue's length and losses as its metrics report them.
func (f *fixture) measured(t *testing.T) [2]float64 {
	t.Helper()
	all, err := f.metrics.Gather()
	require.NoError(t, err)
	require.Equal(t, "test_items", all[0].GetMetric()[0].GetLabel()[0].GetValue())
	return [2]float64{all[0].GetMetric()[0].GetGauge().GetValue(), all[1].GetMetric()[0].GetCounter().GetValue()}
}

func TestItemsOutlastAnOutageInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(nil)
		f.fail(storage.ErrUnavailable)
		f.run(t)
		receipt := f.add("ada 1", "ada 2", "ada 3")
		require.ErrorIs(t, receipt.Wait(t.Context()), storage.ErrUnavailable)
		require.ErrorIs(t, f.Flush(t.Context()), storage.ErrUnavailable)
		time.Sleep(time.Minute)
		require.ErrorContains(t, f.set.Unsaved(), "test items: 3")
		require.Equal(t, [2]float64{3, 0}, f.measured(t))

		f.fail(nil)
		time.Sleep(2 * time.Second)
		require.NoError(t, receipt.Wait(t.Context()))
		require.NoError(t, f.set.Unsaved())
		require.NoError(t, f.add("ada 4").Wait(t.Context()), "the outage is over")
		require.Equal(t, [][]string{{"ada 1", "ada 2"}, {"ada 3"}, {"ada 4"}}, f.batches)
	})
}

func TestFullQueueRefusesWithinAClass(t *testing.T) {
	t.Parallel()
	f := newFixture(func(cfg *behind.Config[string]) { cfg.Class = func(item string) string { return item[:3] } })
	f.add("ada 1", "ada 2", "ada 3")
	receipt, accepted := f.Add("ada 4")
	require.False(t, accepted)
	require.ErrorIs(t, receipt.Wait(t.Context()), behind.ErrFull)
	f.add("bea 1")
	require.Equal(t, []string{"ada 1", "ada 2", "ada 3", "bea 1"}, f.Items())
	require.Equal(t, [2]float64{4, 1}, f.measured(t))
}

func TestEvictionSparesTheBatchBeingWritten(t *testing.T) {
	t.Parallel()
	var f *fixture
	f = newFixture(func(cfg *behind.Config[string]) {
		cfg.Overflow = behind.EvictOldest
		cfg.Write = func(ctx context.Context, batch []string, commit behind.Commit) error {
			if batch[0] == "ada 2" {
				f.add("ada 5")
			}
			return f.write(ctx, batch, commit)
		}
	})
	first := f.add("ada 1")
	f.add("ada 2", "ada 3", "ada 4")
	require.ErrorIs(t, first.Wait(t.Context()), behind.ErrFull)
	require.NoError(t, f.Flush(t.Context()))
	require.Equal(t, map[string]error{"ada 1": behind.ErrFull, "ada 2": nil, "ada 3": nil, "ada 4": behind.ErrFull},
		f.results)
	require.Equal(t, []string{"ada 5"}, f.Items())
}

func TestRejectedItemIsDroppedAlone(t *testing.T) {
	t.Parallel()
	for _, item := range []string{"ada bad", "ada panic"} {
		f := newFixture(nil)
		bad := f.add("ada 1", item)
		f.add("ada 3")
		require.NoError(t, f.Flush(t.Context()))
		require.Error(t, bad.Wait(t.Context()))
		require.Equal(t, [][]string{{"ada 1"}, {"ada 3"}}, f.batches)
		require.Equal(t, [2]float64{0, 1}, f.measured(t))
	}
}

func TestPartialWriteIsNotRepeated(t *testing.T) {
	t.Parallel()
	f := newFixture(nil)
	f.fail(behind.PartialError{Written: 1, Err: storage.ErrUnavailable})
	first := f.add("ada 1")
	f.add("ada 2")
	require.ErrorIs(t, f.Flush(t.Context()), storage.ErrUnavailable)
	require.NoError(t, first.Wait(t.Context()))
	require.Equal(t, []string{"ada 2"}, f.Items())
}

func TestFenceRedactsOnlyEarlierItems(t *testing.T) {
	t.Parallel()
	f := newFixture(func(cfg *behind.Config[string]) { cfg.Limit, cfg.Batch = 10, 10 })
	dropped := f.add("bea hello", "ada ban", "ada hello")
	f.set.Fence("ada")
	f.add("ada again")
	require.NoError(t, f.Flush(t.Context()))
	require.Equal(t, [][]string{{"bea hello", "nobody ban", "ada again"}}, f.batches)
	require.ErrorIs(t, dropped.Wait(t.Context()), behind.ErrErased)
	require.Equal(t, [2]float64{0, 0}, f.measured(t), "an erasure is no loss")
}

func TestFenceRollsBackTheWriteInProgress(t *testing.T) {
	t.Parallel()
	db := database.File(t)
	database.Exec(t, db, `CREATE TABLE items (item TEXT)`)
	var f *fixture
	f = newFixture(func(cfg *behind.Config[string]) {
		cfg.DB = db
		cfg.Write = func(ctx context.Context, batch []string, commit behind.Commit) error {
			return commit(func(q storage.Querier) error {
				if batch[0] == "ada hello" {
					f.set.Fence("ada")
				}
				_, err := q.ExecContext(ctx, `INSERT INTO items VALUES ($1)`, strings.Join(batch, ","))
				return err
			})
		}
	})
	f.add("ada hello", "bea hello")
	require.NoError(t, f.Flush(t.Context()))
	var stored string
	database.Scan(t, db, &stored, `SELECT group_concat(item) FROM items`)
	require.Equal(t, "bea hello", stored)
}

// hang is a database that never responds.
func hang(cfg *behind.Config[string]) {
	cfg.Write = func(ctx context.Context, _ []string, _ behind.Commit) error {
		<-ctx.Done()
		return ctx.Err()
	}
}

func TestWaitsEndWithTheirContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(hang)
		f.run(t)
		f.add("ada 1")
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.NoError(t, f.Wait(ctx, func(item string) bool { return item == "bea 1" }))
		require.ErrorIs(t, f.Wait(ctx, func(item string) bool { return item == "ada 1" }), context.DeadlineExceeded)
		require.ErrorIs(t, f.set.Settle(ctx, "bea"), context.DeadlineExceeded, "a write is in progress")
	})
}

func TestShutdownWritesOnceMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(nil)
		f.fail(storage.ErrUnavailable)
		stop := f.run(t)
		f.add("ada 1")
		synctest.Wait()
		f.fail(nil)
		stop()
		require.Equal(t, [][]string{{"ada 1"}}, f.batches)
	})
}

func TestShutdownReportsWhatAHangingDatabaseLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(hang)
		expendable := newFixture(func(cfg *behind.Config[string]) { cfg.Expendable = true })
		stop := f.run(t)
		f.add("ada 1")
		expendable.add("ada 1")
		began := time.Now()
		stop()
		require.Equal(t, time.Second, time.Since(began))
		require.ErrorContains(t, f.set.Unsaved(), "test items: 1")
		require.NoError(t, expendable.set.Unsaved())
	})
}

func TestPrepareIsRetriedBeforeTheFirstWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ready := time.Now().Add(time.Minute)
		f := newFixture(func(cfg *behind.Config[string]) {
			cfg.Prepare = func() error {
				if time.Now().Before(ready) {
					return storage.ErrUnavailable
				}
				return nil
			}
		})
		f.run(t)
		receipt := f.add("ada 1")
		require.ErrorIs(t, receipt.Wait(t.Context()), storage.ErrUnavailable)
		time.Sleep(time.Minute + time.Second)
		require.NoError(t, receipt.Wait(t.Context()))
	})
}

func TestErasureIsRememberedForWritesOutsideAQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		set, before := newFixture(nil).set, time.Now()
		time.Sleep(time.Second)
		set.Fence("ada")
		require.True(t, set.ErasedSince("ada", before))
		require.False(t, set.ErasedSince("ada", time.Now()))
		require.False(t, set.ErasedSince("bea", before))
		time.Sleep(behind.ErasureMemory + time.Second)
		set.Fence("bea")
		require.False(t, set.ErasedSince("ada", before))
	})
}
