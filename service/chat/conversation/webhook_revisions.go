package conversation

import (
	"context"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/integration/webhook"
)

// enqueueRevision queues the webhook event for an edited or deleted message of a room, in the same transaction.
func (p *Service) enqueueRevision(ctx context.Context, q storage.Querier, post postdb.Post, by string) error {
	if !p.Hooks.WantsRevisions() {
		return nil
	}
	room, err := postdb.RoomOf(ctx, q, post.Conversation)
	if err != nil || room == "" {
		return err
	}
	m := webhook.StoredMessage{
		Room: room, Conversation: int64(post.Conversation), At: time.Now(), Message: chatOnWire(postOnWire(post), ""), Files: post.Files, Automatic: post.Automatic,
	}
	if post.Deleted {
		return p.Hooks.QueueDeletion(ctx, q, m, by)
	}
	return p.Hooks.QueueEdit(ctx, q, m)
}
