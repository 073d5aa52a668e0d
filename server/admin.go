package server

import (
	"context"

	"hubbub/service/admin/moderation"
	"hubbub/service/admin/serverstatus"
	"hubbub/service/admin/timeouts"
	"hubbub/service/user/userstate"
	"hubbub/signaling"
)

func addModeration(b *base, users userArea, rooms roomArea, endpoint *signaling.Server) {
	moderator := moderation.New(moderation.Config{
		Rooms:         rooms.live,
		Catalog:       rooms.catalog,
		Mutes:         rooms.catalog,
		Quality:       rooms.catalog,
		Tokens:        b.tokens,
		CreatedAt:     rooms.catalog.CreatedAt,
		InvitationKey: endpoint.Auth().InvitationKey,
		HasModerator: func(ctx context.Context, among []string) bool {
			for _, connection := range users.directory.Connected(ctx, among...) {
				if connection.Moderator {
					return true
				}
			}
			return false
		},
	})
	b.add(moderator.Module())
}

// addTimeouts needs a database.
func addTimeouts(b *base, users userArea, rooms roomArea, state *userstate.Service) {
	b.add(timeouts.New(b.ctx, timeouts.Config{
		DB:                b.cfg.Storage,
		Records:           users.records,
		Users:             users.directory,
		Hub:               b.hub,
		ApplyRestrictions: rooms.live.ApplyRestrictions,
		Changed:           state.Send,
		Tasks:             b.tasks,
		Log:               b.log,
	}).Module())
}

// addServerStatus adds the service behind the admin view. It needs a database, since only accounts can be owners.
func addServerStatus(
	b *base, hooks webhooks, rooms roomArea, endpoint *signaling.Server, chat chatArea, accounts accountArea,
) {
	if !b.hasDatabase() {
		return
	}
	cfg := serverstatus.Config{
		Host:      b.cfg.Host,
		Nodes:     b.cfg.Nodes,
		Rooms:     rooms.live,
		Media:     b.cfg.SFU,
		DB:        b.cfg.Storage,
		Audit:     b.audit,
		Authorize: accounts.requireOwner,
		Draining:  endpoint.Draining,
		Tasks:     b.tasks,
	}
	if hooks.Hooks != nil {
		cfg.Webhooks = hooks.View
	}
	if chat.files != nil {
		cfg.FileUsage = func(ctx context.Context) (used, limit int64, err error) {
			used, err = chat.files.Used(ctx)
			return used, chat.files.Limits().Total, err
		}
	}
	b.add(serverstatus.New(b.ctx, cfg).Module())
}
