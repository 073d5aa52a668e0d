package conversation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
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
	// retryInterval is how often requests try an unavailable database.
	retryInterval = time.Second
	// lookupTimeout limits the lookup of a message's conversation. SQLite gets longer, because it is slow only on an
	// overloaded machine.
	lookupTimeout       = 3 * time.Second
	lookupTimeoutSQLite = 10 * time.Second
)

// outageBuffer buffers messages during a database outage and persists them in order afterwards. It is safe for
// concurrent use.
type outageBuffer struct {
	service *core
	space   *quota.Pool
	queue   *behind.Queue[*pendingPost]

	mu        sync.Mutex
	results   map[idempotencyKey]postOutcome // results returned for the buffered messages
	failedAt  time.Time                      // time of the last database failure
	cause     error                          // for the log
	persisted int                            // since the buffer was last empty
	// committed caches recent results, to deduplicate retries while the database cannot be asked for a nonce.
	committed *lru.Cache[idempotencyKey, postOutcome]
	// lastPosted holds the recent messages in slow mode, by their cooldown keys.
	lastPosted *lru.Cache[int64, time.Time]
}

// idempotencyKey identifies a message across retries.
type idempotencyKey struct {
	from, nonce string
	in          postdb.ID // 0 if not yet known
	to          string    // recipient's user ID, if there is no conversation yet
}

func (p *pendingPost) idempotencyKey() idempotencyKey {
	return idempotencyKey{from: p.draft.From.ID, nonce: p.draft.Nonce, in: p.draft.Conversation, to: p.to}
}

// pendingID identifies a buffered message. A retry on another node gets the same ID, so recipients can deduplicate.
// Without a conversation, it is delivered only as a whisper, and has that one's ID.
func (k idempotencyKey) pendingID() string {
	if k.in == 0 {
		return whisper.ID(k.from, k.to, k.nonce)
	}
	return whisper.ID(k.from, k.in.String()+" "+k.to, k.nonce)
}

// try runs a query on a client's request path, as a circuit breaker. Right after a failure it returns
// [storage.ErrUnavailable] without querying, so that only about one request per second waits for the database.
func (o *outageBuffer) try(ctx context.Context, query func(context.Context) error) error {
	if o.recentlyFailed() {
		return storage.ErrUnavailable
	}
	timeout := lookupTimeoutSQLite
	if o.service.Storage.Postgres() {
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

func newOutageBuffer(s *core) *outageBuffer {
	written, _ := lru.New[idempotencyKey, postOutcome](resultCacheSize) // fails only for sizes below 1
	lastPosted, _ := lru.New[int64, time.Time](resultCacheSize)
	o := &outageBuffer{
		lastPosted: lastPosted,
		service:    s,
		space:      quota.NewPool(maxBufferedBytes),
		results:    make(map[idempotencyKey]postOutcome),
		committed:  written,
	}
	o.queue = behind.New(s.Queues, behind.Config[*pendingPost]{
		Name: "messages", Batch: drainBatchSize,
		Limit: maxBufferedBytes / bufferedOverhead, // space runs out first
		Write: o.write, Redact: (*pendingPost).redact, Done: o.done,
	})
	return o
}

// active reports whether messages are buffered. If so, new ones must queue behind them.
func (o *outageBuffer) active() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.results) > 0
}

// Buffered returns the number of messages waiting for the database.
func (s *core) Buffered() int { return s.outage.queue.Len() }

func (p *pendingPost) bufferedSize() int { return bufferedOverhead + len(p.draft.Text) }

