// Package permissions sends clients the actions that the access policy allows them, so that they can show the right
// controls without a copy of its rules. Only sessions that ask for it have state or cause work here.
package permissions

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/task"
)

const (
	// A sweep over all sessions is followed by a pause of at least minPause, and of pauseFactor times its duration. So
	// sweeps take at most a twentieth of one CPU, however often the facts change.
	minPause    = 50 * time.Millisecond
	pauseFactor = 19
)

// Policy is the access policy. Its methods do not block, but may take a room's lock.
type Policy interface {
	// Permitted returns the allowed actions that need no room.
	Permitted(who caller.Viewer) policy.Permitted
	// PermittedIn returns the allowed actions in a room, or false while they are unknown. seat may be nil.
	PermittedIn(who caller.Viewer, seat caller.Seat, room string) (_ policy.Permitted, known bool)
	// Watch has f called whenever anything but a session's identity or participant may have changed.
	Watch(f func())
}

// Config holds the dependencies of a Service.
type Config struct {
	Policy Policy
	// Hosted returns the sorted names of the persistent rooms that a user hosts or moderates. It must not block.
	Hosted func(who caller.Viewer) []string
	Tasks  *task.Group
}

// Service keeps the sessions of this node informed. It is safe for concurrent use.
type Service struct {
	cfg        Config
	sweep, due chan struct{}

	mu          sync.Mutex // may be taken under a room's lock
	subscribers map[caller.Seat]*subscriber
	pending     map[*subscriber]extent
}

// extent is how much of a session's state is refreshed. Each includes the one before.
type extent uint8

const (
	ownRoom     extent = iota + 1 // and the server
	hostedRooms                   // which may be thousands
)

type subscriber struct {
	client *online.Client

	mu     sync.Mutex // orders the notifications; taken before a room's lock
	sent   state
	opened bool   // the connect response is queued
	missed extent // what was due before that
}

// New starts a Service that runs until ctx ends.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{
		cfg:         cfg,
		sweep:       make(chan struct{}, 1),
		due:         make(chan struct{}, 1),
		subscribers: make(map[caller.Seat]*subscriber),
		pending:     make(map[*subscriber]extent),
	}
	cfg.Policy.Watch(func() { task.Wake(s.sweep) })
	cfg.Tasks.Loop(ctx, func() { s.sweepLoop(ctx) })
	cfg.Tasks.Loop(ctx, func() { s.pendingLoop(ctx) })
	return s
}

// Module returns the permissions notification, and the hooks that follow sessions.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:         "Connecting",
		Notifications: []wire.NotificationSpec{noticePermissions.Spec()},
		Hooks: module.Hooks{
			Opened:        s.opened,
			Closed:        s.closed,
			Joined:        s.joined,
			GrantsChanged: func(c *online.Client) { s.schedule(c.Seat, hostedRooms) },
		},
	}
}

// Subscribe returns a new client's permissions for its connect response, or nil if it has not asked for them. Changes
// are sent once the client is opened.
func (s *Service) Subscribe(c *online.Client) *Object {
	if !c.ReadsPermissions {
		return nil
	}
	sub := &subscriber{client: c}
	sub.mu.Lock()
	defer sub.mu.Unlock()
	s.mu.Lock()
	s.subscribers[c.Seat] = sub
	s.mu.Unlock()
	sub.sent = s.current(sub, hostedRooms)
	return new(sub.sent.object(true))
}

// SeatChanged reports that a session's participant or room has changed. It does not block or call into a room.
func (s *Service) SeatChanged(seat caller.Seat) { s.schedule(seat, ownRoom) }

func (s *Service) schedule(seat caller.Seat, what extent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sub := s.subscribers[seat]; sub != nil {
		s.pending[sub] = max(s.pending[sub], what)
		task.Wake(s.due)
	}
}

func (s *Service) find(c *online.Client) *subscriber {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.subscribers[c.Seat]
}

func (s *Service) opened(c *online.Client) {
	sub := s.find(c)
	if sub == nil {
		return
	}
	sub.mu.Lock()
	defer sub.mu.Unlock()
	if sub.opened = true; sub.missed != 0 {
		s.schedule(c.Seat, sub.missed)
	}
}

func (s *Service) closed(c *online.Client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.subscribers, c.Seat)
}

// joined notifies even if nothing differs, since the client may have discarded the room's actions on leaving it.
func (s *Service) joined(_ context.Context, c *online.Client, _ string, _ bool) {
	if sub := s.find(c); sub != nil {
		s.refresh(sub, ownRoom, true)
	}
}

func (s *Service) pendingLoop(ctx context.Context) {
	for {
		select {
		case <-s.due:
		case <-ctx.Done():
			return
		}
		s.mu.Lock()
		pending := s.pending
		s.pending = make(map[*subscriber]extent)
		s.mu.Unlock()
		for sub, what := range pending {
			s.refresh(sub, what, false)
		}
	}
}

func (s *Service) sweepLoop(ctx context.Context) {
	for {
		select {
		case <-s.sweep:
		case <-ctx.Done():
			return
		}
		began := time.Now()
		s.mu.Lock()
		all := slices.Collect(maps.Values(s.subscribers))
		s.mu.Unlock()
		for _, sub := range all {
			s.refresh(sub, hostedRooms, false)
		}
		_ = task.Sleep(ctx, max(minPause, pauseFactor*time.Since(began))) // the loop ends with the context
	}
}

// refresh notifies a subscriber if its permissions have changed, or always.
func (s *Service) refresh(sub *subscriber, what extent, always bool) {
	sub.mu.Lock()
	defer sub.mu.Unlock()
	if !sub.opened {
		sub.missed = max(sub.missed, what)
		return
	}
	now := s.current(sub, what)
	hostedChanged := what == hostedRooms && !slices.Equal(now.hosted, sub.sent.hosted)
	if always || hostedChanged || now.server != sub.sent.server || now.room != sub.sent.room {
		sub.sent = now
		sub.client.Send(online.NoSender, noticePermissions.Frame(now.object(hostedChanged)))
	}
}

// current returns the subscriber's present state. The subscriber must be locked.
func (s *Service) current(sub *subscriber, what extent) state {
	c, now := sub.client, sub.sent
	who := caller.Viewer{Identity: c.Identify(), Network: c.Network}
	now.server = s.cfg.Policy.Permitted(who)
	if name := c.Seat.Room(); name == "" {
		now.room = inRoom{}
	} else if permitted, known := s.cfg.Policy.PermittedIn(who, c.Seat, name); known {
		now.room = inRoom{name, permitted}
	}
	if what == hostedRooms {
		now.hosted = nil
		for _, name := range s.cfg.Hosted(who) {
			permitted, _ := s.cfg.Policy.PermittedIn(who, nil, name) // only a seat can make it unknown
			now.hosted = append(now.hosted, inRoom{name, permitted})
		}
	}
	return now
}
