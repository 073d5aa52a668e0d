// Package tasks provides goroutine groups that stop with the test.
package tasks

import (
	"context"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/internal/task"
)

// Group returns a goroutine group and a context that is canceled on test cleanup.
func Group(t testing.TB) (context.Context, *task.Group) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	all := task.NewGroup(
		task.NewGuard(slog.New(slog.DiscardHandler), prometheus.NewCounter(prometheus.CounterOpts{Name: "panics"})),
	)
	t.Cleanup(func() { cancel(); all.Wait() })
	return ctx, all
}
