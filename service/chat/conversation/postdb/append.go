package postdb

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/chat/conversation/tokenizer"
)

// maxQueued limits the queued drafts, and separately the queued read marks. Per-client limits are far lower.
const maxQueued = 4096

// commitTimeout limits a writer transaction, so that senders learn of a hung PostgreSQL.
const commitTimeout = 10 * time.Second

// batchSize is the maximum number of drafts, and of read marks, per transaction. It adapts to the database's speed:
// large batches would keep exceeding commitTimeout on a slow one, retries included.
type batchSize int

const (
	maxBatch     batchSize = 512
	initialBatch batchSize = 64
	minBatch     batchSize = 8
	// slowCommit is the transaction time above which batches shrink.
	slowCommit = commitTimeout / 10
)

// after returns the next size, given the last transaction's size and duration.
func (n batchSize) after(written int, took time.Duration) batchSize {
	switch {
	case took > slowCommit:
		return max(n/2, minBatch)
	case took < slowCommit/4 && written >= int(n):
		return min(2*n, maxBatch)
	}
	return n
}

// PendingAppend is a queued draft.
type PendingAppend struct {
	draft Draft
	words string // search tokens of its text
	nonce int64  // hash of the draft's nonce, if any
	done  chan struct{}

	ahead *PendingAppend // a draft that this one must not overtake, or nil

	// Valid once done is closed.
	post     Post
	repeated bool
	err      error
}

// readMark advances a user's read position to seq.
type readMark struct {
	conversation ID
	person       int64
	seq          int
	done         chan struct{}
	err          error
}

// Append queues a draft. It does not block.
func (s *Store) Append(d Draft) *PendingAppend { return s.AppendAfter(nil, d) }

// AppendAfter queues a draft that must not overtake ahead, which may be nil. If ahead fails with
// storage.ErrUnavailable, so does this draft. It does not block.
func (s *Store) AppendAfter(ahead *PendingAppend, d Draft) *PendingAppend {
	if d.Kind == "" {
		d.Kind = KindText
	}
	if d.Time.IsZero() {
		d.Time = time.Now()
	}
	d.Text = clean(d.Text)
	a := &PendingAppend{
		draft: d,
		words: strings.Join(tokenizer.Tokens(d.Text), " "),
		done:  make(chan struct{}),
		ahead: ahead,
	}
	if d.Nonce != "" {
		a.nonce = nonceKey(d.Conversation, d.From.ID, d.Nonce)
	}
	if !s.queue.add(a, nil) {
		a.err = fmt.Errorf("%w: message write queue full", storage.ErrUnavailable)
		close(a.done)
	}
	return a
}

func nonceKey(id ID, from, nonce string) int64 {
	hash := sha256.Sum256(fmt.Appendf(nil, "%d %q %q", id, from, nonce))
	return int64(binary.BigEndian.Uint64(hash[:]) >> 1)
}

// clean removes invalid UTF-8 and NUL bytes, which PostgreSQL rejects.
func clean(text string) string {
	return strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "")
}

// Wait returns the post once it is committed. For a known nonce, repeated is true and the original post is returned.
// After storage.ErrUnavailable the draft may or may not be stored, and can be retried with the same nonce.
func (a *PendingAppend) Wait(ctx context.Context) (p Post, repeated bool, err error) {
	select {
	case <-a.done:
		return a.post, a.repeated, a.err
	case <-ctx.Done():
		return Post{}, false, ctx.Err()
	}
}

// failIfOvertaking fails the draft if its predecessor did not reach the database, and reports whether it did so.
func (a *PendingAppend) failIfOvertaking() bool {
	if a.ahead == nil {
		return false
	}
	select {
	case <-a.ahead.done:
	default:
		return false // same transaction
	}
	if !errors.Is(a.ahead.err, storage.ErrUnavailable) {
		return false
	}
	a.err = a.ahead.err
	close(a.done)
	return true
}

// batch is what one transaction writes.
type batch struct {
	drafts    []*PendingAppend
	readMarks []*readMark
}

func (b batch) size() int { return len(b.drafts) + len(b.readMarks) }

// singles yields one batch per draft and read mark.
func (b batch) singles() iter.Seq[batch] {
	return func(yield func(batch) bool) {
		for i := range b.drafts {
			if !yield(batch{drafts: b.drafts[i : i+1]}) {
				return
			}
		}
		for i := range b.readMarks {
			if !yield(batch{readMarks: b.readMarks[i : i+1]}) {
				return
			}
		}
	}
}

