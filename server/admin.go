package server

import (
	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/room"
	"hubbub/service/admin/moderation"
	"hubbub/service/admin/roomaccess"
	"hubbub/service/admin/timeouts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/userstate"
	"hubbub/signaling"
)

func addModeration(b *base, users userArea, rooms roomArea, endpoint *signaling.Server) {
	moderator := moderation.New(moderation.Config{
		SeatOf:           func(s caller.Seat) moderation.Seat { return signaling.LiveSeat(s) },
		Rooms:            rooms.live,
		Catalog:          rooms.decisions,
		Mutes:            rooms.decisions,
		Quality:          rooms.editor,
		SetSpeech:        rooms.editor.SetSpeech,
		Tokens:           b.tokens,
		Grants:           users.grants,
		Codes:            users.codes,
		InvitationsSince: rooms.catalog.InvitationsSince,
		InvitationKey:    endpoint.Auth().InvitationKey,
		AddressesOf:      users.directory.AddressesOf,
		Ranks:            users.ranks,
	})
	b.add(moderator.Module())
}

func addRoomAccess(b *base, users userArea, hooks webhooks, rooms roomArea, media mediaArea) {
	if !b.hasDatabase() {
		return
	}
	b.add(roomaccess.New(roomaccess.Config{
		DB:           b.cfg.Storage,
		Grants:       users.grants,
		Access:       users.access,
		Catalog:      rooms.decisions,
		Tokens:       backendTokens{b.tokens, b.cfg.OwnKey},
		Hub:          b.hub,
		Account:      b.sources.accountOf,
		StaffAndBots: accountdb.New(b.cfg.Storage).StaffAndBots,
		Webhooks:     hooks.Hooks != nil && hooks.WantsMessages(),
		RoleOf:       func(name, user string) room.Role { return rooms.live.FindUser(name, user).Role },
		Roster:       rooms.live.Roster,
		Listeners:    media.broadcasts.Listeners,
	}).Module())
}

// backendTokens does not count a key that the server has generated for its own invitations.
type backendTokens struct {
	roomaccess.Tokens

	ownKey bool
}

// HaveTokens implements [roomaccess.Tokens].
func (t backendTokens) HaveTokens() bool { return !t.ownKey && t.Tokens.HaveTokens() }

// addTimeouts needs a database.
func addTimeouts(b *base, users userArea, rooms roomArea, state *userstate.Service) {
	b.add(timeouts.New(b.ctx, timeouts.Config{
		DB:                b.cfg.Storage,
		Records:           users.records,
		Users:             users.directory,
		Hub:               b.hub,
		RankOf:            users.access.RankOf,
		ApplyRestrictions: rooms.live.ApplyRestrictions,
		Changed: func(c *online.Client) {
			state.Send(c)
			users.access.Changed() // no record changes when a timeout expires
		},
		Tasks: b.tasks,
		Log:   b.log,
	}).Module())
}
