package conversation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/whisper"
)

const (
	// maxBufferedBytes limits the buffered messages. Each counts as its text plus bufferedOverhead.
	maxBufferedBytes = 64 << 20
	bufferedOverhead = 1000
	// resultCacheSize limits the cached results of committed messages.
	resultCacheSize = 10_000
	// drainBatchSize is how many buffered messages are written together after an outage.
	drainBatchSize = 256
	// retryInterval is how often an unavailable database is retried.
	retryInterval = time.Second
	// lookupTimeout limits the lookup of a message's conversation. SQLite gets longer, because it is slow only on an
	// overloaded machine.
	lookupTimeout       = 3 * time.Second
	lookupTimeoutSQLite = 10 * time.Second
)

// outageBuffer buffers messages during a database outage and persists them in order afterwards. It is safe for
// concurrent use.
type outageBuffer struct {
	posts *Service
	space *quota.Pool
	wake  chan struct{} // signals that messages are buffered; capacity 1

	mu       sync.Mutex
	pending  []*pendingPost
	results  map[idempotencyKey]postOutcome // results returned for the buffered messages
	failedAt time.Time                      // time of the last database failure
	cause    error                          // for the log
	// committed caches recent results, to deduplicate retries while the database cannot be asked for a nonce.
	committed *lru.Cache[idempotencyKey, postOutcome]
}

// idempotencyKey identifies a message across retries.
type idempotencyKey struct {
	from, nonce string
	in          postdb.ID // 0 if not yet known
	to          string    // recipient's user ID, if there is no conversation yet
}

func (s *pendingPost) idempotencyKey() idempotencyKey {
	return idempotencyKey{from: s.draft.From.ID, nonce: s.draft.Nonce, in: s.draft.Conversation, to: s.to}
}

// pendingID identifies a buffered message. A retry on another node gets the same ID, so recipients can deduplicate.
func (u idempotencyKey) pendingID() string {
	return whisper.ID(u.from, u.in.String()+" "+u.to, u.nonce)
}

// try runs a query on a client's request path, as a circuit breaker. Right after a failure it returns
// [storage.ErrUnavailable] without querying, so that only about one request per second waits for the database.
func (o *outageBuffer) try(ctx context.Context, query func(context.Context) error) error {
	if o.recentlyFailed() {
		return storage.ErrUnavailable
	}
	timeout := lookupTimeoutSQLite
	if o.posts.Storage.Postgres() {
		timeout = lookupTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := query(ctx)
	if errors.Is(err, storage.ErrUnavailable) {
		o.mu.Lock()
		o.failedAt, o.cause = time.Now(), err
		o.mu.Unlock()
	}
	return err
}

// setCause records the error to log when buffering starts.
func (o *outageBuffer) setCause(err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.cause = err
}

// recentlyFailed reports whether the database failed within retryInterval.
func (o *outageBuffer) recentlyFailed() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return time.Since(o.failedAt) < retryInterval
}

func newOutageBuffer(p *Service) *outageBuffer {
	written, _ := lru.New[idempotencyKey, postOutcome](resultCacheSize) // fails only for sizes below 1
	return &outageBuffer{
		posts: p, space: quota.NewPool(maxBufferedBytes), wake: make(chan struct{}, 1), results: make(map[idempotencyKey]postOutcome), committed: written,
	}
}

// active reports whether messages are buffered. If so, new ones must queue behind them.
func (o *outageBuffer) active() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.pending) > 0
}

// Buffered returns the number of messages waiting for the database.
func (p *Service) Buffered() int {
	p.outage.mu.Lock()
	defer p.outage.mu.Unlock()
	return len(p.outage.pending)
}

func (s *pendingPost) bufferedSize() int { return bufferedOverhead + len(s.draft.Text) }

// buffer delivers a message to connected users and holds it until the database is available.
func (o *outageBuffer) buffer(s *pendingPost) (postOutcome, error) {
	if len(s.draft.Files) > 0 { // files can be neither authorized nor downloaded
		return postOutcome{}, wire.Unavailable("database unavailable: cannot send files")
	}
	if before, duplicate := o.previousResult(s); duplicate {
		return before, nil
	}
	if !o.space.Acquire(s.from.QuotaKey, s.bufferedSize()) {
		return postOutcome{}, wire.Unavailable("database unavailable and message buffer full")
	}
	s.pending = s.idempotencyKey().pendingID()
	post := postdb.Post{
		Conversation: s.draft.Conversation, From: s.draft.From, Time: s.draft.Time, Kind: s.draft.Kind, Text: s.draft.Text,
		Reply: s.draft.Reply, Mentions: s.draft.Mentions, Automatic: s.draft.Automatic, Room: s.draft.Room,
	}
	ev := s.event(post)
	ev.Except = s.from.Session
	return o.add(s, postOutcome{post: ackFields(post), pending: s.pending}, func() { o.posts.publish(ev) }), nil
}

// ackFields strips a message to the fields returned to its sender.
func ackFields(p postdb.Post) postdb.Post {
	return postdb.Post{Conversation: p.Conversation, Seq: p.Seq, Change: p.Change, Time: p.Time}
}

// previousResult returns the result of an earlier request with the same nonce.
func (o *outageBuffer) previousResult(s *pendingPost) (before postOutcome, duplicate bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.find(s.idempotencyKey())
}

