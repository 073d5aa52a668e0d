package server

import (
	"context"
	"fmt"
	"strings"
	"time"

	"hubbub/internal/task"
)

const (
	// saveTimeout lets every write buffer retry once, for a database that has just come back.
	saveTimeout = 1500 * time.Millisecond
	savePoll    = 50 * time.Millisecond
)

// writeBuffer holds accepted data in memory while the database is unavailable.
type writeBuffer struct {
	name    string // of its items, in the plural
	waiting func() int
}

// addWriteBuffer registers a buffer, so that a shutdown waits for it and reports what it loses.
func (b *base) addWriteBuffer(name string, waiting func() int) {
	b.writeBuffers = append(b.writeBuffers, writeBuffer{name, waiting})
}

// awaitSaved waits briefly until the write buffers are empty.
func (b *base) awaitSaved(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	for b.Unsaved() != nil {
		if task.Sleep(ctx, savePoll) != nil {
			return
		}
	}
}

// Unsaved returns an error that counts what was accepted but is not in the database, or nil if there is nothing. After
// [Server.Shutdown], it is lost.
func (b *base) Unsaved() error {
	var counts []string
	for _, buffer := range b.writeBuffers {
		if n := buffer.waiting(); n > 0 {
			counts = append(counts, fmt.Sprintf("%s: %d", buffer.name, n))
		}
	}
	if len(counts) == 0 {
		return nil
	}
	return fmt.Errorf("the database was unavailable or full, and did not store %s", strings.Join(counts, ", "))
}
