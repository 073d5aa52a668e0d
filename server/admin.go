package server

import (
	"context"

	"hubbub/service/admin/moderation"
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
