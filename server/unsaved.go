package server

import (
	"context"
	"time"

	"hubbub/internal/task"
)

const (
	// saveTimeout lets every write buffer retry once, for a database that has just come back.
	saveTimeout = 1500 * time.Millisecond
	savePoll    = 50 * time.Millisecond
)

// addWriteBuffer registers a buffer that is no write queue, so that a shutdown waits for it and reports what it loses.
func (b *base) addWriteBuffer(name string, waiting func() int) { b.queues.Track(name, waiting) }

// awaitSaved waits briefly until the write buffers are empty.
func (b *base) awaitSaved(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	b.awaitEmptyBuffers(ctx)
}

// holdUntilSaved waits for the database until ctx ends, and says so if that takes long.
func (b *base) holdUntilSaved(ctx context.Context) {
	b.awaitSaved(ctx)
	if waiting := b.Unsaved(); waiting != nil && ctx.Err() == nil {
		b.log.Warn("waiting for the database until the drain times out", "unsaved", waiting)
		b.awaitEmptyBuffers(ctx)
	}
}

func (b *base) awaitEmptyBuffers(ctx context.Context) {
	for b.Unsaved() != nil {
		if task.Sleep(ctx, savePoll) != nil {
			return
		}
	}
}

// Unsaved returns an error that counts what was accepted but is not in the database, or nil if there is nothing. After
// [Server.Shutdown], it is lost.
func (b *base) Unsaved() error { return b.queues.Unsaved() }
