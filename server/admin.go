package server

import (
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
		SetSpeech:     rooms.catalog.SetSpeech,
		Tokens:        b.tokens,
		CreatedAt:     rooms.catalog.CreatedAt,
		InvitationKey: endpoint.Auth().InvitationKey,
		AddressesOf:   users.directory.AddressesOf,
		Ranks:         users.ranks,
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
		RankOf:            users.access.RankOf,
		ApplyRestrictions: rooms.live.ApplyRestrictions,
		Changed:           state.Send,
		Tasks:             b.tasks,
		Log:               b.log,
	}).Module())
}
