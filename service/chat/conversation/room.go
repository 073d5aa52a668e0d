package conversation

import (
	"context"
	"fmt"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/service/chat/conversation/postdb"
)

// IsPersistent reports whether a room's chat messages are stored in a conversation.
func (p *Service) IsPersistent(room string) bool {
	_, persistent := p.Rooms.ConversationOf(room)
	return persistent
}

// participantIn returns the caller's participant ID in a room, or "".
func participantIn(c caller.Caller, room string) string {
	if c.Seat.Room() != room {
		return ""
	}
	own, err := c.Seat.Participant()
	if err != nil {
		return ""
	}
	return own.ID
}

// chatID returns a message's ID for the chat and history methods.
func chatID(o postObject) string {
	if o.Pending != "" {
		return o.Pending
	}
	return fmt.Sprintf("%s-%d", o.Conversation, o.Seq)
}

// Chat serves the chat method for a persistent room.
func (p *Service) Chat(c caller.Caller, room, text, nonce string) (caller.Continuation, error) {
	found, persistent := p.Rooms.ConversationOf(room)
	if !persistent {
		return nil, wire.NotFound("room not found")
	}
	if err := p.Rooms.MayPost(room, c.Identity); err != nil {
		return nil, err
	}
	s, err := p.newPendingPost(c, text, nonce)
	if err != nil {
		return nil, err
	}
	if err := p.admit(c, text); err != nil {
		return nil, err
	}
	s.draft.Conversation = found.ID
	s.scope, s.participant = scope{kind: postdb.Room, room: room}, participantIn(c, room)
	return s.inOrder(func(ctx context.Context, next func()) (any, error) {
		done, err := s.persist(ctx, next)
		if err != nil {
			return nil, err
		}
		o := postOnWire(done.post)
		o.Pending = done.pending
		return objects.ChatResult{ID: chatID(o), Seq: o.Seq, Time: o.Time}, nil
	}), nil
}

// History serves the history method for a persistent room. before and after may be nil.
func (p *Service) History(ctx context.Context, room string, before, after *int, limit int) caller.Continuation {
	return func() (any, error) {
		found, persistent := p.Rooms.ConversationOf(room)
		if !persistent {
			return nil, wire.NotFound("room not found")
		}
		posts, err := p.store.Posts(ctx, postdb.Query{
			Conversation: found.ID, Before: before, After: after, Limit: limit,
		})
		if err != nil {
			return nil, err
		}
		messages := make([]objects.Message, 0, len(posts))
		for _, post := range posts {
			messages = append(messages, chatOnWire(postOnWire(post), ""))
		}
		return objects.HistoryResult{Messages: messages}, nil
	}
}
