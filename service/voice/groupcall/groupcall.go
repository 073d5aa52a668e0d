// Package groupcall gives each group chat a voice room for exactly its members. The first to join rings the others, and
// the chat gets a record of who took part. The room's participants are the only state of a running call.
package groupcall

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/service/chat/conversation"
)

const (
	// Rate limits for starting calls, each of which posts a record.
	startInterval    = 5 * time.Second
	startsPerUser    = 10
	startsPerNetwork = 100
	// workTimeout limits what follows a join or a departure.
	workTimeout = 10 * time.Second
)

// Chats are the group chats. The methods wait for the database.
type Chats interface {
	// GroupChat returns a group chat, or an error with the code 404.
	GroupChat(ctx context.Context, id string) (conversation.GroupChat, error)
	// GroupChatsOf returns the IDs of a user's group chats.
	GroupChatsOf(ctx context.Context, user string) ([]string, error)
	// RecordJoin notes a participant of the call that began at start. Only the first note of a call returns true.
	RecordJoin(ctx context.Context, id string, start int64, starter, user string) (posted bool, _ error)
	// HasUnendedCall reports whether the last call has no recorded end.
	HasUnendedCall(ctx context.Context, id string) (bool, error)
	// ResumeCall continues the record of a call that has not ended, when its room has opened again at start.
	ResumeCall(ctx context.Context, id string, start int64) error
	// RecordEnd notes that everybody had left at some time.
	RecordEnd(ctx context.Context, id string, at time.Time) error
}

// Rooms are the occupied rooms of all nodes. The methods may wait for other nodes.
type Rooms interface {
	// Participants returns the users in a room, in join order.
	Participants(ctx context.Context, room string) ([]identity.User, error)
	// CreatedAt returns when a room opened, in Unix milliseconds, or 0 if it is empty.
	CreatedAt(ctx context.Context, room string) int64
	// Occupied returns those of some rooms that have had participants in the last second.
	Occupied(ctx context.Context, rooms []string) []string
	// Remove takes a user out of a room.
	Remove(ctx context.Context, room, user string) error
}

// Rings invites users to a room.
type Rings interface {
	// RingAll rings those of the users who can be rung. It does not block.
	RingAll(from caller.Viewer, room, title string, inside []identity.User, users []string)
	// Withdraw cancels the rings that invite a user to a room.
	Withdraw(ctx context.Context, room, user string)
	// CheckNodes returns a protocol error while the cluster cannot have group calls.
	CheckNodes() error
}

// Access applies the access policy.
type Access interface {
	// Check returns a protocol error unless a user may do an action. It does not block.
	Check(who caller.Viewer, seat caller.Seat, action policy.Action, on caller.Target) error
}

// Config holds the dependencies of a Service.
type Config struct {
	Hub    *online.Hub
	Chats  Chats
	Rooms  Rooms
	Rings  Rings
	Access Access
	Tasks  *task.Group // owns all goroutines
	Log    *slog.Logger
}

// Service runs the calls of group chats. It is safe for concurrent use.
type Service struct {
	cfg           Config
	ctx           context.Context
	announcer     *announcer
	userStarts    *quota.Limiter[string]
	networkStarts *quota.NetworkLimiter
}

// New starts the service, which runs until ctx is done. Call it before the node connects to its peers.
func New(ctx context.Context, cfg Config) *Service {
	return &Service{
		cfg:           cfg,
		ctx:           ctx,
		announcer:     newAnnouncer(ctx, cfg),
		userStarts:    quota.NewLimiter[string](startInterval, startsPerUser),
		networkStarts: quota.NewNetworkLimiter(startInterval, startsPerNetwork),
	}
}

// ChatOf returns a group chat, or an error with the code 404 unless a user is its member.
func (s *Service) ChatOf(ctx context.Context, id, user string) (conversation.GroupChat, error) {
	chat, err := s.cfg.Chats.GroupChat(ctx, id)
	if err == nil && !slices.Contains(chat.Members, user) {
		return conversation.GroupChat{}, wire.NotFound("conversation not found")
	}
	return chat, err
}

type rejoinKey struct{}

// isRejoining tells whether a session's latest join of a group chat's room was without the user's doing.
func isRejoining(who *online.Client) *atomic.Bool {
	flag, _ := who.Attached(rejoinKey{}, func() any { return new(atomic.Bool) }).(*atomic.Bool)
	return flag
}

