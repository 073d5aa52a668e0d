package server

import (
	"hubbub/api/access"
	"hubbub/api/grants"
	"hubbub/api/online"
	"hubbub/api/records"
	"hubbub/room/live"
	"hubbub/service/admin/timeouts"
	"hubbub/service/user/directory"
	"hubbub/service/user/groups"
	"hubbub/service/user/invitecodes"
	"hubbub/service/user/permissions"
	"hubbub/service/user/privacy"
	"hubbub/service/user/userstate"
	"hubbub/service/user/welcome"
)

// userArea has the rules about users that rooms and messages consult. Without a database they are empty.
type userArea struct {
	records   *records.Store
	directory *directory.Directory
	privacy   *privacy.Service
	groups    *groups.Service
	access    *access.Checker
	grants    *grants.Table
	codes     *invitecodes.Codes
}

func newUsers(b *base) userArea {
	store := records.New(b.ctx, records.Config{DB: b.cfg.Storage, Nodes: b.cfg.Nodes, Tasks: b.tasks, Log: b.log})
	b.addWriteBuffer("revoked PINs", store.Unsaved)
	users := directory.New(b.cfg.Storage, b.hub)
	area := userArea{
		records:   store,
		directory: users,
		privacy:   privacy.New(privacy.Config{Names: users.Names, Records: store, Changed: b.back.privacyChanged.emit}),
	}
	area.access = newChecker(b, store, users, area.privacy)
	area.grants = grants.New(b.ctx, grants.Config{
		DB:      b.cfg.Storage,
		Access:  area.access,
		Rooms:   func() grants.Rooms { return b.back.catalog.get() },
		Account: b.sources.accountOf,
		Changed: func() {
			if area.access.Changed(); b.back.sessions.isSet() {
				b.back.sessions.get().RecheckInvitations()
			}
		},
		Nodes:  b.cfg.Nodes,
		Queues: b.queues,
		Tasks:  b.tasks,
		Log:    b.log,
	})
	b.addWriteBuffer("revoked invitations", area.grants.Unsaved)
	area.codes = invitecodes.New(b.ctx, invitecodes.Config{
		DB: b.cfg.Storage, Tokens: b.tokens, Grants: area.grants, Tasks: b.tasks, Log: b.log,
	})
	area.groups = groups.New(groups.Config{
		DB:      b.cfg.Storage,
		Records: store,
		Guard:   area.access,
		Names:   users.Names,
		Hub:     b.hub,
		Audit:   b.audit.Record,
		Log:     b.log,
	})
	b.audit.NameGroupsWith(area.groups.Name)
	if b.hasDatabase() {
		b.add(users.Module(), area.privacy.Module(), area.groups.Module(), area.codes.Module())
	}
	return area
}

// newGreeter creates the services that inform a client about the server and its users.
func newGreeter(b *base, users userArea, rooms roomArea, voice voiceArea, accounts accountArea) welcome.Greeter {
	addUserLists(b, users, rooms, accounts)
	permitted := permissions.New(b.ctx, permissions.Config{
		Policy: users.access, Hosted: rooms.catalog.Hosted, Tasks: b.tasks,
	})
	b.back.seatChanged.subscribe(func(seat *live.Seat) { permitted.SeatChanged(seat) })
	b.add(permitted.Module())
	greeter := welcome.Greeter{
		Calls: voice.calls.Begin, Rings: voice.rings.Begin, Home: accounts.home, Permissions: permitted.Subscribe,
	}
	if !b.hasDatabase() {
		return greeter
	}
	state := userstate.New(userstate.Config{
		Hub:            b.hub,
		Privacy:        users.privacy,
		HasRemoteToken: voice.remote.HasToken,
		Timeout: func(c *online.Client) access.Timeout {
			return timeouts.Of(users.records, c.User, c.Network.String(), c.Identify().Since)
		},
	})
	b.back.remoteChanged.subscribe(state.Notify)
	b.back.privacyChanged.subscribe(func(changed []string) {
		for _, user := range changed {
			state.Notify(user)
		}
	})
	b.add(state.Module())
	addTimeouts(b, users, rooms, state)
	greeter.UserState = state.Of
	return greeter
}
