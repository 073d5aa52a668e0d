package roomcatalog

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/service/voice/voicewhisper"
)

type makeRoomParams struct {
	// The room's identifier in URLs.
	Name string `json:"name"`
	// Other hosts cannot ban or demote the caller. Server moderators can.
	ProtectCreator bool `json:"protectCreator,omitempty"`
	// Stores the retained messages of the ephemeral room that the caller is in. Otherwise its chat begins empty.
	KeepChat bool `json:"keepChat,omitempty"`
	// The invitations, listen link and PIN of an occupied ephemeral room keep working. It is the default with
	// `enter: link`.
	KeepLinks *bool `json:"keepLinks,omitempty"`
	// The participants of the ephemeral room that the caller is in get a stored role where they need one to stay: accounts
	// that are hosts, and those whom `enter` does not admit.
	KeepParticipants bool `json:"keepParticipants,omitempty"`
	settingsParams
}

type makeRoomResult struct {
	Room roomObject `json:"room"`
	// The room is persistent, but some of the chat, links or keys that it had may not have been stored.
	Incomplete bool `json:"incomplete,omitempty"`
}

// createRoom creates a persistent room. It requires an account or access token. An occupied ephemeral room can be made
// persistent by one of its hosts.
func (r *Editor) createRoom(ctx context.Context, c caller.Caller, in makeRoomParams) (caller.Continuation, error) {
	name := in.Name
	settings, err := r.apply(
		in.settingsParams,
		name,
		roomdb.Settings{
			Enter:  EnterLink,
			Speak:  SpeakAll,
			Keep:   -1,
			Asides: voicewhisper.Hidden,
			Sounds: Everyone,
			Record: Hosts,

			ProtectCreator: in.ProtectCreator,
		},
	)
	if err != nil {
		return nil, err
	}
	if err := identity.CheckIdentifier("name", name); err != nil {
		return nil, err
	}
	switch {
	case r.cfg.Storage == nil:
		return nil, wire.Unavailable("persistent rooms require a database")
	case room.IsCall(name):
		return nil, wire.Invalid("this room name is reserved for calls")
	case !c.Grants.MayEnter(name):
		return nil, wire.Forbidden("token is not valid for this room")
	case r.current.Load().byName[name] != nil: // before beginPromotion, whose error says whether it is occupied
		return nil, errExists
	case in.KeepChat && c.Seat.Room() != name:
		return nil, wire.Conflict("keepChat needs you to be in the room")
	case in.KeepParticipants && c.Seat.Room() != name:
		return nil, wire.Conflict("keepParticipants needs you to be in the room")
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	if err := r.resolveCategory(c, name, &settings.Category); err != nil {
		return nil, err
	}
	return func() (any, error) {
		keepLinks := settings.Enter == EnterLink
		if in.KeepLinks != nil {
			keepLinks = *in.KeepLinks
		}
		from, err := r.beginPromotion(ctx, module.Promotion{
			By: c, Room: name, Enter: settings.Enter, KeepLinks: keepLinks, KeepChat: in.KeepChat,
		})
		if err != nil {
			return nil, err
		}
		from.at = nowMillis()
		if in.KeepParticipants {
			from.kept = r.rolesToKeep(from)
		}
		return r.create(ctx, settings, from)
	}, nil
}

var errExists = wire.Conflict("a persistent room of that name already exists")

// create stores a room and puts it into effect on all nodes.
func (r *Editor) create(ctx context.Context, settings roomdb.Settings, from promotion) (makeRoomResult, error) {
	c := from.By
	if !r.hasQuota(c.QuotaKey, maxRooms, func(*entry) int { return 1 }) {
		return makeRoomResult{}, wire.Unavailable("persistent room quota exceeded")
	}
	made := from.roomWith(settings)
	if c.QuotaKey.Network.IsValid() {
		made.Network = c.QuotaKey.Network.String()
	}
	stored, err := storage.WriteValue(ctx, r.cfg.Storage, func(q storage.Querier) (module.StoredRoom, error) {
		return store(ctx, q, made, from)
	})
	if errors.Is(err, roomdb.ErrExists) {
		return makeRoomResult{}, errExists
	}
	if errors.Is(err, storage.ErrUnavailable) && from.isOccupied() {
		r.cfg.Tasks.Go(func() { r.completeIfStored(from) })
	}
	if err != nil {
		return makeRoomResult{}, err
	}
	completed := make(chan bool, 1)
	r.cfg.Tasks.Go(func() { completed <- r.complete(from, stored) })
	select {
	case isWhole := <-completed:
		e, err := r.require(made.Name)
		if err != nil {
			return makeRoomResult{}, err
		}
		return makeRoomResult{Room: roomOnWire(e, e.role(c.User.ID)), Incomplete: !isWhole}, nil
	case <-ctx.Done():
		return makeRoomResult{}, wire.Unavailable("database unavailable: the room is created once it is back")
	}
}

// store writes a new room with the decisions that it takes over.
func store(ctx context.Context, q storage.Querier, made roomdb.Room, from promotion) (module.StoredRoom, error) {
	creator := caller.PersonOf(from.By.Identity)
	key, err := roomdb.Create(ctx, q, made, creator)
	if err != nil {
		return module.StoredRoom{}, err
	}
	if from.mayHaveInvitations() {
		if err := grants.MarkUnlisted(ctx, q, made.Name); err != nil {
			return module.StoredRoom{}, err
		}
	}
	for _, about := range append(from.decisions(), from.kept...) {
		if err := roomdb.Decide(ctx, q, key, about.Person, about.RoleOverride, creator); err != nil {
			return module.StoredRoom{}, err
		}
	}
	if err := roomdb.AppendLog(
		ctx,
		q,
		key,
		roomdb.AuditRecord{By: creator, Action: "make", At: made.CreatedAt},
	); err != nil {
		return module.StoredRoom{}, err
	}
	conversation, err := roomdb.ConversationOf(ctx, q, key)
	return module.StoredRoom{Key: key, Conversation: int64(conversation)}, err
}
