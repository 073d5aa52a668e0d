package conversation

import (
	"context"

	"hubbub/api/caller"
	"hubbub/service/chat/conversation/postdb"
)

// Scope returns the room, or else the member IDs, of a conversation that the caller may read.
func (s *Service) Scope(
	ctx context.Context, c caller.Caller, conversation string,
) (room string, users []string, err error) {
	id, err := parseID(conversation)
	if err != nil {
		return "", nil, err
	}
	found, err := s.find(ctx, c, id)
	sc := scopeOf(found)
	return sc.room, sc.users, err
}

// Author returns a message's author and current text. A deleted message is not found. It does not check read access.
func (s *Service) Author(ctx context.Context, conversation string, seq int) (user, text string, err error) {
	id, err := parseID(conversation)
	if err != nil {
		return "", "", err
	}
	before := seq - 1
	posts, err := s.store.Posts(ctx, postdb.Query{Conversation: id, After: &before, Limit: 1})
	if err == nil && (len(posts) == 0 || posts[0].Seq != seq || posts[0].Deleted) {
		err = postdb.ErrNotFound
	}
	if err != nil {
		return "", "", toProtocolError(err)
	}
	return posts[0].From.ID, posts[0].Text, nil
}
