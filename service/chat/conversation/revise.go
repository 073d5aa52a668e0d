package conversation

import (
	"context"

	"hubbub/api/online"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/whisper"
)

// Reviser is the [whisper.MessageStore]. It only reads the database, so it exists before whispers and the [Service].
type Reviser struct {
	Posts postdb.Finder
	Hub   *online.Hub
}

// Revise applies edits, deletions and blocks to queued private messages before delivery.
func (r Reviser) Revise(ctx context.Context, queued []whisper.Whisper) ([]whisper.Whisper, error) {
	refs := make([]postdb.Ref, len(queued))
	var all []postdb.Ref
	for i, w := range queued {
		ref, persisted, err := r.postOf(ctx, w)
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
		if posts, err = r.Posts.At(ctx, all); err != nil {
			return queued, err
		}
	}
	current := make([]whisper.Whisper, 0, len(queued))
	for i, w := range queued {
		post, known := posts[refs[i]]
		if post.Deleted || !known && w.Seq > 0 || r.Hub.FilterFor(w.To).Drops(w.From) {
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
func (r Reviser) postOf(ctx context.Context, w whisper.Whisper) (ref postdb.Ref, persisted bool, err error) {
	if w.Seq > 0 {
		id, ok := postdb.ParseID(w.Conversation)
		return postdb.Ref{Conversation: id, Seq: w.Seq}, ok, nil
	}
	if w.Nonce == "" {
		return ref, false, nil
	}
	return r.Posts.FindByNonce(ctx, w.From, w.To, w.Nonce)
}
