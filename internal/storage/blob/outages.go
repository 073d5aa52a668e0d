package blob

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

// LogOutages returns a Store that logs when reads or writes start to fail with ErrUnavailable or ErrFull, and
// when they work again.
func LogOutages(s Store, log *slog.Logger) Store {
	return &logged{Store: s, log: log, warnings: rate.NewLimiter(rate.Every(time.Minute), 10)}
}

type logged struct {
	Store

	log      *slog.Logger
	warnings *rate.Limiter // for a store that fails intermittently
	// These say that an outage was logged. They are separate because a key may be allowed only one.
	reads, writes atomic.Bool
}

func (l *logged) observe(failing *atomic.Bool, operation string, err error) {
	switch {
	case errors.Is(err, ErrUnavailable), errors.Is(err, ErrFull):
		if !failing.Load() && l.warnings.Allow() && !failing.Swap(true) {
			event := "file storage unavailable"
			if errors.Is(err, ErrFull) {
				event = "file storage is full"
			}
			l.log.Warn(event, "operation", operation, "err", err)
		}
	case err == nil && failing.CompareAndSwap(true, false):
		l.log.Info("file storage available again", "operation", operation)
	}
}

// Create implements Store. Its success ends no outage, since a bucket's temporary files are local.
func (l *logged) Create() (*os.File, error) {
	file, err := l.Store.Create()
	if err != nil {
		l.observe(&l.writes, "write", err)
	}
	return file, err
}

// Put implements Store.
func (l *logged) Put(ctx context.Context, key string, from *os.File) error {
	err := l.Store.Put(ctx, key, from)
	l.observe(&l.writes, "write", err)
	return err
}

// Get implements Store.
func (l *logged) Get(ctx context.Context, key string, offset int64) (io.ReadCloser, error) {
	content, err := l.Store.Get(ctx, key, offset)
	l.observe(&l.reads, "read", err)
	return content, err
}
