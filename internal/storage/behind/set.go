package behind

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"hubbub/internal/task"
)

// ErasureMemory is how long [Set.ErasedSince] knows of an erasure. It outlasts the requests that one interrupts.
const ErasureMemory = 2 * time.Minute

// Set is the write queues of a node. It is safe for concurrent use.
type Set struct {
	guard   *task.Guard
	metrics promauto.Factory
	log     *slog.Logger

	mu       sync.Mutex
	queues   []member
	reported []buffer
	erasedAt map[string]time.Time
}

// member is a Queue of any type.
type member interface {
	Len() int
	fence(user string)
	acquire(ctx context.Context) error
	release()
}

type buffer struct {
	name    string
	waiting func() int
}

// NewSet returns a Set without queues.
func NewSet(guard *task.Guard, metrics prometheus.Registerer, log *slog.Logger) *Set {
	return &Set{guard: guard, metrics: promauto.With(metrics), log: log, erasedAt: make(map[string]time.Time)}
}

func (s *Set) add(q member, name string, expendable bool) (lost prometheus.Counter) {
	if !expendable {
		s.Track(name, q.Len)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queues = append(s.queues, q)
	labels := prometheus.Labels{"queue": strings.ReplaceAll(name, " ", "_")}
	s.metrics.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "hubbub_write_queue_items", Help: "Items that wait in memory for the database.", ConstLabels: labels,
	}, func() float64 { return float64(q.Len()) })
	return s.metrics.NewCounter(prometheus.CounterOpts{
		Name:        "hubbub_write_queue_lost_total",
		Help:        "Items that were not stored because their queue was full or the database rejected them.",
		ConstLabels: labels,
	})
}

// Track adds a buffer that is not a Queue to [Set.Unsaved]. name is that of its items, in the plural.
func (s *Set) Track(name string, waiting func() int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reported = append(s.reported, buffer{name, waiting})
}

// Unsaved returns an error that counts what was accepted but is not in the database, or nil if there is nothing.
func (s *Set) Unsaved() error {
	s.mu.Lock()
	buffers := slices.Clone(s.reported)
	s.mu.Unlock()
	var counts []string
	for _, b := range buffers {
		if n := b.waiting(); n > 0 {
			counts = append(counts, fmt.Sprintf("%s: %d", b.name, n))
		}
	}
	if len(counts) == 0 {
		return nil
	}
	return fmt.Errorf("the database was unavailable or full, and did not store %s", strings.Join(counts, ", "))
}

// Fence has all items that are queued now redacted for a user who is about to be erased. Items that are added later are
// stored as they are, since the user may return. It does not block.
func (s *Set) Fence(user string) {
	now := time.Now()
	s.mu.Lock()
	maps.DeleteFunc(s.erasedAt, func(_ string, at time.Time) bool { return now.Sub(at) > ErasureMemory })
	s.erasedAt[user] = now
	s.mu.Unlock()
	for _, q := range s.members() {
		q.fence(user)
	}
}

// Settle is Fence, and waits for the writes in progress, so that an erasure after it finds what they have stored.
func (s *Set) Settle(ctx context.Context, user string) error {
	s.Fence(user)
	for _, q := range s.members() {
		if err := q.acquire(ctx); err != nil {
			return err
		}
		q.release()
	}
	return nil
}

// ErasedSince reports whether Fence was called for a user after t, for writes that are in progress outside a queue.
func (s *Set) ErasedSince(user string, t time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return t.Before(s.erasedAt[user])
}

func (s *Set) members() []member {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.queues)
}
