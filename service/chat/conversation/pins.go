package conversation

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/chat/conversation/postdb"
)

type pinParams struct {
	seqParams
	Pinned bool `json:"pinned"`
}

// pin pins or unpins a message, up to 50 in a conversation. In a room it is for hosts and server moderators.
func (s *editor) pin(ctx context.Context, c caller.Caller, in pinParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	if err := s.admit(c, ""); err != nil {
		return nil, err
	}
	return func() (any, error) {
		return s.updatePost(ctx, c, online.NoSender, id, func(sc scope) (postdb.Post, error) {
			if sc.kind == postdb.Room {
				if err := c.May(policy.ModerateMessages, caller.Target{Room: sc.room}); err != nil {
					return postdb.Post{}, err
				}
			}
			if err := sc.checkBlocks(c); err != nil {
				return postdb.Post{}, err
			}
			post, err := s.store.Pin(ctx, id, in.Seq, in.Pinned)
			if errors.Is(err, postdb.ErrTooManyPins) {
				err = wire.Conflict("%s (%d messages): unpin one first", err, postdb.MaxPins)
			}
			return post, err
		})
	}, nil
}

type pinsParams struct {
	Conversation string `json:"conversation"`
}

type pinsResult struct {
	// Most recently pinned first.
	Posts []postObject `json:"posts"`
}

// pins returns a conversation's pinned messages.
func (s *editor) pins(ctx context.Context, c caller.Caller, in pinsParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		conversation, err := s.find(ctx, c, id)
		if err != nil {
			return nil, err
		}
		found, err := s.store.Pins(ctx, id)
		return pinsResult{s.readerIn(scopeOf(conversation), c.Identity).posts(found)}, err
	}, nil
}
