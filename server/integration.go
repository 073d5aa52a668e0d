package server

import (
	"context"

	"hubbub/service/chat/conversation"
	"hubbub/service/integration/bots"
	"hubbub/service/integration/webhook"
)

// webhooks sends events to the operator's receivers. Hooks is nil if there are none.
type webhooks struct{ *webhook.Hooks }

func newWebhooks(b *base) webhooks {
	if len(b.cfg.Webhooks.Receivers) == 0 {
		return webhooks{}
	}
	hooks := webhook.New(webhook.Config{
		Settings: b.cfg.Webhooks,
		Storage:  b.cfg.Storage,
		Nodes:    b.cfg.Nodes,
		Grace:    b.cfg.Grace,
		Queues:   b.queues,
		Guard:    b.guard,
		Metrics:  b.metrics,
		Log:      b.log,
	})
	b.reloaded.subscribe(func(to Changes) { hooks.SetSecrets(to.Secrets) })
	return webhooks{hooks}
}

// start begins the deliveries, once the sources of events exist.
func (w webhooks) start(rooms roomArea, voice voiceArea) {
	if w.Hooks != nil {
		w.Start(rooms.live, voice.calls)
	}
}

// addBots adds the router of bot commands. It needs a database.
func addBots(b *base, rooms roomArea, conversations *conversation.Service) {
	router := bots.New(b.ctx, bots.Config{
		DB:           b.cfg.Storage,
		Hub:          b.hub,
		IsPersistent: rooms.catalog.IsPersistent,
		Admit:        rooms.catalog.Admit,
		Locate:       conversations.Scope,
		Author:       conversations.Author,
		UsersIn: func(ctx context.Context, room string) []string {
			inside, _, _ := rooms.live.Roster(ctx, room) // without it, no bot has access
			ids := make([]string, len(inside))
			for i, user := range inside {
				ids[i] = user.ID
			}
			return ids
		},
		Tasks: b.tasks,
		Log:   b.log,
	})
	b.back.messageSent.subscribe(router.Dispatch)
	b.add(router.Module())
}
