package conversation

import (
	"context"
	"time"

	"hubbub/service/chat/conversation/postdb"
)

// awaitStoredTimeout bounds how long a slow database can delay a participant's departure.
const awaitStoredTimeout = 2 * time.Second

// AwaitStored waits until the messages that a session has sent to rooms are stored. Call it before
// the session leaves its room, so that message.created precedes participant.left for a client that
// does not wait for responses. It returns immediately unless a webhook receiver gets both.
func (s *core) AwaitStored(session string) {
	if s.WebhookOrder == nil || !s.WebhookOrder.OrdersMessages() {
		return
	}
	d := s.audience.device(session)
	if d == nil {
		return
	}
	ctx, cancel := context.WithTimeout(s.ctx, awaitStoredTimeout)
	defer cancel()
	await := func(done <-chan struct{}) {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	if queued := d.order.tail(); queued != nil {
		await(queued)
	}
	if stored := d.storing.Load(); stored != nil {
		await(*stored)
	}
}

// tail returns a channel that is closed once all queued requests have proceeded, or nil if there were none.
func (q *sequencer) tail() <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.last
}

// beginStoring marks a message as being stored until done is called.
func (d *device) beginStoring() (done func()) {
	stored := make(chan struct{})
	d.storing.Store(&stored)
	return func() { close(stored) }
}

// syncWebhooks waits until a room's earlier webhook events are committed.
func (s *core) syncWebhooks(ctx context.Context, room string) {
	if s.WebhookOrder != nil {
		s.WebhookOrder.Sync(ctx, room)
	}
}

// syncWebhooksOf calls syncWebhooks once for each room that one of the messages is for.
func (s *core) syncWebhooksOf(messages []*pendingPost) {
	synced := make(map[string]bool)
	for _, p := range messages {
		if p.scope.kind == postdb.Room && !synced[p.scope.room] {
			synced[p.scope.room] = true
			s.syncWebhooks(s.ctx, p.scope.room)
		}
	}
}
