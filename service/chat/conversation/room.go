package conversation

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/storage/person"
	"hubbub/room"
	"hubbub/service/chat/conversation/postdb"
)

// IsPersistent reports whether a room's chat messages are stored in a conversation.
func (s *core) IsPersistent(room string) bool {
	_, persistent := s.Rooms.ConversationOf(room)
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
func (s *RoomChat) Chat(c caller.Caller, room, text, nonce string) (caller.Continuation, error) {
	found, persistent := s.Rooms.ConversationOf(room)
	if !persistent {
		return nil, wire.NotFound("room not found")
	}
	p, err := s.newPendingPost(c, text, nonce)
	if err != nil {
		return nil, err
	}
	if err := s.admit(c, text); err != nil {
		return nil, err
	}
	p.draft.Conversation, p.draft.Follow = found.ID, followsAll(c.Identity)
	p.scope, p.participant = scope{kind: postdb.Room, room: room}, participantIn(c, room)
	return p.inOrder(func(ctx context.Context, next func()) (any, error) {
		done, err := p.persist(ctx, next)
		if err != nil {
			return nil, err
		}
		o := sharedPost(done.post)
		o.Pending = done.pending
		return objects.ChatResult{ID: chatID(o), Seq: o.Seq, Time: o.Time, Unsaved: o.Seq == 0}, nil
	}), nil
}

// History serves the history method for a persistent room. before and after may be nil.
func (s *RoomChat) History(ctx context.Context, room string, before, after *int, limit int) caller.Continuation {
	return func() (any, error) {
		found, persistent := s.Rooms.ConversationOf(room)
		if !persistent {
			return nil, wire.NotFound("room not found")
		}
		posts, err := s.store.Posts(ctx, postdb.Query{
			Conversation: found.ID, Before: before, After: after, Limit: limit,
		})
		if err != nil {
			return nil, err
		}
		messages := make([]objects.Message, 0, len(posts))
		for _, post := range posts {
			messages = append(messages, chatOnWire(sharedPost(post), ""))
		}
		return objects.HistoryResult{Messages: messages}, nil
	}
}

// Import stores the messages of a room that was ephemeral, without those of erased users. It notifies nobody, because
// they were delivered then. After an error it can be repeated, and keeps their order.
func (s *RoomChat) Import(ctx context.Context, conversation int64, messages []room.Message) (err error) {
	authors, err := s.authorsOf(ctx, messages)
	if err != nil {
		return err
	}
	var appending []*postdb.PendingAppend
	var last *postdb.PendingAppend
	for _, m := range messages {
		if s.Queues.ErasedSince(m.User, m.Time) {
			continue
		}
		last = s.store.AppendAfter(last, postdb.Draft{
			Conversation: postdb.ID(conversation),
			From:         authors[m.User],
			Text:         m.Text,
			Time:         m.Time,
			Imported:     true,
			Nonce:        "\x01imported " + m.ID,
		})
		appending = append(appending, last)
	}
	for _, one := range appending {
		_, _, failure := one.Wait(ctx)
		err = cmp.Or(err, failure)
	}
	return err
}

// authorsOf returns the authors of an ephemeral room's messages, by ID.
func (s *RoomChat) authorsOf(ctx context.Context, messages []room.Message) (map[string]person.Person, error) {
	authors := make(map[string]person.Person)
	for _, m := range slices.Backward(messages) { // for the latest name
		if _, isFound := authors[m.User]; isFound {
			continue
		}
		author, known, err := s.lookUp(ctx, m.User)
		if err != nil {
			return nil, err
		}
		if !known {
			author.Name = m.Name
		}
		authors[m.User] = author
	}
	return authors, nil
}
