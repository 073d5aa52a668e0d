package behind

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/task"
)

const (
	writeTimeout  = 10 * time.Second
	retryInterval = time.Second
	// finalTimeout limits the writes after the start of a shutdown.
	finalTimeout = time.Second
	// warningInterval limits a queue's log messages of one kind.
	warningInterval = time.Minute
)

var (
	errRedactAgain = errors.New("a user was erased during the write")
	errPanic       = errors.New("write panicked")
)

// PartialError is an error of [Config.Write] that concerns only the items after the first Written.
type PartialError struct {
	Written int
	Err     error
}

func (e PartialError) Error() string { return e.Err.Error() }
func (e PartialError) Unwrap() error { return e.Err }

// Run stores items until ctx ends, and then tries once to store the rest.
func (q *Queue[T]) Run(ctx context.Context) {
	// Writes outlast ctx, since one that is interrupted may have been committed, and would be stored twice.
	writing, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(finalTimeout, cancel) })()
	for q.cfg.Prepare != nil && q.report(q.cfg.Prepare()) {
		if task.Sleep(ctx, retryInterval) != nil {
			return
		}
	}
	for {
		last := ctx.Err() != nil
		err := q.Flush(writing)
		switch {
		case last:
			return
		case err != nil:
			_ = task.Sleep(ctx, retryInterval) // the next round handles ctx
		default:
			select {
			case <-q.wake:
			case <-ctx.Done():
			}
		}
	}
}

// Flush writes the items queued so far on the caller's goroutine, without waiting for a retry that is due later. It
// fails only if some are still queued. It must not be called for a queue with [Config.Prepare].
func (q *Queue[T]) Flush(ctx context.Context) error {
	q.mu.Lock()
	newest := q.added
	q.mu.Unlock()
	for suspect := uint64(0); ; {
		if more, err := q.writeNext(ctx, newest, &suspect); !more {
			return err
		}
	}
}

// writeNext writes one batch, unless the entries up to newest have left the queue. Those up to *suspect were in a
// rejected batch, and are written one by one.
func (q *Queue[T]) writeNext(ctx context.Context, newest uint64, suspect *uint64) (more bool, err error) {
	if err := q.acquire(ctx); err != nil {
		return false, err
	}
	defer q.release()
	batch, dropped := q.begin(newest, *suspect)
	q.finish(dropped, ErrErased)
	if len(batch) == 0 {
		q.report(nil)
		return false, nil
	}
	written, err := q.write(ctx, itemsOf(batch))
	retry := q.report(err) || err != nil && ctx.Err() != nil
	switch {
	case err == nil || retry || errors.Is(err, errRedactAgain):
	case len(batch) == 1:
		q.finish(batch, err) // first, since Wait takes an item that is gone for stored
		q.end(1)
		return true, nil
	default:
		*suspect = batch[len(batch)-1].seq
	}
	q.finish(q.end(written), nil)
	if retry {
		return false, err
	}
	return true, nil
}

// begin applies the erasures so far, and returns the next batch.
func (q *Queue[T]) begin(newest, suspect uint64) (batch, dropped []entry[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()
	dropped = q.redact()
	switch {
	case len(q.entries) == 0 || q.entries[0].seq > newest:
	case q.entries[0].seq <= suspect:
		q.inFlight = 1
	default:
		q.inFlight = min(len(q.entries), q.cfg.Batch)
	}
	return slices.Clone(q.entries[:q.inFlight]), dropped
}

// end removes the first entries of the batch. The others may be evicted again.
func (q *Queue[T]) end(n int) []entry[T] {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.inFlight = 0
	return q.take(0, n)
}

// redact requires the lock.
func (q *Queue[T]) redact() (dropped []entry[T]) {
	if q.erased == nil {
		return nil
	}
	kept := make([]entry[T], 0, len(q.entries))
	for _, e := range q.entries {
		if item, keep := q.cfg.Redact(e.item, func(user string) bool { return e.seq <= q.erased[user] }); keep {
			e.item = item
			kept = append(kept, e)
		} else {
			dropped = append(dropped, e)
			q.sizes[e.class]--
		}
	}
	q.entries, q.erased = kept, nil
	return dropped
}

// write returns how many of the items are done with.
func (q *Queue[T]) write(ctx context.Context, items []T) (written int, err error) {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	commit := func(f func(storage.Querier) error) error {
		return q.cfg.DB.Write(ctx, func(tx storage.Querier) error {
			if err := f(tx); err != nil {
				return err
			}
			q.mu.Lock()
			defer q.mu.Unlock()
			if q.erased != nil {
				return errRedactAgain
			}
			return nil
		})
	}
	err = errPanic
	q.set.guard.Run(func() { err = q.cfg.Write(ctx, items, commit) })
	if err == nil {
		return len(items), nil
	}
	partial, _ := errors.AsType[PartialError](err)
	return partial.Written, err
}

// report records whether the result of a write shows an outage.
func (q *Queue[T]) report(err error) (unavailable bool) {
	if unavailable = errors.Is(err, storage.ErrUnavailable); unavailable {
		q.outageWarning.Do(
			func() { q.set.log.Warn("write queue is stalled, retrying", "queue", q.cfg.Name, "err", err) },
		)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	switch stalled := isClosed(q.stalled); {
	case unavailable && !stalled:
		close(q.stalled)
	case stalled && !unavailable:
		q.stalled = make(chan struct{})
	}
	return unavailable
}

func (q *Queue[T]) acquire(ctx context.Context) error {
	select {
	case q.writing <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (q *Queue[T]) release() { <-q.writing }

// fence has the items queued so far redacted before the next write.
func (q *Queue[T]) fence(user string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.entries) == 0 {
		return
	}
	if q.erased == nil {
		q.erased = make(map[string]uint64)
	}
	q.erased[user] = q.added
}