// buffer delivers a message to connected users and holds it until the database is available.
func (o *outageBuffer) buffer(p *pendingPost) (postOutcome, error) {
	if len(p.draft.Files) > 0 { // files can be neither authorized nor downloaded
		return postOutcome{}, wire.Unavailable("database unavailable: cannot send files")
	}
	if before, duplicate := o.previousResult(p); duplicate {
		return before, nil
	}
	if !o.space.Acquire(p.from.QuotaKey, p.bufferedSize()) {
		return postOutcome{}, wire.Unavailable("database unavailable and message buffer full")
	}
	p.pending = p.idempotencyKey().pendingID()
	post := postdb.Post{
		Conversation: p.draft.Conversation,
		From:         p.draft.From,
		Time:         p.draft.Time,
		Kind:         p.draft.Kind,
		Text:         p.draft.Text,
		Reply:        p.draft.Reply,
		Mentions:     p.draft.Mentions,
		Members:      p.draft.Members,
		MentionNames: p.draft.MentionNames,
		Automatic:    p.draft.Automatic,
		Room:         p.draft.Room,
	}
	ev := p.event(post)
	ev.Except = p.from.Session
	result := postOutcome{post: ackFields(post), pending: p.pending}
	return o.add(p, result, func() { o.service.publish(online.NoSender, ev) })
}

// ackFields strips a message to the fields returned to its sender.
func ackFields(p postdb.Post) postdb.Post {
	return postdb.Post{Conversation: p.Conversation, Seq: p.Seq, Change: p.Change, Time: p.Time}
}

// previousResult returns the result of an earlier request with the same nonce.
func (o *outageBuffer) previousResult(p *pendingPost) (before postOutcome, duplicate bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.find(p.idempotencyKey())
}