// finish completes everything in the batch that is still pending with err.
func (b batch) finish(err error) {
	for _, a := range b.drafts {
		select {
		case <-a.done:
		default:
			a.err = err
			close(a.done)
		}
	}
	for _, m := range b.readMarks {
		select {
		case <-m.done:
		default:
			m.err = err
			close(m.done)
		}
	}
}

// queue holds pending writes.
type queue struct {
	ready chan struct{}

	mu      sync.Mutex
	waiting batch
	closed  bool
}

// add returns false if the queue is full or closed. One of its arguments must be nil.
func (q *queue) add(a *PendingAppend, m *readMark) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || a != nil && len(q.waiting.drafts) >= maxQueued || m != nil && len(q.waiting.readMarks) >= maxQueued {
		return false
	}
	if a != nil {
		q.waiting.drafts = append(q.waiting.drafts, a)
	}
	if m != nil {
		q.waiting.readMarks = append(q.waiting.readMarks, m)
	}
	task.Wake(q.ready)
	return true
}

// take removes the oldest drafts and read marks from the queue.
func (q *queue) take(limit batchSize) (b batch) {
	q.mu.Lock()
	defer q.mu.Unlock()
	b.drafts, q.waiting.drafts = cut(q.waiting.drafts, int(limit))
	b.readMarks, q.waiting.readMarks = cut(q.waiting.readMarks, int(limit))
	return b
}

func cut[T any](all []T, limit int) (first, rest []T) {
	if len(all) <= limit {
		return all, nil
	}
	return all[:limit:limit], all[limit:]
}

func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}

// write is the group commit loop. The next batch accumulates while a transaction runs, which gives few transactions
// under load and no added latency when idle.
func (s *Store) write(ctx context.Context) {
	unavailable, size := false, initialBatch
	for {
		b := s.queue.take(size)
		if b.size() == 0 {
			select {
			case <-s.queue.ready:
				continue
			case <-ctx.Done():
			}
			s.queue.close()
			if b = s.queue.take(size); b.size() == 0 {
				return
			}
		}
		if unavailable && ctx.Err() != nil {
			b.finish(storage.ErrUnavailable) // shutting down, so do not wait for the database
			continue
		}
		if b.drafts = slices.DeleteFunc(b.drafts, (*PendingAppend).failIfOvertaking); b.size() == 0 {
			continue
		}
		began := time.Now()
		unavailable = errors.Is(s.commit(context.WithoutCancel(ctx), b), storage.ErrUnavailable)
		size = size.after(max(len(b.drafts), len(b.readMarks)), time.Since(began))
	}
}

// commit writes a batch and completes all its entries. It returns an error only if the whole batch failed.
func (s *Store) commit(ctx context.Context, b batch) error {
	defer b.finish(fmt.Errorf("%w: message writer failed", storage.ErrUnavailable)) // after a panic
	outcomes, err := s.transact(ctx, b)
	if err != nil && b.size() > 1 && !errors.Is(err, storage.ErrUnavailable) {
		// Retry one by one, so that a bad entry does not fail the others.
		for single := range b.singles() {
			if err := s.commit(ctx, single); errors.Is(err, storage.ErrUnavailable) {
				return err
			}
		}
		return nil
	}
	if err != nil {
		err = fmt.Errorf("store messages: %w", err)
		b.finish(err)
		return err
	}
	s.announce(ctx, b, outcomes)
	b.finish(nil)
	return nil
}

// announce calls Config.Committed and then completes the drafts.
func (s *Store) announce(ctx context.Context, b batch, outcomes []outcome) {
	for i, o := range outcomes {
		a := b.drafts[i]
		a.post, a.repeated, a.err = o.post, o.repeated, o.err
		if o.err == nil && o.repeated {
			if first, err := s.post(ctx, o.post.Conversation, o.post.Seq); err == nil {
				a.post = first // otherwise the original has expired, and the draft has the same text
			}
		}
	}
	if posts := newPosts(outcomes); len(posts) > 0 && s.cfg.Committed != nil {
		s.cfg.Committed(posts)
	}
	for _, a := range b.drafts {
		close(a.done)
	}
}
