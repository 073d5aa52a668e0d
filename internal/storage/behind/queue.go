// Package behind has write-behind queues, for data that is accepted before the database has it.
//
// A [Queue] stores its items in order and in batches, and retries while the database is unavailable. A node's queues
// form a [Set], which exports their metrics, reports what a shutdown loses, and keeps them from storing the data of an
// erased user.
package behind

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"hubbub/internal/storage"
	"hubbub/internal/task"
)

// The reasons, besides the errors of [Config.Write], why an item is not stored.
var (
	ErrFull   = errors.New("write queue full")
	ErrErased = errors.New("user was erased")
)

// Overflow says which item a full queue loses.
type Overflow int

// The overflow policies.
const (
	RefuseNewest Overflow = iota
	EvictOldest
)

// Commit is [storage.DB.Write] for a batch. It rolls back if a user was erased since the batch was redacted.
type Commit func(func(storage.Querier) error) error

// Config configures a Queue. Prepare, Write and Redact are never called concurrently.
type Config[T any] struct {
	Name     string // of the items, in the plural
	DB       *storage.DB
	Limit    int // items that wait, per class
	Overflow Overflow
	Batch    int // items per write
	// Expendable keeps the queue out of the shutdown report, for items that the next start makes up for.
	Expendable bool

	// Class separates items that must not crowd each other out. Optional, and only for RefuseNewest.
	Class func(T) string
	// Prepare is retried like a write, and precedes the first one. Optional.
	Prepare func() error
	// Write stores a batch, and must tolerate a repetition. After [storage.ErrUnavailable] the batch is retried. After
	// another error its items are written one by one, and those that fail are dropped. See also [PartialError].
	Write func(ctx context.Context, batch []T, commit Commit) error
	// Redact returns an item without the data of the users who were erased after it was added, or false to drop it. It
	// runs under the queue's lock.
	Redact func(item T, erased func(user string) bool) (redacted T, keep bool)
	// Done is called once for each accepted item that leaves the queue, with nil if it was stored. It precedes the
	// result of [Receipt.Wait], and must not block. Optional.
	Done func(item T, err error)
}

// Queue is a write-behind queue. It is safe for concurrent use.
type Queue[T any] struct {
	cfg     Config[T]
	set     *Set
	lost    prometheus.Counter
	wake    chan struct{}
	writing chan struct{} // capacity 1: held during a write, which keeps the order

	outageWarning, lossWarning rate.Sometimes

	mu       sync.Mutex
	entries  []entry[T] // oldest first, including the batch being written
	inFlight int        // size of that batch
	added    uint64     // seq of the newest entry
	sizes    map[string]int
	erased   map[string]uint64 // since the last redaction: by user, the seq of the newest entry before the erasure
	stalled  chan struct{}     // closed while the database was unavailable at the last attempt
}

type entry[T any] struct {
	*Receipt

	item  T
	class string
	seq   uint64
}

// New adds a queue to a set. The caller starts [Queue.Run].
func New[T any](set *Set, cfg Config[T]) *Queue[T] {
	q := &Queue[T]{
		cfg:     cfg,
		set:     set,
		wake:    make(chan struct{}, 1),
		writing: make(chan struct{}, 1),
		outageWarning: rate.Sometimes{
			Interval: warningInterval,
		},
		lossWarning: rate.Sometimes{Interval: warningInterval},
		sizes:       make(map[string]int),
		stalled:     make(chan struct{}),
	}
	q.lost = set.add(q, cfg.Name, cfg.Expendable)
	return q
}

// Add queues an item. It does not block. accepted is false if the item was refused, which its receipt also reports.
func (q *Queue[T]) Add(item T) (receipt *Receipt, accepted bool) {
	e := entry[T]{Receipt: &Receipt{done: make(chan struct{}), stalled: q.whenStalled}, item: item}
	if q.cfg.Class != nil {
		e.class = q.cfg.Class(item)
	}
	var evicted []entry[T]
	q.mu.Lock()
	if q.sizes[e.class] >= q.cfg.Limit && q.cfg.Overflow == EvictOldest && len(q.entries) > q.inFlight {
		evicted = q.take(q.inFlight, 1)
	}
	if accepted = q.sizes[e.class] < q.cfg.Limit; accepted {
		q.added++
		e.seq = q.added
		q.entries = append(q.entries, e)
		q.sizes[e.class]++
	}
	q.mu.Unlock()
	task.Wake(q.wake)
	q.finish(evicted, ErrFull)
	if !accepted {
		q.CountLoss(ErrFull)
		e.resolve(ErrFull)
	}
	return e.Receipt, accepted
}

// take removes n entries after the first skip, in time proportional to both. It requires the lock.
func (q *Queue[T]) take(skip, n int) []entry[T] {
	taken := slices.Clone(q.entries[skip : skip+n])
	copy(q.entries[n:], q.entries[:skip])
	clear(q.entries[:n])
	q.entries = q.entries[n:]
	for _, e := range taken {
		q.sizes[e.class]--
	}
	return taken
}

// finish reports the result of entries that have left the queue.
func (q *Queue[T]) finish(entries []entry[T], err error) {
	for _, e := range entries {
		if err != nil && !errors.Is(err, ErrErased) {
			q.CountLoss(err)
		}
		if q.cfg.Done != nil {
			q.cfg.Done(e.item, err)
		}
		e.resolve(err)
	}
}

// CountLoss counts and logs an item that is not stored. [Config.Write] calls it for one that it skips.
func (q *Queue[T]) CountLoss(err error) {
	q.lost.Inc()
	q.lossWarning.Do(func() { q.set.log.Warn("write queue is losing items", "queue", q.cfg.Name, "err", err) })
}

// Len counts the items that are not stored yet.
func (q *Queue[T]) Len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.entries)
}

// Items returns the items that are not stored yet, oldest first.
func (q *Queue[T]) Items() []T {
	q.mu.Lock()
	defer q.mu.Unlock()
	return itemsOf(q.entries)
}

func itemsOf[T any](entries []entry[T]) []T {
	items := make([]T, len(entries))
	for i, e := range entries {
		items[i] = e.item
	}
	return items
}

// Wait is [Receipt.Wait] for the newest queued item that matches. It returns nil if there is none. match runs under the
// queue's lock.
func (q *Queue[T]) Wait(ctx context.Context, match func(T) bool) error {
	q.mu.Lock()
	for _, e := range slices.Backward(q.entries) {
		if match(e.item) {
			q.mu.Unlock()
			return e.Wait(ctx)
		}
	}
	q.mu.Unlock()
	return nil
}

func (q *Queue[T]) whenStalled() <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.stalled
}

// Receipt tells whether an item was stored.
type Receipt struct {
	stalled func() <-chan struct{}
	done    chan struct{}
	err     error // valid once done is closed
}

func (r *Receipt) resolve(err error) {
	r.err = err
	close(r.done)
}

// Wait returns nil once the item is stored, or why it was dropped. It does not wait out an outage: it returns
// [storage.ErrUnavailable] as soon as the queue's last write has failed with it. After that and after ctx's error, the
// item stays queued.
func (r *Receipt) Wait(ctx context.Context) error {
	var err error
	select {
	case <-r.done:
	case <-r.stalled():
		err = storage.ErrUnavailable
	case <-ctx.Done():
		err = ctx.Err()
	}
	if isClosed(r.done) {
		return r.err
	}
	return err
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
