package conversation

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
)

const (
	maxConversations = 500
	maxPage          = 200
	defaultPage      = 50
	maxQuery         = 200 // code points
)

type conversationsParams struct {
	// Only this conversation, to update its counts. The result is empty if the caller may not read it.
	Conversation *string `json:"conversation,omitempty"`
}

// list returns the caller's conversations and subscribes the client to their new messages.
func (s *Reading) list(ctx context.Context, c caller.Caller, in conversationsParams) (caller.Continuation, error) {
	d, err := s.deviceOf(c)
	if err != nil {
		return nil, err
	}
	s.audience.addLister(d) // before reading, so that no message is missed
	d.followsAll.Store(followsAll(c.Identity))
	return func() (any, error) {
		found, err := s.findListed(ctx, c, in)
		if err != nil {
			return nil, err
		}
		if err := s.store.AddLatest(ctx, found); err != nil {
			return nil, err
		}
		listed := make([]conversationObject, 0, len(found))
		for _, one := range found {
			if d.cacheScope(one.ID, scopeOf(one)); one.Kind == postdb.Room {
				s.audience.setNotify(one.ID, d, one.Notify)
			}
			listed = append(listed, conversationOnWire(one))
		}
		return conversationsResult{listed}, nil
	}, nil
}

func (s *Reading) findListed(
	ctx context.Context, c caller.Caller, in conversationsParams,
) ([]postdb.Conversation, error) {
	if in.Conversation != nil {
		id, _ := postdb.ParseID(*in.Conversation)
		found, err := s.find(ctx, c, id)
		if refusal, is := errors.AsType[*wire.Error](err); is && refusal.Code < http.StatusInternalServerError {
			return nil, nil
		}
		return []postdb.Conversation{found}, err
	}
	if !c.Guest { // refresh the stored name
		err := s.Storage.Write(ctx, func(q storage.Querier) error {
			_, err := person.Upsert(ctx, q, caller.PersonOf(c.Identity), c.Received)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return s.listed(ctx, c)
}

type postsParams struct {
	Conversation string `json:"conversation"`
	// Only messages with a lower `seq`.
	Before *int `json:"before,omitempty"`
	// Only messages with a higher `seq`.
	After *int `json:"after,omitempty"`
	// Messages on both sides of this `seq`.
	Around *int `json:"around,omitempty"`
	// Only messages with a higher `change`, in that order.
	Changed *int `json:"changed,omitempty"`
	// Leave out purged messages, except the conversation's newest. It does not apply with `changed`.
	SkipPurged bool `json:"skipPurged,omitempty"`
	// The page size, 1 to 200. Defaults to 50.
	Limit *int `json:"limit,omitempty"`
}

// read returns a page of a conversation's messages, oldest first. Without a cursor it returns the newest page.
func (s *Reading) read(ctx context.Context, c caller.Caller, in postsParams) (caller.Continuation, error) {
	q := postdb.Query{
		Before: in.Before, After: in.After, Around: in.Around, Changed: in.Changed, SkipPurged: in.SkipPurged,
	}
	var err error
	if q.Conversation, err = parseID(in.Conversation); err != nil {
		return nil, err
	}
	if q.Limit, err = pageSize(in.Limit); err != nil {
		return nil, err
	}
	return func() (any, error) {
		conversation, err := s.find(ctx, c, q.Conversation)
		if err != nil {
			return nil, err
		}
		found, err := s.store.Posts(ctx, q)
		return postsResult{Posts: s.readerIn(scopeOf(conversation), c.Identity).posts(found)}, err
	}, nil
}

// pageSize validates a limit and applies the default.
func pageSize(limit *int) (int, error) {
	switch {
	case limit == nil:
		return defaultPage, nil
	case *limit < 1 || *limit > maxPage:
		return 0, wire.Invalid("limit is %d, must be between 1 and %d", *limit, maxPage)
	}
	return *limit, nil
}

type searchParams struct {
	// Words that must all match. May be empty if `from` is set.
	Text string `json:"text"`
	// Only in this conversation.
	Conversation *string `json:"conversation,omitempty"`
	// Only messages from this user.
	From string `json:"from,omitempty"`
	// The `next` cursor of a previous response, for older results.
	Before string `json:"before,omitempty"`
	// The page size, 1 to 200. Defaults to 50.
	Limit *int `json:"limit,omitempty"`
}

// search finds messages in all conversations that the caller may read, newest first.
func (s *Reading) search(ctx context.Context, c caller.Caller, in searchParams) (caller.Continuation, error) {
	q := postdb.Search{Who: c.User.ID, Text: in.Text, From: in.From, Before: in.Before}
	var err error
	if q.Limit, err = pageSize(in.Limit); err != nil {
		return nil, err
	}
	if in.Conversation != nil {
		if q.Only, err = parseID(*in.Conversation); err != nil {
			return nil, err
		}
	}
	if n := len([]rune(q.Text)); n > maxQuery {
		return nil, wire.Invalid("text has %d characters, the maximum is %d", n, maxQuery)
	}
	if _, err := strconv.ParseInt(q.Before, 10, 64); q.Before != "" && err != nil {
		return nil, wire.Invalid("before is not a valid search cursor")
	}
	for _, room := range s.readable(c) {
		q.Rooms = append(q.Rooms, room.ID)
	}
	return func() (any, error) {
		if q.Only != 0 {
			if _, err := s.find(ctx, c, q.Only); err != nil {
				return nil, err
			}
		}
		found, next, err := s.store.Search(ctx, q)
		return postsResult{s.readerOf(c.User.ID).posts(found), next}, toProtocolError(err)
	}, nil
}
