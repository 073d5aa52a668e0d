package conversation

import (
	"context"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/integration/webhook"
)

// enqueueWebhooks queues webhook events for room messages.
func (s *core) enqueueWebhooks(ctx context.Context, q storage.Querier, posts []postdb.Post) error {
	if s.WebhookQueue == nil {
		return nil
	}
	var messages []webhook.StoredMessage
	for _, post := range posts {
		if p, ok := post.Tag.(*pendingPost); ok && p.scope.kind == postdb.Room {
			messages = append(messages, webhook.StoredMessage{
				Room: p.scope.room, Conversation: int64(post.Conversation), At: post.Time,
				Message: chatOnWire(sharedPost(post), p.participant), Files: post.Files, Automatic: post.Automatic,
			})
		}
	}
	return s.WebhookQueue.QueueMessages(ctx, q, messages)
}

// enqueueRevision queues the webhook event for an edited or deleted message of a room, in the same transaction.
func (s *core) enqueueRevision(ctx context.Context, q storage.Querier, post postdb.Post, by string) error {
	if s.WebhookQueue == nil || !s.WebhookQueue.WantsRevisions() {
		return nil
	}
	room, err := postdb.RoomOf(ctx, q, post.Conversation)
	if err != nil || room == "" {
		return err
	}
	m := webhook.StoredMessage{
		Room:         room,
		Conversation: int64(post.Conversation),
		At:           time.Now(),
		Message:      chatOnWire(sharedPost(post), ""),
		Files:        post.Files,
		Automatic:    post.Automatic,
	}
	if post.Deleted {
		return s.WebhookQueue.QueueDeletion(ctx, q, m, by)
	}
	return s.WebhookQueue.QueueEdit(ctx, q, m)
}

// wakeWebhooks starts the delivery of committed webhook events.
func (s *core) wakeWebhooks() {
	if s.WebhookQueue != nil {
		s.WebhookQueue.Wake()
	}
}
