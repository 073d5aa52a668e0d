package server

import (
	"context"
	"net/netip"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/records"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/admin/moderation"
	"hubbub/service/admin/timeouts"
	"hubbub/service/voice/lobby"
	"hubbub/service/voice/moves"
	"hubbub/service/voice/reconciler"
	"hubbub/service/voice/retiredkeys"
	"hubbub/service/voice/roomcatalog"
	"hubbub/signaling"
)

// roomArea has this node's occupied rooms and the catalog of persistent ones, which is empty without a database.
type roomArea struct {
	live      *live.Rooms
	catalog   *roomcatalog.Catalog
	decisions *roomcatalog.Decisions
	editor    *roomcatalog.Editor
	list      *roomcatalog.List
}

func newRooms(b *base, users userArea, hooks webhooks, speech speechArea) roomArea {
	keys := retiredkeys.Config{Nodes: b.cfg.Nodes, Tasks: b.tasks, Log: b.log}
	if b.hasDatabase() {
		keys.Records = users.records
	}
	retired := retiredkeys.New(b.ctx, keys)
	b.addWriteBuffer("replaced room keys", retired.Unsaved)
	cfg := live.Config{
		Nodes:         b.cfg.Nodes,
		SFU:           b.cfg.SFU,
		Slots:         b.cfg.Slots,
		VideoSlots:    b.cfg.VideoSlots,
		Limit:         b.cfg.RoomLimit,
		Quality:       b.cfg.RoomQuality,
		Grace:         b.cfg.Grace,
		Guests:        len(b.cfg.Keys) == 0 || b.cfg.OwnKey,
		Encoder:       objects.Encoder{},
		Policy:        b.back.policyOf,
		Restriction:   restrictions(users.records, &b.back.catalog),
		Blocks:        users.privacy.BlockedIDs,
		Left:          func(room, user string) { b.back.userLeft.emit(departure{room, user}) },
		SeatChanged:   b.back.seatChanged.emit,
		SeatMuted:     func(seat *live.Seat, name string) { seat.Notify(moderation.MutedFrame(name)) },
		RetiredKeys:   retired,
		Transcriber:   speech.captions.Transcriber(),
		Recorder:      b.back.recorder.get,
		MediaTimeouts: b.metrics.unreached,
		Tasks:         b.tasks,
		Guard:         b.guard,
		Log:           b.log,
	}
	if hooks.Hooks != nil {
		cfg.EventSink = hooks.Hooks
	}
	rooms := live.New(b.ctx, cfg)
	b.back.privacyChanged.subscribe(rooms.ApplyBlocks)
	b.reloaded.subscribe(func(to Changes) { rooms.SetLimit(to.RoomLimit) })
	b.metrics.count("rooms", "Rooms that have a participant.", rooms.Len)
	b.metrics.count("participants", "Participants of all rooms.", rooms.Participants)

	return addCatalog(b, users, rooms)
}

// addCatalog adds the persistent rooms, and the reconciler that applies their rules to participants.
func addCatalog(b *base, users userArea, rooms *live.Rooms) roomArea {
	seatsIn := func(name string) (seats []caller.Seat) {
		for _, seat := range rooms.Seats(name) {
			seats = append(seats, seat)
		}
		return seats
	}
	reconcile := func(string) {}
	if b.hasDatabase() {
		seating := addReconciler(b, users, rooms)
		reconcile = func(name string) { seating.Check(seatsIn(name)) }
	}
	stored := roomcatalog.New(b.ctx, roomcatalog.Config{
		Nodes:             b.cfg.Nodes,
		Storage:           b.cfg.Storage,
		Occupancy:         rooms,
		Moderation:        rooms,
		Seats:             seatsIn,
		Records:           users.records,
		Groups:            users.groups,
		Grants:            users.grants,
		InvitedGuestsOnly: !b.tokens.HaveGuests(),
		Account:           b.sources.accountOf,
		Quality:           b.cfg.RoomQuality,
		Identify:          signaling.ViewerOf,
		Changed:           users.access.Changed,
		Watch:             users.access.Watch,
		Reconcile:         reconcile,
		Ranks:             users.ranks,
		IsRestricted:      users.access.IsRestricted,
		AddressesOf:       users.directory.AddressesOf,
		WaitingBroadcast:  func(name string) room.BroadcastStatus { return b.back.waiting.get()(name) },
		GuestNetwork:      users.guestNetwork,
		Sweep:             func() { b.back.retentionChanged.emit(struct{}{}) },
		Modules:           b.moduleList,
		Queues:            b.queues,
		Tasks:             b.tasks,
		Log:               b.log,
	})
	b.back.catalog.set(stored.Catalog)
	b.add(stored.Editor.Module(), b.audit.Module(rooms))
	area := roomArea{
		live: rooms, catalog: stored.Catalog, decisions: stored.Decisions, editor: stored.Editor, list: stored.List,
	}
	b.sources.rooms.set(area)
	return area
}

