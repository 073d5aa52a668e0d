package conversation

import (
	"context"

	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/whisper"
)

// Revise implements [whisper.MessageStore]: it applies edits, deletions and blocks to queued private messages before
// delivery.
func (s *Service) Revise(ctx context.Context, queued []whisper.Whisper) ([]whisper.Whisper, error) {
	refs := make([]postdb.Ref, len(queued))
	var all []postdb.Ref
	for i, w := range queued {
		ref, persisted, err := s.postOf(ctx, w)
		if err != nil {
			return queued, err
		}
		if persisted {
			refs[i] = ref
			all = append(all, ref)
		}
	}
	var posts map[postdb.Ref]postdb.Post
	if len(all) > 0 {
		var err error
		if posts, err = s.store.At(ctx, all); err != nil {
			return queued, err
		}
	}
	current := make([]whisper.Whisper, 0, len(queued))
	for i, w := range queued {
		post, known := posts[refs[i]]
		if post.Deleted || !known && w.Seq > 0 || s.Hub.FilterFor(w.To).Drops(w.From) {
			continue
		}
		if known {
			w.Text, w.Conversation, w.Seq = withFiles(post.Text, post.Files), post.Conversation.String(), post.Seq
		}
		current = append(current, w)
	}
	return current, nil
}

// postOf finds the stored message behind a private message. Messages between guests have none.
func (s *Service) postOf(ctx context.Context, w whisper.Whisper) (ref postdb.Ref, persisted bool, err error) {
	if w.Seq > 0 {
		id, ok := postdb.ParseID(w.Conversation)
		return postdb.Ref{Conversation: id, Seq: w.Seq}, ok, nil
	}
	if w.Nonce == "" {
		return ref, false, nil
	}
	return s.store.FindByNonce(ctx, w.From, w.To, w.Nonce)
}
