package conversation

import (
	"context"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/integration/webhook"
)

// enqueueWebhooks queues webhook events for room messages.
func (p *Service) enqueueWebhooks(ctx context.Context, q storage.Querier, posts []postdb.Post) error {
	if p.WebhookQueue == nil {
		return nil
	}
	var messages []webhook.StoredMessage
	for _, post := range posts {
		if s, ok := post.Tag.(*pendingPost); ok && s.scope.kind == postdb.Room {
			messages = append(messages, webhook.StoredMessage{
				Room: s.scope.room, Conversation: int64(post.Conversation), At: post.Time,
				Message: chatOnWire(postOnWire(post), s.participant), Files: post.Files, Automatic: post.Automatic,
			})
		}
	}
	return p.WebhookQueue.QueueMessages(ctx, q, messages)
}

// enqueueRevision queues the webhook event for an edited or deleted message of a room, in the same transaction.
func (p *Service) enqueueRevision(ctx context.Context, q storage.Querier, post postdb.Post, by string) error {
	if p.WebhookQueue == nil || !p.WebhookQueue.WantsRevisions() {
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
		return p.WebhookQueue.QueueDeletion(ctx, q, m, by)
	}
	return p.WebhookQueue.QueueEdit(ctx, q, m)
}

// wakeWebhooks starts the delivery of committed webhook events.
func (p *Service) wakeWebhooks() {
	if p.WebhookQueue != nil {
		p.WebhookQueue.Wake()
	}
}
