// Package whisper delivers private text messages at least once. A whisper is stored in an Inbox: the database, or Redis
// in a cluster without one. It is sent to each of the recipient's devices, now or when they connect, until one
// acknowledges it.
//
// [Whispers.Send] accepts a whisper. device.go delivers it to local devices and nodes.go to remote ones. gaps.go
// and stranded.go find the whispers that a device has missed, and receipts.go reports delivery to the sender.
package whisper

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/task"
)

// Config holds the dependencies of Whispers. Only Legacy and Messages may be nil.
type Config struct {
	Nodes rpc.Peers
	Inbox Inbox
	// Legacy is the inbox of an earlier release, which nodes of that release may still write to. This node only reads
	// and settles it.
	Legacy Inbox
	// Messages makes deliveries reflect edits and deletions, if whispers are stored as direct messages.
	Messages MessageStore
	Hub      *online.Hub
	// ProcessOf returns the process that a room participant is connected to, if known.
	ProcessOf func(room, user string) (node.Process, bool)
	Tasks     *task.Group            // owns all goroutines
	Counts    *prometheus.CounterVec // whispers by status
	Log       *slog.Logger
}

// Whispers delivers whispers to their recipients' devices and reports the outcome to senders. It is safe for concurrent
// use.
type Whispers struct {
	Config

	ctx        context.Context
	localInbox *Database // the inbox if it is per node, otherwise nil
	receipts   *receipts
	settled    settled
	readers    chan struct{}             // semaphore for concurrent inbox reads
	downSince  atomic.Pointer[time.Time] // when an inbox read failed; nil once awaitInbox has succeeded

	mu       sync.Mutex
	lastSend map[string]chan struct{} // by sender: closed once their last whisper has reached the other nodes
}

// MessageStore looks up whispers that are also direct messages.
type MessageStore interface {
	// Revise returns the whispers in order, with their current text and message reference, omitting deleted ones. It
	// fails while the database is unavailable.
	Revise(ctx context.Context, waiting []Whisper) ([]Whisper, error)
}

const (
	// storeTimeout limits an inbox write while a client waits.
	storeTimeout = time.Second
	// maxConcurrentReads limits inbox reads. After an outage every device reads, which must not cause another one.
	maxConcurrentReads = 4
	// sweepInterval is how often expired whispers are removed from the database.
	sweepInterval = time.Minute
)

// New starts the whisper service, which runs until ctx is done.
func New(ctx context.Context, cfg Config) *Whispers {
	w := &Whispers{
		Config:   cfg,
		ctx:      ctx,
		receipts: newReceipts(),
		settled:  newSettled(),
		readers:  make(chan struct{}, maxConcurrentReads),
		lastSend: make(map[string]chan struct{}),
	}
	if in, ok := cfg.Inbox.(*Database); ok {
		if !in.db.Postgres() {
			w.localInbox = in
		}
		cfg.Tasks.Loop(ctx, func() {
			task.Every(ctx, sweepInterval, func() {
				if err := in.Sweep(ctx); err != nil {
					w.Log.Debug("failed to remove expired whispers", "err", err)
				}
			})
		})
	}
	if w.localInbox == nil && !cfg.Nodes.IsStandalone() {
		cfg.Tasks.Loop(ctx, w.watchNodes)
	}
	rpc.Handle(cfg.Nodes, kindWhisper, w.handleDeliver)
	rpc.Handle(cfg.Nodes, kindKeep, w.handleStore)
	rpc.Handle(cfg.Nodes, kindCollect, w.handleCollect)
	rpc.Handle(cfg.Nodes, kindAcknowledged, w.handleAcknowledged)
	return w
}

// Outgoing is a whisper whose sender awaits the outcome.
type Outgoing interface {
	// Wait returns when a device acknowledges the whisper, when no device is connected, or 2 s after sending. It fails
	// if ctx ends, or if the whisper was neither stored nor delivered.
	Wait(ctx context.Context) (Result, error)
	// Release returns the sender's permit. It must be called once, with or without Wait. Delivery continues.
	Release()
}

type outgoing struct {
	whispers *Whispers
	whisper  Whisper
	receipt  *receipt
	quotaKey quota.Key
	stored   bool // it is in the inbox, or will be
	repeated bool // this is a retry

	routed  chan struct{} // closed once the devices on all nodes are counted
	devices int           // recipient devices found
}

// Result is a WhisperReceipt of the protocol: the delivery status of a whisper.
type Result struct {
	ID string `json:"id"`
	// Unix milliseconds.
	Time int64 `json:"time"`
	// `delivered`: a recipient's device acknowledged it within 2 s. `stored`: it is queued for later delivery.
	Status string `json:"status" enum:"delivered,stored"`
	// With `stored`: the database is unavailable, and the whisper is lost if the node fails before it returns.
	Unsaved bool `json:"unsaved,omitempty"`
}

// The user received a whisper. It is redelivered until a device acknowledges it.
const noticeWhisper wire.Notice[object] = "whisper"

// object is a Whisper of the protocol: a private message from one user to another.
type object struct {
	ID   string        `json:"id"`
	From identity.User `json:"from"`
	// The recipient's user ID.
	To   string `json:"to"`
	Text string `json:"text"`
	// Unix milliseconds.
	Time int64 `json:"time"`
	// The room that the sender was in.
	Room string `json:"room,omitempty"`

	// The conversation and sequence number under which it is stored, if it is.
	Conversation string `json:"conversation,omitempty"`
	Seq          int    `json:"seq,omitempty"`
}

func toObject(w Whisper) object {
	return object{
		ID: w.ID, From: identity.User{ID: w.From, Name: w.FromName}, To: w.To,
		Text: w.Text, Time: w.Time.UnixMilli(), Room: w.Room,
		Conversation: w.Conversation, Seq: w.Seq,
	}
}

