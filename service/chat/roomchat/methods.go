package roomchat

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
)

type chatParams struct {
	caller.RoomParams

	Text string `json:"text"`
	// Idempotency key: a retry returns the same result and sends nothing.
	Nonce string `json:"nonce,omitempty"`
}

// chat sends a message to everyone in the room. Hosts and tokens with `admin` may send to a room that they are not in.
func (s *Service) chat(ctx context.Context, c caller.Request, in chatParams) (any, error) {
	encrypted := c.Seat.Encrypted()
	checkText := caller.CheckText
	if encrypted {
		checkText = caller.CheckCiphertext
	}
	if err := checkText(in.Text); err != nil {
		return nil, err
	}
	if err := caller.CheckNonce(in.Nonce); err != nil {
		return nil, err
	}
	name, outside := in.Target(c.Caller)
	switch {
	case encrypted && outside:
		return nil, caller.NeedsPlaintext("chat to another room")
	case !encrypted && s.isStored(name):
		return c.InBackground(ctx, func(context.Context) (caller.Continuation, error) {
			return s.cfg.Conversations.Chat(c.Caller, name, in.Text, in.Nonce)
		})
	case outside:
		return s.announce(ctx, c, name, in.Text, in.Nonce)
	}
	who, network := c.Identity, c.QuotaKey.Network
	return nil, s.cfg.SeatOf(c.Seat).SendChat(ctx, in.Text, in.Nonce, who.Bot, func(m live.Posted) {
		c.Reply(resultOf(m))
		if !who.Bot && !encrypted && s.cfg.OnMessage != nil {
			s.cfg.OnMessage(Message{From: who.User, Text: in.Text, Room: name, ID: m.ID, Network: network})
		}
	})
}

// maxHistory limits the messages per response.
const maxHistory = 200

type historyParams struct {
	// Only messages with a lower `seq`.
	Before *int `json:"before,omitempty"`
	// Only messages with a higher `seq`.
	After *int `json:"after,omitempty"`
	// The maximum number of messages, 1 to 200 (the default).
	Limit *int `json:"limit,omitempty"`
}

// history returns the current room's earlier messages, oldest first. In a call to which people were added, those are
// only the ones since the caller has joined.
func (s *Service) history(ctx context.Context, c caller.Request, in historyParams) (any, error) {
	limit := maxHistory
	if in.Limit != nil {
		limit = *in.Limit
	}
	if limit < 1 || limit > maxHistory {
		return nil, wire.Invalid("limit is %d, must be 1 to %d", limit, maxHistory)
	}
	if in.Before != nil && *in.Before < 1 {
		return nil, wire.Invalid("before is %d, must be at least 1", *in.Before)
	}
	if name := c.Seat.Room(); s.isStored(name) {
		return c.WithDatabase(ctx, func(ctx context.Context) (caller.Continuation, error) {
			return s.cfg.Conversations.History(ctx, name, in.Before, in.After, limit), nil
		})
	}
	before, after := 0, 0 // no bounds
	if in.Before != nil {
		before = *in.Before
	}
	switch {
	case in.After == nil:
	case *in.After < 0:
		return nil, wire.Invalid("after is %d, must be at least 0", *in.After)
	case *in.After == 0:
		after = -1 // History treats 0 as unbounded, and seq starts at 1
	default:
		after = *in.After
	}
	kept, err := s.cfg.SeatOf(c.Seat).History(before, after, limit)
	if err != nil {
		return nil, err
	}
	if len(kept) > 0 && s.cfg.HasGrown(ctx, c.Seat.Room()) {
		own, err := c.Seat.Participant()
		if err != nil {
			return nil, err
		}
		kept = slices.DeleteFunc(kept, func(m room.Message) bool {
			return m.User != own.User && !m.Time.After(own.JoinedAt)
		})
	}
	messages := make([]objects.Message, 0, len(kept))
	for _, m := range kept {
		messages = append(messages, objects.MessageOf(m))
	}
	return objects.HistoryResult{Messages: messages}, nil
}

// announce sends a message to an ephemeral room that the caller is not in.
func (s *Service) announce(ctx context.Context, c caller.Request, name, text, nonce string) (any, error) {
	if nonce == "" {
		nonce = "\x00" + rand.Text() // the request may reach two owners of the room
	}
	who := c.User
	m, err := s.cfg.Announce(ctx, name, room.JoinRequest{User: who.ID, Name: who.Name}, text, nonce, c.Bot)
	if errors.Is(err, live.ErrEmptyRoom) {
		return nil, caller.ErrRoomEmpty
	}
	return resultOf(m), err
}

func resultOf(m live.Posted) objects.ChatResult {
	return objects.ChatResult{ID: m.ID, Seq: m.Seq, Time: m.Time.UnixMilli(), Unsaved: m.Unsaved}
}