// Admit returns an error unless a session may join the room of a group chat. A rejoin starts no call, but continues
// one that a restart has interrupted.
func (s *Service) Admit(ctx context.Context, who *online.Client, id string, rejoin bool) error {
	isRejoining(who).Store(rejoin)
	inside, err := s.cfg.Rooms.Participants(ctx, room.OfGroupChat(id))
	if err != nil {
		return err
	}
	if slices.ContainsFunc(inside, func(user identity.User) bool { return user.ID == who.User }) {
		return nil // a participant reconnects also while the database is unavailable; see joined
	}
	if _, err := s.ChatOf(ctx, id, who.User); err != nil || len(inside) > 0 {
		return err
	}
	if rejoin {
		return s.mayResume(ctx, id)
	}
	return s.mayStart(who)
}

func (s *Service) mayResume(ctx context.Context, id string) error {
	wasInterrupted, err := s.cfg.Chats.HasUnendedCall(ctx, id)
	if err == nil && !wasInterrupted {
		return wire.NotFound("the call has ended")
	}
	return err
}

func (s *Service) mayStart(who *online.Client) error {
	if err := s.cfg.Access.Check(viewerOf(who), nil, policy.Call, caller.Target{}); err != nil {
		return err
	}
	if err := s.cfg.Rings.CheckNodes(); err != nil {
		return err
	}
	now := time.Now()
	if wait := max(s.userStarts.Admit(now, who.User), s.networkStarts.Admit(now, who.Network)); wait > 0 {
		return wire.RateLimited(wait)
	}
	return nil
}

func viewerOf(c *online.Client) caller.Viewer {
	return caller.Viewer{Identity: c.Identify(), Network: c.Network}
}

// later runs work for a group chat's call without blocking, and logs its failure.
func (s *Service) later(id, what string, work func(ctx context.Context) error) {
	s.cfg.Tasks.Go(func() {
		ctx, cancel := context.WithTimeout(s.ctx, workTimeout)
		defer cancel()
		if err := work(ctx); err != nil && !isNotFound(err) && s.ctx.Err() == nil {
			s.cfg.Log.Warn("failed to "+what, "conversation", id, "err", err)
		}
	})
}

// joined records a new participant, and rings the other members if the call has just begun. It checks the membership
// again, because a removal during the join has found nobody in the room.
func (s *Service) joined(ctx context.Context, who *online.Client, id string) error {
	name := room.OfGroupChat(id)
	chat, err := s.ChatOf(ctx, id, who.User)
	if isNotFound(err) {
		return s.remove(ctx, name, who.User)
	}
	if err != nil {
		return err
	}
	s.announcer.publish(id, chat.Members)
	start := s.cfg.Rooms.CreatedAt(ctx, name)
	inside, err := s.cfg.Rooms.Participants(ctx, name)
	if err != nil || start == 0 || len(inside) == 0 {
		return err
	}
	rejoin := isRejoining(who).Load()
	if rejoin {
		if err := s.cfg.Chats.ResumeCall(ctx, id, start); err != nil {
			return err
		}
	}
	isNew, err := s.cfg.Chats.RecordJoin(ctx, id, start, inside[0].ID, who.User)
	if isNew && !rejoin {
		s.cfg.Rings.RingAll(viewerOf(who), name, chat.Name, inside, chat.Unmuted)
	}
	return err
}

// Left reports that a user has left a room. Each node with a replica of the room calls it. It does not block.
func (s *Service) Left(name string) {
	id, isOfGroupChat := room.GroupChatOf(name)
	if !isOfGroupChat {
		return
	}
	at := time.Now()
	s.later(id, "record a departure from a group call", func(ctx context.Context) error {
		chat, err := s.cfg.Chats.GroupChat(ctx, id)
		if err != nil {
			return err
		}
		s.announcer.publish(id, chat.Members)
		inside, err := s.cfg.Rooms.Participants(ctx, name)
		if err != nil || len(inside) > 0 {
			return err
		}
		return s.cfg.Chats.RecordEnd(ctx, id, at)
	})
}

// Departed takes users who are no longer members of a group chat out of its call. It does not block.
func (s *Service) Departed(id string, users []string) {
	name := room.OfGroupChat(id)
	for _, user := range users {
		s.later(id, "remove a former member from a group call", func(ctx context.Context) error {
			defer s.cfg.Rings.Withdraw(ctx, name, user)
			return s.remove(ctx, name, user)
		})
	}
}

// remove tries until ctx ends, since the room's owner node may be failing over.
func (s *Service) remove(ctx context.Context, name, user string) error {
	const retryInterval = 250 * time.Millisecond
	for {
		err := s.cfg.Rooms.Remove(ctx, name, user)
		if err == nil || isNotFound(err) || task.Sleep(ctx, retryInterval) != nil {
			return err
		}
	}
}