// cacheResult caches the result of a committed message. It must be called before the message is published, or a
// retrying sender could wait for an event that has already passed.
func (o *outageBuffer) cacheResult(s *pendingPost, post postdb.Post) {
	o.committed.Add(cmp.Or(s.bufferKey, s.idempotencyKey()), postOutcome{post: ackFields(post)})
}

// find returns the result of a recently committed message, or else of a buffered one. A message is briefly both. o.mu
// must be held.
func (o *outageBuffer) find(u idempotencyKey) (before postOutcome, found bool) {
	if before, found = o.committed.Get(u); !found {
		before, found = o.results[u]
	}
	return before, found
}

// add appends a message whose space is already reserved. It returns the result for the sender, which is the earlier one
// for a duplicate. publish is called in message order.
func (o *outageBuffer) add(s *pendingPost, result postOutcome, publish func()) postOutcome {
	o.mu.Lock()
	s.bufferKey = s.idempotencyKey()
	if before, duplicate := o.find(s.bufferKey); duplicate {
		o.mu.Unlock()
		o.space.Release(s.from.QuotaKey, s.bufferedSize())
		return before
	}
	first := len(o.pending) == 0
	o.pending = append(o.pending, s)
	o.results[s.bufferKey] = result
	publish()
	cause := o.cause
	o.mu.Unlock()
	if first {
		o.posts.Log.Warn("database unavailable, buffering messages and delivering them to connected users", "err", cause)
		task.Wake(o.wake)
	}
	return result
}

// bufferUnresolved buffers a message or call record whose conversation is not known yet. It returns false if the buffer
// is full.
func (o *outageBuffer) bufferUnresolved(s *pendingPost, to string) (persisted bool) {
	if !o.space.Acquire(s.from.QuotaKey, s.bufferedSize()) {
		return false
	}
	s.to = to
	s.pending = s.idempotencyKey().pendingID()
	o.add(s, postOutcome{pending: s.pending}, func() {})
	return true
}

// resolve finds the conversation of an unresolved message. persisted is false if nothing is to be stored, as between
// two guests.
func (s *pendingPost) resolve(ctx context.Context) (persisted bool, err error) {
	if s.to == "" {
		return true, nil
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	found, persisted, err := s.posts.direct(ctx, s.draft.From, s.to, s.from.QuotaKey.Network)
	if err != nil || !persisted {
		return false, err
	}
	s.posts.introduce(ctx, found)
	s.scope, s.draft.Conversation, s.to = scopeOf(found), found.ID, ""
	return true, nil
}

// run drains the buffer whenever it becomes non-empty.
func (o *outageBuffer) run() {
	for {
		select {
		case <-o.wake:
		case <-o.posts.ctx.Done():
			return
		}
		o.drain()
	}
}

// drain persists all buffered messages, retrying while the database is unavailable.
func (o *outageBuffer) drain() {
	retry := time.NewTicker(retryInterval)
	defer retry.Stop()
	for persisted := 0; ; {
		batch := o.nextBatch()
		if len(batch) == 0 {
			o.posts.Log.Info("database available again, buffered messages persisted", "messages", persisted)
			return
		}
		o.posts.syncWebhooksOf(batch)
		// Write in batches to outpace new messages.
		appending := make([]*postdb.PendingAppend, len(batch))
		var last *postdb.PendingAppend
		for i, s := range batch {
			resolved, err := s.resolve(o.posts.ctx)
			if errors.Is(err, storage.ErrUnavailable) {
				batch = batch[:i]
				break
			}
			if resolved {
				last = o.posts.store.AppendAfter(last, s.draft)
				appending[i] = last
			}
		}
		if len(batch) == 0 && !o.pause(retry) {
			return
		}
		for i, s := range batch {
			if appending[i] == nil {
				s.redeliver(postdb.Post{})
				o.remove(s)
				continue
			}
			post, repeated, err := appending[i].Wait(o.posts.ctx)
			if errors.Is(err, storage.ErrUnavailable) {
				if !o.pause(retry) {
					return
				}
				break // the following messages failed too
			}
			persisted++
			if err != nil {
				o.posts.Log.Warn("failed to persist a buffered message", "err", err)
				o.remove(s)
				continue
			}
			if repeated { // committed before the outage
				o.cacheResult(s, post)
				o.posts.publish(s.event(post))
			}
			s.redeliver(post)
			o.remove(s)
		}
	}
}

// redeliver sends a private message to devices that connected during the outage. A message between two guests is not
// stored in a conversation, and is queued for its devices from now on.
func (s *pendingPost) redeliver(post postdb.Post) {
	if s.whisper == nil || s.delivered.Load() {
		return
	}
	if sent, err := s.sendWhisper(s.posts.ctx, post, post.Seq > 0); err == nil {
		sent.Release()
	}
}

// pause waits for the next retry. It returns false on shutdown.
func (o *outageBuffer) pause(retry *time.Ticker) bool {
	select {
	case <-retry.C:
		return true
	case <-o.posts.ctx.Done():
		return false
	}
}

// nextBatch returns the oldest buffered messages.
func (o *outageBuffer) nextBatch() []*pendingPost {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.pending[:min(len(o.pending), drainBatchSize)])
}

// remove dequeues the oldest message.
func (o *outageBuffer) remove(s *pendingPost) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.pending[0] = nil
	o.pending = o.pending[1:]
	delete(o.results, s.bufferKey)
	o.space.Release(s.from.QuotaKey, s.bufferedSize())
}