// cacheResult caches the result of a committed message. It must be called before the message is published, or a
// retrying sender could wait for an event that has already passed.
func (o *outageBuffer) cacheResult(p *pendingPost, post postdb.Post) {
	o.committed.Add(cmp.Or(p.bufferKey, p.idempotencyKey()), postOutcome{post: ackFields(post)})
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
// for a duplicate. publish is called in message order. Only slow mode refuses a message.
func (o *outageBuffer) add(p *pendingPost, result postOutcome, publish func()) (postOutcome, error) {
	o.mu.Lock()
	p.bufferKey = p.idempotencyKey()
	before, duplicate := o.find(p.bufferKey)
	if err := o.checkCooldown(p.draft); duplicate || err != nil {
		o.mu.Unlock()
		o.space.Release(p.from.QuotaKey, p.bufferedSize())
		if duplicate {
			return before, nil
		}
		return postOutcome{}, toProtocolError(err)
	}
	o.startCooldown(p.draft)
	p.draft.Cooldown.Admitted = true
	first := len(o.results) == 0
	o.results[p.bufferKey] = result
	publish()
	o.queue.Add(p)
	cause := o.cause
	o.mu.Unlock()
	if first {
		o.service.Log.Warn("database unavailable, buffering messages and delivering them to connected users",
			"err", cause)
	}
	return result, nil
}

// bufferUnresolved buffers a message or call record whose conversation is not known yet. It returns false if the buffer
// is full.
func (o *outageBuffer) bufferUnresolved(p *pendingPost, to string) (persisted bool) {
	if !o.space.Acquire(p.from.QuotaKey, p.bufferedSize()) {
		return false
	}
	p.to = to
	p.pending = p.idempotencyKey().pendingID()
	_, err := o.add(p, postOutcome{pending: p.pending}, func() {})
	return err == nil
}

// resolve finds the conversation of an unresolved message. persisted is false if nothing is to be stored, as between
// two guests.
func (p *pendingPost) resolve(ctx context.Context) (persisted bool, err error) {
	if p.to == "" {
		return true, nil
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	found, persisted, err := p.service.direct(ctx, p.draft.From, p.to, p.from.QuotaKey.Network)
	if err != nil || !persisted {
		return false, err
	}
	p.service.introduce(ctx, p.draft.From.ID, found)
	p.scope, p.draft.Conversation, p.to = scopeOf(found), found.ID, ""
	return true, nil
}

// write persists buffered messages through the message store, which has its own transactions. What a shutdown
// interrupts stays in the buffer, so that it is reported as lost.
func (o *outageBuffer) write(_ context.Context, batch []*pendingPost, _ behind.Commit) error {
	s := o.service
	if s.ctx.Err() != nil {
		return storage.ErrUnavailable // the store has stopped
	}
	s.syncWebhooksOf(batch)
	// Queue all appends before waiting for one, to outpace new messages.
	var appending []*postdb.PendingAppend
	var last *postdb.PendingAppend
	var failure error
	for _, p := range batch {
		var resolved bool
		if !p.isErased() {
			resolved, failure = p.resolve(s.ctx)
		}
		if errors.Is(failure, storage.ErrUnavailable) || failure != nil && s.ctx.Err() != nil {
			break
		}
		if failure = nil; resolved {
			last = s.store.AppendAfter(last, p.redactedDraft())
			appending = append(appending, last)
		} else {
			appending = append(appending, nil)
		}
	}
	for i, a := range appending {
		if err := o.complete(batch[i], a); err != nil {
			return behind.PartialError{Written: i, Err: err}
		}
	}
	if failure != nil {
		return behind.PartialError{Written: len(appending), Err: errors.Join(storage.ErrUnavailable, failure)}
	}
	return nil
}

// complete waits for a message's append, which is nil if nothing is to be stored. It fails only during an outage: the
// store has already separated a rejected message from the rest of its batch.
func (o *outageBuffer) complete(p *pendingPost, appending *postdb.PendingAppend) error {
	if appending == nil {
		p.redeliver(postdb.Post{})
		return nil
	}
	// The store completes every append, even during a shutdown.
	post, repeated, err := appending.Wait(context.WithoutCancel(o.service.ctx))
	if errors.Is(err, storage.ErrUnavailable) {
		return err
	}
	if err != nil {
		o.queue.CountLoss(err)
		return nil
	}
	if repeated { // committed before the outage
		o.cacheResult(p, post)
		o.service.publish(online.NoSender, p.event(post))
	}
	p.redeliver(post)
	return nil
}

// redact drops a message from or to an erased user, and removes their mentions from others.
func (p *pendingPost) redact(erased func(user string) bool) (*pendingPost, bool) {
	for _, user := range p.draft.Mentions {
		if erased(user) {
			p.erasedMentions = append(p.erasedMentions, user)
		}
	}
	return p, !erased(p.draft.From.ID) && !erased(p.to) && (p.whisper == nil || !erased(p.whisper.To))
}

// redactedDraft returns a copy, because the sender's request may still read the draft.
func (p *pendingPost) redactedDraft() postdb.Draft {
	erased := func(user string) bool { return slices.Contains(p.erasedMentions, user) }
	d := p.draft
	d.Mentions = slices.DeleteFunc(slices.Clone(d.Mentions), erased)
	d.MentionNames = slices.DeleteFunc(slices.Clone(d.MentionNames),
		func(m postdb.MentionName) bool { return erased(m.ID) })
	return d
}

// isErased is redact for an erasure during the write.
func (p *pendingPost) isErased() bool {
	erasedSince := p.service.Queues.ErasedSince
	return erasedSince(p.draft.From.ID, p.draft.Time) || erasedSince(p.to, p.draft.Time)
}

// redeliver sends a private message to devices that connected during the outage. A message between two guests is not
// stored in a conversation, and is queued for its devices from now on.
func (p *pendingPost) redeliver(post postdb.Post) {
	if p.whisper == nil || p.delivered.Load() || p.isErased() {
		return
	}
	if sent, err := p.sendWhisper(p.service.ctx, post, post.Seq > 0); err == nil {
		sent.Release()
	}
}

// done forgets a message that has left the queue.
func (o *outageBuffer) done(p *pendingPost, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.results, p.bufferKey)
	o.space.Release(p.from.QuotaKey, p.bufferedSize())
	if err == nil {
		o.persisted++
	}
	if len(o.results) == 0 {
		o.service.Log.Info("database available again, buffered messages persisted", "messages", o.persisted)
		o.persisted = 0
	}
}
