package conversation

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/service/chat/conversation/postdb"
)

// markRead marks all messages up to `seq` as read and notifies the user's other devices.
func (s *Reading) markRead(ctx context.Context, c caller.Caller, in seqParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		found, err := s.find(ctx, c, id)
		if err != nil {
			return nil, err
		}
		unread, mentions, err := s.store.Read(ctx, id, c.User.ID, in.Seq)
		if errors.Is(err, postdb.ErrForbidden) && found.Kind == postdb.Room {
			// The caller is in the room but has not opened its conversation yet. All messages so far count as read.
			return struct{}{}, s.follow(ctx, c, id)
		}
		if err != nil {
			return nil, toProtocolError(err)
		}
		s.Notifier().Read(c.User.ID, c.Device, id, in.Seq)
		s.publishRead(c, id, readEvent{Seq: in.Seq, Unread: unread, Mentions: mentions})
		return struct{}{}, nil
	}, nil
}

// publishRead notifies the caller's other devices of a read position.
func (s *Reading) publishRead(c caller.Caller, id postdb.ID, state readEvent) {
	state.Conversation = id.String()
	s.publish(online.NoSender, event{
		Conversation: id, Users: []string{c.User.ID}, Except: c.Session, Frame: noticeRead.Frame(state),
	})
}

// markUnread marks the message `seq` and all later ones as unread, and notifies the user's other devices.
func (s *Reading) markUnread(ctx context.Context, c caller.Caller, in seqParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	if err := s.admit(c, ""); err != nil {
		return nil, err
	}
	return func() (any, error) {
		found, err := s.find(ctx, c, id)
		if err == nil && found.Kind == postdb.Room {
			err = s.follow(ctx, c, id)
		}
		if err != nil {
			return nil, err
		}
		now, err := s.store.MarkUnread(ctx, id, c.User.ID, in.Seq)
		if errors.Is(err, postdb.ErrForbidden) && found.Kind == postdb.Room {
			return s.describe(ctx, c, id) // a guest has no read position in a room
		}
		if err != nil {
			return nil, toProtocolError(err)
		}
		s.publishRead(c, id, readEvent{Seq: now.Read, Unread: now.Unread, Mentions: now.Mentions, MarkedUnread: true})
		return s.describe(ctx, c, id)
	}, nil
}

// readAll marks all of the caller's conversations as read, and notifies the user's other devices.
func (s *Reading) readAll(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	if err := s.admit(c, ""); err != nil {
		return nil, err
	}
	return func() (any, error) {
		all, err := s.listed(ctx, c)
		if err != nil {
			return nil, err
		}
		var unread []postdb.Conversation
		for _, one := range all {
			if one.Read < one.Last || one.Unread > 0 {
				unread = append(unread, one)
			}
		}
		if err := s.store.ReadAll(ctx, c.User.ID, unread); err != nil {
			return nil, err
		}
		for _, one := range unread {
			s.Notifier().Read(c.User.ID, c.Device, one.ID, one.Last)
			s.publishRead(c, one.ID, readEvent{Seq: one.Last})
		}
		return struct{}{}, nil
	}, nil
}

type mentionsParams struct {
	// The number of messages, 1 to 200. Defaults to 50.
	Limit *int `json:"limit,omitempty"`
}

// inboxObject is an InboxEntry of the protocol: a message that mentions the user or replies to them.
type inboxObject struct {
	Post   postObject `json:"post"`
	Unread bool       `json:"unread"`
}

type mentionsResult struct {
	// Newest first. If there are more than `limit`, unread ones take precedence.
	Mentions []inboxObject `json:"mentions"`
}

// mentions returns the recent messages that mention the caller or reply to them, in all conversations that they may
// read.
func (s *Reading) mentions(ctx context.Context, c caller.Caller, in mentionsParams) (caller.Continuation, error) {
	limit, err := pageSize(in.Limit)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		all, err := s.listed(ctx, c)
		if err != nil {
			return nil, err
		}
		ids := make([]postdb.ID, len(all))
		for i, one := range all {
			ids[i] = one.ID
		}
		found, err := s.store.Mentions(ctx, c.User.ID, ids, limit)
		r, entries := s.readerOf(c.User.ID), make([]inboxObject, len(found))
		for i, one := range found {
			entries[i] = inboxObject{r.post(one.Post), one.Unread}
		}
		return mentionsResult{entries}, err
	}, nil
}
