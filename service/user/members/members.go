// Package members serves the member list: all accounts and the connected users without one, grouped by role, group and
// presence, in pages. It also knows which accounts have names that are easily confused.
package members

import (
	"context"
	"sync"
	"time"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/task"
)

const (
	// kindChanged is the topic of changes that only one node sees. Its events list the changed accounts, if any.
	kindChanged = "members changed"
	// Changes are collected for minDelay. Each subscriber requests a page afterwards, so delayPerSubscriber limits
	// those requests to 200 per second.
	minDelay           = 500 * time.Millisecond
	delayPerSubscriber = 5 * time.Millisecond
)

// The result of `members` may have changed. It is sent once after each request.
const noticeChanged wire.Notice[membersChangedEvent] = "members_changed"

type membersChangedEvent struct {
	// Unix time in milliseconds. It covers the changes until then.
	Time int64 `json:"time"`
}

// OnlineUser is a connected user who is not invisible.
type OnlineUser struct{ ID, Name, Room, Status string }

// Group is a named set of users.
type Group struct {
	ID, Name string
	Members  []string
}

// Config holds the dependencies of a Service. Its functions do not block unless they take a context.
type Config struct {
	Hub   *online.Hub
	Index *Index
	// Online lists the users on all nodes.
	Online func(ctx context.Context) ([]OnlineUser, error)
	Groups func() []Group
	// IsListed reports whether a viewer may read a room and see it in lists.
	IsListed    func(room string, to caller.Viewer) bool
	IsInvisible func(user string) bool
	Tasks       *task.Group
}

// Service is safe for concurrent use.
type Service struct {
	cfg   Config
	topic *online.Topic[[]string]
	wake  chan struct{}
	cache listCache

	mu          sync.Mutex
	subscribers map[caller.Seat]struct{}
	unpublished bool // presence on this node has changed
}

// New starts a Service that runs until ctx is done. Call it before the node joins the cluster.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{cfg: cfg, wake: make(chan struct{}, 1), subscribers: make(map[caller.Seat]struct{})}
	s.topic = online.Subscribe(cfg.Hub, kindChanged, rpc.Lasting, func(accounts []string) {
		cfg.Index.invalidate(accounts...)
		s.Changed()
	})
	cfg.Tasks.Loop(ctx, func() { s.notifyLoop(ctx) })
	return s
}

// Module returns the members method, and the hooks that follow presence.
func (s *Service) Module() module.Module {
	changed := func(c *online.Client) {
		if c.Conn != nil {
			s.PresenceChanged(c.User)
		}
	}
	// The list depends on the room only for users without an account.
	moved := func(c *online.Client) {
		if c.Identify().Device == "" {
			changed(c)
		}
	}
	return module.Module{
		Topic: "Accounts",
		Methods: []caller.Method{
			caller.Serve[memberListResult]("members", policy.ListMembers, s.list, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeChanged.Spec()},
		Routes:        []wire.Route{s.cfg.Index.SenderEndpoint().Route},
		Hooks: module.Hooks{
			Opened:  changed,
			Ended:   changed,
			Leaving: moved,
			Joined:  func(_ context.Context, c *online.Client, _ string, _ bool) { moved(c) },
			Closed: func(c *online.Client) {
				s.mu.Lock()
				delete(s.subscribers, c.Seat)
				s.mu.Unlock()
				changed(c)
			},
		},
	}
}

// Changed reports a change that every node learns of by itself. It does not block, and may be called with locks held.
func (s *Service) Changed() { task.Wake(s.wake) }

// AccountChanged reports that this node has created, changed or deleted an account. It does not block.
func (s *Service) AccountChanged(user string) {
	s.cfg.Index.invalidate(user)
	s.topic.PublishRemote(nil, []string{user})
	s.Changed()
}

// PresenceChanged reports a change of a user's connections to this node. It does not block.
func (s *Service) PresenceChanged(user string) {
	if s.cfg.IsInvisible(user) { // the notification would reveal when they come and go
		return
	}
	s.mu.Lock()
	s.unpublished = true
	s.mu.Unlock()
	s.Changed()
}

func (s *Service) subscribe(seat caller.Seat) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.subscribers[seat] = struct{}{}
}

func (s *Service) notifyLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		}
		s.mu.Lock()
		delay := minDelay + time.Duration(len(s.subscribers))*delayPerSubscriber
		s.mu.Unlock()
		if task.Sleep(ctx, delay) != nil {
			return
		}
		s.notify()
	}
}

func (s *Service) notify() {
	s.cache.invalidate()
	s.mu.Lock()
	subscribers, unpublished := s.subscribers, s.unpublished
	s.subscribers, s.unpublished = make(map[caller.Seat]struct{}), false
	s.mu.Unlock()
	if unpublished {
		s.topic.PublishRemote(nil, []string{})
	}
	frame := noticeChanged.Frame(membersChangedEvent{time.Now().UnixMilli()})
	for seat := range subscribers {
		seat.Notify(frame)
	}
}
