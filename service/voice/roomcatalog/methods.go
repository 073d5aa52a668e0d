package roomcatalog

import (
	"cmp"
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/service/voice/voicewhisper"
)

const (
	// maxRooms limits persistent rooms per server. Creating one requires free quota.
	maxRooms = 10_000
	// maxPeople limits role assignments in all persistent rooms, which every node holds in memory. They count against
	// the room creator's quota.
	maxPeople = 200_000
)

// Editor serves the requests that create, change and remove persistent rooms and their roles. Each waits for the
// database and for the other nodes. It is safe for concurrent use.
type Editor struct {
	*Decisions

	mirror *mirror.Mirror
}

type roomResult struct {
	Room roomObject `json:"room"`
}

type makeRoomParams struct {
	// The room's identifier in URLs.
	Name string `json:"name"`
	// Other hosts cannot ban or demote the caller. Server moderators can.
	ProtectCreator bool `json:"protectCreator,omitempty"`
	settingsParams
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
	case r.current.Load().byName[name] != nil: // before takeOver, whose error says whether it is occupied
		return nil, errExists
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	if err := r.resolveCategory(c, name, &settings.Category); err != nil {
		return nil, err
	}
	return func() (any, error) {
		earlier, err := r.takeOver(ctx, c, name)
		if err != nil {
			return nil, err
		}
		e, err := r.create(ctx, c, name, settings, earlier)
		if err != nil {
			return nil, err
		}
		return roomResult{roomOnWire(e, e.role(c.User.ID))}, nil
	}, nil
}

var errExists = wire.Conflict("a persistent room of that name already exists")

// takeOver checks that the caller may make a room persistent, and returns its current moderation state. An occupied
// room requires one of its hosts.
func (r *Editor) takeOver(ctx context.Context, c caller.Caller, name string) (earlier room.Rules, err error) {
	if r.cfg.Occupancy.Encrypted(ctx, name) {
		return room.Rules{}, caller.NeedsPlaintext("storing the room")
	}
	if c.Seat.Room() == name {
		// The caller becomes its stored host.
		if err := c.May(policy.Promote, caller.Target{}); err != nil {
			return room.Rules{}, err
		}
		return c.Seat.Rules()
	}
	people, _, err := r.cfg.Occupancy.Roster(ctx, name)
	if err != nil {
		return room.Rules{}, err
	}
	if len(people) > 0 && !c.Grants.Admin {
		return room.Rules{}, wire.Forbidden("room is occupied: only a host in it can make it persistent")
	}
	return room.Rules{}, nil
}

func (r *Editor) create(
	ctx context.Context, c caller.Caller, name string, s roomdb.Settings, earlier room.Rules,
) (*entry, error) {
	if !r.hasQuota(c.QuotaKey, maxRooms, func(*entry) int { return 1 }) {
		return nil, wire.Unavailable("persistent room quota exceeded")
	}
	if s.Quality == 0 {
		s.Quality = earlier.Quality
	}
	s.Language = cmp.Or(s.Language, earlier.Speech.Language)
	s.Vocabulary = cmp.Or(s.Vocabulary, earlier.Speech.Vocabulary)
	made := roomdb.Room{
		Settings:   s,
		Name:       name,
		CreatedAt:  nowMillis(),
		Locked:     earlier.Locked,
		LockedAt:   earlier.LockedAt,
		Inviting:   earlier.Inviting,
		InvitingAt: earlier.InvitingAt,
	}
	if c.QuotaKey.Network.IsValid() {
		made.Network = c.QuotaKey.Network.String()
	}
	hadInvitations := c.Seat.Room() == name && levelOfEnter(s.Enter) == policy.Everyone
	var key int64
	err := r.cfg.Storage.Write(ctx, func(q storage.Querier) (err error) {
		if key, err = roomdb.Create(ctx, q, made, caller.PersonOf(c.Identity)); err != nil {
			return err
		}
		if hadInvitations {
			if err := grants.MarkUnlisted(ctx, q, name); err != nil {
				return err
			}
		}
		for _, about := range imported(earlier) {
			if err := roomdb.Decide(
				ctx, q, key, person.Person{ID: about.User}, about.RoleOverride, caller.PersonOf(c.Identity),
			); err != nil {
				return err
			}
		}
		return roomdb.AppendLog(ctx, q, key,
			roomdb.AuditRecord{By: caller.PersonOf(c.Identity), Action: "make", At: made.CreatedAt})
	})
	if errors.Is(err, roomdb.ErrExists) {
		return nil, errExists
	}
	if err != nil {
		return nil, err
	}
	if err := r.importServerMutes(ctx, name, key, c.Writer(), earlier.Mutes); err != nil {
		r.log.Warn("failed to store server mutes, they last until the room is empty", "room", name, "err", err)
	}
	r.log.Info("persistent room created", "room", name, "by", c.User.ID)
	if err := r.mirror.Publish(ctx); err != nil {
		return nil, err
	}
	return r.require(name)
}

// importedDecision is a decision from when the room was ephemeral.
type importedDecision struct {
	User string
	roomdb.RoleOverride
}