func addReconciler(b *base, users userArea, rooms *live.Rooms) *reconciler.Reconciler {
	seating := reconciler.New(b.ctx, reconciler.Config{
		SeatOf: func(s caller.Seat) reconciler.Seat { return signaling.LiveSeat(s) },
		Entitlement: func(name string, who caller.Viewer) (access.Entitlement, bool) {
			return b.back.catalog.get().Entitlement(name, who)
		},
		Remove: func(ctx context.Context, name, user string) error {
			_, _, err := rooms.Moderate(ctx, name, user, room.ModerationRequest{Action: room.Remove})
			return err
		},
		Tasks: b.tasks,
		Log:   b.log,
	})
	users.access.Watch(seating.Changed)
	b.back.seatChanged.subscribe(func(seat *live.Seat) { seating.SeatChanged(seat) })
	b.add(seating.Module())
	return seating
}

// policyOf implements [live.Config.Policy].
func (back *backlinks) policyOf(name string) live.Policy {
	policy := back.catalog.get().Policy(name)
	link, suspended := back.listenLink.get()(name)
	policy.ListenLink, policy.ShowSpeakers, policy.SuspendedLink = link.Public, link.ShowSpeakers, suspended
	return policy
}

// restrictions returns [live.Config.Restriction].
func restrictions(
	store *records.Store, catalog *late[*roomcatalog.Catalog],
) func(name string, who room.JoinRequest) room.Restriction {
	return func(name string, who room.JoinRequest) room.Restriction {
		if timeouts.Of(store, who.User, who.Origin, who.Since).Until != 0 {
			return room.InTimeout
		}
		if persistent, _ := catalog.get().Find(name); persistent.TextOnly {
			return room.InTextRoom
		}
		return room.Unrestricted
	}
}

// addLobby adds the services that look into rooms from outside: the room list, pre-join info and moves.
func addLobby(
	b *base, users userArea, rooms roomArea, endpoint *signaling.Server, media mediaArea, accounts accountArea,
) {
	sessions := endpoint.Sessions()
	entrance := lobby.New(lobby.Config{
		Catalog:          rooms.list,
		List:             rooms.list,
		IsPersistent:     rooms.catalog.IsPersistent,
		Preview:          rooms.live.Preview,
		Invitation:       endpoint.Auth().Invitation,
		JoinRequest:      sessions.JoinRequest,
		WaitingBroadcast: media.broadcasts.Waiting,
		IsBot:            users.access.IsBot,
		Hues:             accounts.hues,
		ServeVisitors:    endpoint.Auth().ServeVisitors,
	})
	mover := moves.New(moves.Config{
		Nodes:           b.cfg.Nodes,
		RankOf:          users.access.RankOf,
		PersistentRooms: rooms.decisions,
		In:              sessions.MembersOf,
		Gateways:        media.gateways,
		Admit: func(ctx context.Context, who identity.Identity, network netip.Prefix, room string) error {
			inside, err := entrance.Preview(ctx, caller.Viewer{Identity: who, Network: network}, room)
			if inside.Encrypted {
				return caller.NeedsPlaintext("moving users")
			}
			return err
		},
		IsEncrypted: rooms.live.Encrypted,
		IsFree: func(ctx context.Context, room string) bool {
			inside, _, err := rooms.live.Roster(ctx, room)
			return err == nil && !rooms.catalog.IsPersistent(room) && len(inside) == 0
		},
		Extend: sessions.Extend,
		Grace:  b.cfg.Grace,
		Log:    b.log,
	})
	b.add(entrance.Module(), mover.Module())
}
