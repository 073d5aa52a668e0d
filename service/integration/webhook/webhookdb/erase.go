package webhookdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

// Message identifies the message that an event contains. It is zero for other events.
type Message struct {
	Conversation int64 // 0 in an ephemeral room
	Seq          int
	Author       string // user id
}

// discard is the start of a statement that takes events out of their queues at the time $1. Only
// the id remains, so that the event is not queued again.
const discard = `UPDATE webhook_events SET taken_at = $1, body = '', conversation = NULL, seq = NULL, author = NULL WHERE taken_at IS NULL AND `

// EraseMessages discards the undelivered events that contain the messages first to last of a
// conversation. Call it in the transaction that deletes the messages.
func EraseMessages(ctx context.Context, q storage.Querier, conversation int64, first, last int) error {
	_, err := q.ExecContext(ctx, discard+`conversation = $2 AND seq BETWEEN $3 AND $4`, time.Now().UnixMilli(),
		conversation, first, last)
	return wrap("erase the webhook events of deleted messages", err)
}

// EraseAuthor discards the undelivered events that contain a message by a user, in any room.
func EraseAuthor(ctx context.Context, q storage.Querier, user string) error {
	_, err := q.ExecContext(ctx, discard+`author = $2`, time.Now().UnixMilli(), user)
	return wrap("erase the webhook events of a deleted account", err)
}
