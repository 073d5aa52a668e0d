// Package roomchat serves a room's text chat. Ephemeral and encrypted rooms hold their messages in the room's
// replicated state, and persistent rooms in their conversation.
package roomchat

import (
	"context"
	"errors"
	"net/netip"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
)

// Conversations stores the messages of persistent rooms.
type Conversations interface {
	// IsPersistent reports whether a room has a conversation. It does not block.
	IsPersistent(room string) bool
	// Chat queues a message without blocking. The continuation returns once it is stored.
	Chat(c caller.Caller, room, text, nonce string) (caller.Continuation, error)
	// History returns a continuation that reads up to limit messages from the database. A nil bound is open.
	History(ctx context.Context, room string, before, after *int, limit int) caller.Continuation
	// Import stores the messages of a room that was ephemeral. It blocks on the database.
	Import(ctx context.Context, conversation int64, messages []room.Message) error
}

// Seat is what the service needs of a [caller.Seat] in addition.
type Seat interface {
	// SendChat returns once the room's owner node has ordered the message. It calls reply under the room's lock.
	SendChat(ctx context.Context, text, nonce string, automatic bool, reply func(live.Posted)) error
	// History returns the room's retained messages, oldest first. A bound of 0 is open. It does not block.
	History(before, after, limit int) ([]room.Message, error)
}

// Message is a plaintext message that a human has sent to an ephemeral room.
type Message struct {
	ID      string
	From    identity.User
	Text    string
	Room    string
	Network netip.Prefix // charged for what the message causes
}

// Config holds the dependencies of a Service.
type Config struct {
	// SeatOf returns the same seat with the methods of [Seat].
	SeatOf func(caller.Seat) Seat

	// Conversations is nil without a database.
	Conversations Conversations
	// Announce sends a message to a room on any node. It fails with [live.ErrEmptyRoom] if nobody is in it.
	Announce func(
		ctx context.Context, name string, from room.JoinRequest, text, nonce string, automatic bool,
	) (live.Posted, error)
	// HasGrown reports whether a room is that of a call between two users to which others can be added. It may wait
	// briefly.
	HasGrown func(ctx context.Context, name string) bool
	// OnMessage, if not nil, is called under the room's lock and must not block.
	OnMessage func(Message)
}

// Service handles the chat methods. It is safe for concurrent use.
type Service struct{ cfg Config }

// New creates a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Module returns the chat methods.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Rooms",
		Methods: []caller.Method{
			caller.ServeInline[objects.ChatResult]("chat", policy.Chat, s.chat),
			caller.ServeInline[objects.HistoryResult](
				"history",
				policy.Read,
				s.history,
				wire.LargeResponse,
				wire.NeedsConnection,
			),
		},
		Rooms: module.RoomHooks{Promote: s.promote},
	}
}

// promote carries an ephemeral room's chat into its conversation, if that is asked for.
func (s *Service) promote(_ context.Context, p module.Promotion) (module.Carry, error) {
	if !p.KeepChat {
		return module.Carry{}, nil
	}
	seat := s.cfg.SeatOf(p.By.Seat)
	messages, err := seat.History(0, 0, 0)
	imported := 0 // the last Seq
	return module.Carry{
		Store: func(ctx context.Context, into module.StoredRoom) error {
			if len(messages) > 0 {
				imported = messages[len(messages)-1].Seq
			}
			return s.cfg.Conversations.Import(ctx, into.Conversation, messages)
		},
		// The room has taken messages until now.
		Finish: func(ctx context.Context, into module.StoredRoom) error {
			late, err := seat.History(0, imported, 0)
			if err == nil && p.By.Seat.Room() != p.Room {
				err = errors.New("the room's creator has left it")
			}
			if err != nil {
				return err
			}
			return s.cfg.Conversations.Import(ctx, into.Conversation, late)
		},
	}, err
}

// isStored reports whether a room's messages go to its conversation.
func (s *Service) isStored(name string) bool {
	return s.cfg.Conversations != nil && s.cfg.Conversations.IsPersistent(name)
}