// imported returns the decisions that still matter once the room is empty.
func imported(earlier room.Rules) []importedDecision {
	const upper = 500 // the newest, in one transaction
	var found []importedDecision
	for _, d := range earlier.Decisions {
		role := map[room.ModerationState]string{room.StateBanned: roleBanned, room.StateListenOnly: roleListener}[d.State]
		if d.User == "" || role == "" {
			continue
		}
		found = append(
			found,
			importedDecision{
				d.User,
				roomdb.RoleOverride{
					Role:      role,
					At:        d.Time,
					Network:   earlier.OriginWith(d),
					Rank:      d.Rank,
					VisitOnly: true,
				},
			},
		)
	}
	return found[max(0, len(found)-upper):]
}

// hasQuota reports whether one more item fits. A network and a user may each hold as much as remains free (see package
// quota).
func (r *Editor) hasQuota(quotaKey quota.Key, capacity int, amount func(*entry) int) bool {
	all, ofNetwork, ofUser := 0, 0, 0
	for _, e := range r.current.Load().byName {
		n := amount(e)
		all += n
		if quotaKey.Network.IsValid() && e.Network == quotaKey.Network.String() {
			ofNetwork += n
		}
		if quotaKey.User != "" && e.Maker == quotaKey.User {
			ofUser += n
		}
	}
	return max(ofNetwork, ofUser)+1 <= capacity-all
}

// require returns a room's entry, or a not-found error.
func (r *Editor) require(name string) (*entry, error) {
	if e := r.current.Load().byName[name]; e != nil {
		return e, nil
	}
	return nil, wire.NotFound("persistent room not found")
}

type changeRoomParams struct {
	Room string `json:"room"`
	settingsParams

	// The IDs of grants that outlast a narrower `enter`.
	KeepGrants []string `json:"keepGrants,omitempty"`
}

// changeRoom changes a persistent room's settings. It is for the room's hosts and server moderators. A narrower `enter`
// revokes the room's invitations and its listen link, and `invited` also takes the room out of sign-up links.
func (r *Editor) changeRoom(ctx context.Context, c caller.Caller, in changeRoomParams) (caller.Continuation, error) {
	name := in.Room
	e, err := r.require(name)
	if err != nil {
		return nil, err
	}
	if _, err := r.apply(in.settingsParams, name, e.Settings); err != nil {
		return nil, err
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	if err := r.resolveCategory(c, name, in.Category); err != nil {
		return nil, err
	}
	return func() (any, error) {
		if in.Enter != nil && levelOfEnter(*in.Enter) > levelOfEnter(e.Enter) {
			if err := r.cfg.Grants.Narrow(ctx, name, *in.Enter == EnterMembers, in.KeepGrants); err != nil {
				return nil, err
			}
		}
		if err := r.write(ctx, func(q storage.Querier) error {
			before, err := roomdb.Current(ctx, q, e.Key)
			if err != nil {
				return err
			}
			settings, err := r.apply(in.settingsParams, name, before)
			if err != nil {
				return err
			}
			record, err := changeEntry(caller.PersonOf(c.Identity), before, settings)
			if err != nil {
				return err
			}
			if err := roomdb.AppendLog(
				ctx,
				q,
				e.Key,
				record,
			); err != nil { // first: users are locked before conversations
				return err
			}
			return roomdb.Change(ctx, q, e.Key, settings)
		}); err != nil {
			return nil, err
		}
		if in.Keep != nil {
			r.cfg.Sweep()
		}
		updated, err := r.require(name)
		if err != nil {
			return nil, err
		}
		return roomResult{roomOnWire(updated, updated.role(c.User.ID))}, nil
	}, nil
}

// write runs a transaction and applies it on all nodes. Queued decisions are older, so they are flushed first.
func (r *Editor) write(ctx context.Context, f func(storage.Querier) error) error {
	if err := r.decisions.Flush(ctx); err != nil {
		return err
	}
	err := r.cfg.Storage.Write(ctx, f)
	if errors.Is(err, roomdb.ErrNotFound) {
		r.mirror.Invalidate()
		return wire.NotFound("persistent room not found")
	}
	if err != nil {
		return err
	}
	return r.mirror.Publish(ctx)
}

type removeRoomParams struct {
	Room string `json:"room"`
}

// removeRoom deletes a persistent room and its messages. It is for the room's hosts and server moderators.
func (r *Editor) removeRoom(ctx context.Context, c caller.Caller, in removeRoomParams) (caller.Continuation, error) {
	name := in.Room
	e, err := r.require(name)
	if err != nil {
		return nil, err
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	return func() (any, error) {
		if e.Enter != EnterLink { // its call goes on as an ephemeral room, which anyone could join
			if _, _, err := r.cfg.Moderation.Moderate(
				ctx, name, "", room.ModerationRequest{Action: room.Lock},
			); err != nil && !errors.Is(err, live.ErrEmptyRoom) {
				return nil, err
			}
		}
		if err := r.write(
			ctx, func(q storage.Querier) error { return roomdb.Remove(ctx, q, e.Key, nowMillis()) },
		); err != nil {
			return nil, err
		}
		r.cfg.Sweep()
		r.log.Info("persistent room removed", "room", name, "by", c.User.ID)
		return struct{}{}, r.removeRecords(ctx, e.Key)
	}, nil
}
