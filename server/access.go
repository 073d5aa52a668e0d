package server

import (
	"context"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/records"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/service/admin/addressbans"
	"hubbub/service/admin/timeouts"
	"hubbub/service/user/directory"
	"hubbub/service/user/privacy"
	"hubbub/service/user/tokenusers"
)

// sources are the facts of the access policy that come from areas built after its checker. Each area sets its own
// during New. Those of accounts stay unset without a database, and background work may ask before they are set.
type sources struct {
	rooms late[roomArea]
	// levels returns the settings that the room catalog does not hold.
	levels    map[policy.Setting]func(room string) policy.Level
	account   late[func(user string) (access.Account, bool)]
	newcomers late[func() access.Newcomers]
	bans      late[*tokenusers.Service]
	// addressBans is set with the checker, which it consults.
	addressBans addressbans.Bans
}

func (from *sources) accountOf(user string) (_ access.Account, known bool) {
	if !from.account.isSet() {
		return access.Account{}, false
	}
	return from.account.get()(user)
}

// newChecker creates the access policy's checker.
func newChecker(b *base, store *records.Store, users *directory.Directory, blocks *privacy.Service) *access.Checker {
	from := &b.sources
	from.levels = make(map[policy.Setting]func(string) policy.Level)
	checker := access.New(access.Facts{
		Timeout: func(who caller.Viewer) access.Timeout {
			return timeouts.Of(store, who.User.ID, who.Network.String(), who.Since)
		},
		HasBlocked: blocks.HasBlocked,
		Refusals:   blocks.Refusals,
		Room:       func(name string, who caller.Viewer) access.Standing { return from.rooms.get().standing(name, who) },
		Level: func(setting policy.Setting, name string) policy.Level {
			if level := from.levels[setting]; level != nil {
				return level(name)
			}
			return from.rooms.get().level(setting, name)
		},
		Account: from.accountOf,
		Newcomers: func() access.Newcomers {
			if !from.newcomers.isSet() {
				return access.Newcomers{}
			}
			return from.newcomers.get()()
		},
		Loaded: func() bool {
			if !from.bans.isSet() { // it is set last
				return !b.hasDatabase()
			}
			_, known := from.account.get()("")
			return known && from.bans.get().BansLoaded() && store.Loaded()
		},
		IsKey:           b.tokens.IsKey,
		IsBanned:        func(user string) bool { return from.bans.isSet() && from.bans.get().IsBanned(user) },
		IsAddressBanned: func(who caller.Viewer) bool { return from.addressBans.Covers(who.Network, who.Since) },
	})
	from.addressBans = addressbans.Bans{
		Records: store, AddressesOf: users.AddressesOf,
		IsBanned: func(user string) bool { return checker.RestrictionsOf(user, "")&policy.ServerBan != 0 },
	}
	store.Subscribe(func([]records.Record) { checker.Changed() })
	return checker
}

// standing combines a room's stored rules with the decisions in its local replica.
func (rooms roomArea) standing(name string, who caller.Viewer) access.Standing {
	standing := rooms.catalog.Standing(name, who)
	j := room.JoinRequest{User: who.User.ID, RoleFixed: !who.Guest, Since: who.Since}
	if who.Network.IsValid() {
		j.Origin = who.Network.String()
	}
	decided, _ := rooms.live.StandingOf(name, j)
	if decided.ServerMuted {
		standing.Restrictions |= policy.ServerMute
	}
	if standing.Persistent {
		return standing
	}
	if decided.Banned {
		standing.Restrictions |= policy.RoomBan
	}
	standing.Demoted, standing.InvitesClosed = decided.Listener || decided.Deposed, decided.InvitesClosed
	if decided.Listener {
		standing.Role = min(standing.Role, policy.Listener)
	}
	return standing
}

func (rooms roomArea) level(setting policy.Setting, name string) policy.Level {
	if setting == policy.InvitingSetting && rooms.live.IsInviting(name) {
		return policy.Everyone
	}
	return rooms.catalog.Level(setting, name)
}

// ranks returns users' ranks on the server. Only a token user's session knows whether they are a moderator.
func (users userArea) ranks(ctx context.Context, ids ...string) map[string]policy.Rank {
	connected := users.directory.Connected(ctx, ids...)
	ranks := make(map[string]policy.Rank, len(ids))
	for _, id := range ids {
		ranks[id] = users.access.RankOf(id, connected[id].Moderator)
	}
	return ranks
}

// guestNetwork implements [roomcatalog.Config.GuestNetwork].
func (users userArea) guestNetwork(ctx context.Context, user string) (network string, guest bool) {
	if !identity.IsGuestID(user) || users.access.HasAccount(user) {
		return "", false
	}
	return users.directory.Connected(ctx, user)[user].Network, true
}

// isModerated returns whether a user is timed out, banned from a room, or the subject of an open report.
func isModerated(users userArea, rooms roomArea, chat chatArea) func(context.Context, string) (bool, error) {
	return func(ctx context.Context, user string) (bool, error) {
		if users.access.IsRestricted(user) || rooms.catalog.IsBannedAnywhere(user) {
			return true, nil
		}
		return chat.reports.IsReported(ctx, user)
	}
}
