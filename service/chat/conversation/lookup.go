package conversation

import (
	"context"

	"hubbub/api/caller"
	"hubbub/service/chat/conversation/postdb"
)

// Scope returns the room, or else the member IDs, of a conversation that the caller may read.
func (s *core) Scope(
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

// Author returns a message's author and current text, as [core.Message] does.
func (s *core) Author(ctx context.Context, conversation string, seq int) (user, text string, err error) {
	post, err := s.Message(ctx, conversation, seq)
	return post.From.ID, post.Text, err
}

// Message returns a message. A deleted one is not found. It does not check read access.
func (s *core) Message(ctx context.Context, conversation string, seq int) (postdb.Post, error) {
	id, err := parseID(conversation)
	if err != nil {
		return postdb.Post{}, err
	}
	ref := postdb.Ref{Conversation: id, Seq: seq}
	posts, err := postdb.Finder{DB: s.Storage}.At(ctx, []postdb.Ref{ref})
	post, found := posts[ref]
	if err == nil && (!found || post.Deleted) {
		err = postdb.ErrNotFound
	}
	return post, toProtocolError(err)
}
