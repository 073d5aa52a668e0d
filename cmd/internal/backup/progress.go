package backup

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// progressInterval is the time between progress lines.
	progressInterval = 2 * time.Second
	// workers is the number of uploads that are handled concurrently.
	workers = 8
)

// Progress receives the state of a step, possibly from several goroutines. total is 0 if unknown. It may be nil.
type Progress func(step string, done, total int64)

// PrintProgress returns a Progress that prints a line every two seconds, and so nothing for quick work.
func PrintProgress(to io.Writer) Progress {
	var mu sync.Mutex
	began := time.Now()
	printed := began
	return func(step string, done, total int64) {
		mu.Lock()
		defer mu.Unlock()
		if time.Since(printed) < progressInterval {
			return
		}
		if printed = time.Now(); total > 0 {
			step += fmt.Sprintf(": %d of %d", done, max(done, total))
		}
		fmt.Fprintf(to, "%s (%s)\n", step, time.Since(began).Round(time.Second))
	}
}

func (p Progress) report(step string, done, total int64) {
	if p != nil {
		p(step, done, total)
	}
}

// During reports a step for as long as f runs.
func (p Progress) During(step string, f func() error) error {
	if p == nil {
		return f()
	}
	ended := make(chan error, 1)
	go func() { ended <- f() }()
	ticker := time.NewTicker(progressInterval / 8)
	defer ticker.Stop()
	for {
		select {
		case err := <-ended:
			return err
		case <-ticker.C:
			p(step, 0, 0)
		}
	}
}

// each calls f concurrently for the numbers below n, until one call fails.
func (p Progress) each(ctx context.Context, step string, n int, f func(ctx context.Context, i int) error) error {
	var done atomic.Int64
	var heartbeat Progress // also while one large file is copied
	if p != nil {
		heartbeat = func(string, int64, int64) { p(step, done.Load(), int64(n)) }
	}
	return heartbeat.During(step, func() error {
		group, running := errgroup.WithContext(ctx)
		group.SetLimit(workers)
		for i := 0; i < n && running.Err() == nil; i++ {
			group.Go(func() error {
				err := f(running, i)
				p.report(step, done.Add(1), int64(n))
				return err
			})
		}
		if err := group.Wait(); err != nil {
			return err
		}
		return ctx.Err()
	})
}
