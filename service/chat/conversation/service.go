// Package conversation implements persistent messaging in rooms, groups and direct conversations. It serves the
// conversation methods and delivers each message to its recipients on all nodes.
//
// [Service] is the entry point. A message enters in send.go, is stored by package postdb, and is published in
// events.go. During a database outage, outage.go buffers it. reader.go adapts it to each recipient.
package conversation

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/task"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/linkpreview"
)

// Config configures a Service. Fields are required unless they are marked optional.
type Config struct {
	Storage *storage.DB
	Rooms   Rooms
	Groups  Groups
	// Modules returns the server's modules. It is not called before the server has clients.
	Modules func() module.List
	// AccountsNamed returns the accounts whose name or login is one of names, ignoring case. It blocks on the database.
	AccountsNamed func(ctx context.Context, names []string) ([]Account, error)
	// Online returns the users who are connected to any node. It may block until ctx ends.
	Online func(ctx context.Context) ([]string, error)
	// SlowMode returns the time that a user must wait between messages in a room, or 0. It must not block.
	SlowMode func(room string) time.Duration
	// RankOf returns the highest rank on the server among users. It may block until ctx ends.
	RankOf func(ctx context.Context, users ...string) policy.Rank
	// Notifier returns the push notifier for offline users. It is not called before the first message.
	Notifier func() Notifier
	Hub      *online.Hub
	Whispers Whispers
	Inbox    Inbox
	Queues   *behind.Set
	Tasks    *task.Group // owns all goroutines
	// FetchPreview returns the preview of a web page. It blocks until ctx ends at the latest. Optional: without it,
	// messages get no link previews.
	FetchPreview func(ctx context.Context, address string) (linkpreview.Page, error)
	// WebhookQueue and WebhookOrder are optional: without them, room messages cause no webhooks.
	WebhookQueue WebhookQueue
	WebhookOrder WebhookOrder
	// OnMessage is called with each new text message from a human, and its room or recipients. It must not block.
	OnMessage func(post postdb.Post, room string, users []string)
	// OnDeparted is called with the users who are no longer members of a group chat. It must not block. Optional.
	OnDeparted func(conversation string, users []string)
	// OnFilesReleased is called after a message's files are detached. It must not block. Optional.
	OnFilesReleased func()
	Log             *slog.Logger
}

const (
	// Per-network rate limits for messages and their bytes. Many users may share a network; a single connection is
	// bounded by its request rate limit.
	postBurst      = 500
	postsPerSecond = 50
	bytesPerDay    = 64 << 20
	secondsPerDay  = 24 * 60 * 60
	// postOverhead approximates a message's storage beyond its text.
	postOverhead = 200
	// Per-network rate limit for typing notifications.
	typingPerSecond = 50
	typingBurst     = 100
	// Per-network rate limit for starting conversations with unknown users.
	unknownUserBurst      = 30
	unknownUsersPerSecond = 1
)

// Service serves conversations to this node's clients, in one part for each job. All are safe for concurrent use.
type Service struct {
	*core

	Sending  *Sending
	Reading  *Reading
	Calls    *Calls
	RoomChat *RoomChat

	editor     *editor
	membership *membership
}

// Sending accepts new messages.
type Sending struct{ *core }

// Reading lists conversations and their messages, and tracks what each user has read.
type Reading struct{ *core }

// Calls records calls in the conversations of those who took part.
type Calls struct{ *core }

// RoomChat serves a persistent room's conversation to the room's other features.
type RoomChat struct{ *Sending }

// editor changes and deletes messages.
type editor struct{ *Sending }

// membership opens conversations, and changes who is in them.
type membership struct{ *core }

// core is what all parts share: the store, the access checks, and the delivery to clients.
type core struct {
	Config

	ctx       context.Context
	store     *postdb.Store
	audience  *audience
	outage    *outageBuffer
	registrar *registrar
	previews  *previewer
	postLimit *quota.NetworkLimiter // messages and other changes, by network
	byteLimit *quota.NetworkLimiter // their bytes
	// unknownUserLimit limits how many unknown user IDs a network can add to the database.
	unknownUserLimit *quota.NetworkLimiter
	typingLimit      *quota.NetworkLimiter
	events           *online.Topic[[]event]
	// activity holds each room with new messages since the last flush. It is accessed only from
	// functions that the hub serializes.
	activity map[postdb.ID]activity

	// storingCalls is read-locked from the check of a call record for erased users until it is stored.
	storingCalls sync.RWMutex
	// unsavedCalls counts the call records that a shutdown must wait for.
	unsavedCalls atomic.Int64
}

// New returns a Service that runs until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	s := &core{
		Config:           cfg,
		ctx:              ctx,
		audience:         newAudience(),
		postLimit:        quota.NewNetworkLimiter(time.Second/postsPerSecond, postBurst),
		byteLimit:        quota.NewNetworkLimiter(time.Second/(bytesPerDay/secondsPerDay), bytesPerDay),
		unknownUserLimit: quota.NewNetworkLimiter(time.Second/unknownUsersPerSecond, unknownUserBurst),
		typingLimit:      quota.NewNetworkLimiter(time.Second/typingPerSecond, typingBurst),
		activity:         make(map[postdb.ID]activity),
	}
	cfg.Queues.Track("call records", func() int { return int(s.unsavedCalls.Load()) })
	s.events = online.Subscribe(s.Hub, kindEvents, rpc.Lasting, s.handleEvents) // before the store resumes an erasure
	s.store = postdb.New(
		ctx,
		postdb.Config{
			DB:            cfg.Storage,
			InTransaction: s.writeOutbox,
			InRevision:    s.enqueueRevision,
			Audience:      cfg.Rooms.AudienceOf,
			Committed:     s.committed,
			Erased:        s.announceErased,
			IsErased:      func(d postdb.Draft) bool { return cfg.Queues.ErasedSince(d.From.ID, d.Time) },
			Log:           cfg.Log,
		},
		cfg.Tasks,
	)
	s.outage = newOutageBuffer(s)
	s.registrar = newRegistrar(s)
	s.previews = newPreviewer(s)
	s.Tasks.Loop(s.ctx, s.activityLoop)
	s.Tasks.Loop(s.ctx, func() { s.outage.queue.Run(ctx) })
	s.Tasks.Loop(s.ctx, func() { s.registrar.queue.Run(ctx) })
	sending := &Sending{s}
	return &Service{
		core: s, Sending: sending, Reading: &Reading{s}, Calls: &Calls{s}, RoomChat: &RoomChat{sending},
		editor: &editor{sending}, membership: &membership{s},
	}
}

// Store returns the underlying message store.
func (s *core) Store() *postdb.Store { return s.store }

// EraseUser deletes the messages of a user whose account is being deleted; see [postdb.Store.EraseUser].
func (s *core) EraseUser(ctx context.Context, who string) error {
	s.storingCalls.Lock()
	s.Queues.Fence(who)
	s.storingCalls.Unlock()
	return errors.Join(s.Inbox.Forget(ctx, who), s.store.EraseUser(ctx, who))
}

// admit charges a message or other change to the rate limits of the caller's network.
func (s *core) admit(c caller.Caller, text string) error {
	now := c.Received
	if wait := s.postLimit.Admit(now, c.QuotaKey.Network); wait > 0 {
		return wire.RateLimited(wait)
	}
	if wait := s.byteLimit.AdmitAmount(now, c.QuotaKey.Network, postOverhead+len(text)); wait > 0 {
		return wire.RateLimited(wait)
	}
	return nil
}