// errNotStored is returned for a whisper that was neither stored nor delivered. The sender may retry with the same
// nonce.
var errNotStored = wire.Unavailable("the whisper cannot be stored")

// Send stores a whisper in the inbox, unless the caller has (stored), and starts delivering it. On return, it is
// ordered after the sender's earlier whispers. quotaKey is charged for the waiting sender. The caller must release the
// result.
func (w *Whispers) Send(ctx context.Context, m Whisper, stored bool, quotaKey quota.Key) (Outgoing, error) {
	m.Origin = w.Nodes.Self().Name
	o := &outgoing{whispers: w, whisper: m, quotaKey: quotaKey, stored: stored, routed: make(chan struct{})}
	if o.receipt = w.receipts.claim(m.ID, m.To, quotaKey); o.receipt == nil {
		return nil, wire.Unavailable("too many whispers are awaiting acknowledgement")
	}
	if !stored && o.store(ctx) {
		close(o.routed)
		return o, nil
	}
	o.devices = w.deliver(o.whisper, "")
	switch {
	case w.Nodes.IsStandalone():
		close(o.routed)
	case w.localInbox != nil: // another node may have seen it already
		o.deliverRemote()
	default:
		w.inOrder(m.From, o.deliverRemote)
	}
	return o, nil
}

// store writes the whisper to the inbox and reports whether it was already acknowledged.
func (o *outgoing) store(ctx context.Context) (settled bool) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	d, err := o.whispers.Inbox.Store(ctx, o.whisper)
	if err != nil {
		if !errors.Is(err, ErrFull) {
			o.whispers.Log.Warn("failed to store whisper", "err", err)
		}
		return false
	}
	o.stored = true
	o.merge(d)
	return d.Settled
}

// merge applies an inbox's record of an earlier attempt to send the whisper.
func (o *outgoing) merge(d Deposit) {
	if d.Repeated {
		o.repeated = true
		if d.Time.Before(o.whisper.Time) {
			o.whisper.Time = d.Time
		}
	}
	if d.Settled {
		o.receipt.acknowledge()
	}
}

// inOrder runs do in a goroutine, after the earlier functions for the same sender.
func (w *Whispers) inOrder(sender string, do func()) {
	done := make(chan struct{})
	w.mu.Lock()
	before := w.lastSend[sender]
	w.lastSend[sender] = done
	w.mu.Unlock()
	w.Tasks.Go(func() {
		defer func() {
			close(done)
			w.mu.Lock()
			defer w.mu.Unlock()
			if w.lastSend[sender] == done {
				delete(w.lastSend, sender)
			}
		}()
		if before != nil {
			<-before
		}
		do()
	})
}

// Wait returns when a device acknowledges the whisper, when no device is connected, or receiptTimeout after sending.
func (o *outgoing) Wait(ctx context.Context) (Result, error) {
	timeout := time.NewTimer(max(0, time.Until(o.whisper.Time.Add(receiptTimeout))))
	defer timeout.Stop()
	for routed := o.routed; ; routed = nil {
		select {
		case <-o.receipt.acknowledged:
		case <-routed:
			if o.devices > 0 {
				continue
			}
		case <-timeout.C:
		case <-ctx.Done():
			return Result{}, ctx.Err()
		}
		return o.result()
	}
}

func (o *outgoing) result() (Result, error) {
	status := "stored"
	select {
	case <-o.receipt.acknowledged:
		status = "delivered"
	default:
		if !o.stored {
			o.whispers.count("refused")
			return Result{}, errNotStored
		}
	}
	if !o.repeated {
		o.whispers.count(status)
	}
	return Result{ID: o.whisper.ID, Time: o.whisper.Time.UnixMilli(), Status: status}, nil
}

// Release returns the sender's permit.
func (o *outgoing) Release() { o.whispers.receipts.release(o.receipt, o.quotaKey) }

func (w *Whispers) count(status string) { w.Counts.WithLabelValues(status).Inc() }

// ID derives a whisper's ID from its sender, recipient and nonce, so that a retry on any node is deduplicated.
func ID(from, to, nonce string) string {
	if nonce == "" {
		return identity.NewID()
	}
	sum := sha256.Sum256([]byte("hubbub whisper\x00" + from + "\x00" + to + "\x00" + nonce))
	return strings.ToLower(base32.HexEncoding.WithPadding(base32.NoPadding).EncodeToString(sum[:20]))
}

// Acknowledge settles a whisper for all of a user's devices.
func (w *Whispers) Acknowledge(ctx context.Context, by *Device, id string) error {
	origin, shown := by.acknowledge(id)
	first := shown && w.localInbox != nil && w.settled.add(by.client.User, id)
	pending, err := w.settle(ctx, by.client.User, id)
	if shown || pending > 0 {
		w.announce(origin, acknowledgement{User: by.client.User, Whisper: id}, first || pending > 0)
	}
	if err != nil {
		// It stays in the inbox; clients tolerate duplicates.
		w.Log.Warn("failed to settle whisper", "err", err)
		return wire.Unavailable("the whisper cannot be settled")
	}
	return nil
}

// settle removes a user's whispers from the inbox and returns how many were pending.
func (w *Whispers) settle(ctx context.Context, user string, ids ...string) (pending int, err error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	pending, err = w.Inbox.Settle(ctx, user, ids...)
	if pending < len(ids) && w.Legacy != nil {
		more, failed := w.Legacy.Settle(ctx, user, ids...)
		if failed != nil {
			w.Log.Debug("failed to settle whispers in legacy inbox", "err", failed)
		}
		pending += more
	}
	return pending, err
}
