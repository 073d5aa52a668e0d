package roomcatalog

import (
	"cmp"
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
)

var errLastHost = wire.Conflict("cannot remove the last host: appoint another host first")

// auditPageSize is the number of audit log entries per response.
const auditPageSize = 50

// personObject is a RoomPerson of the protocol: a user's role or ban in a persistent room.
type personObject struct {
	User identity.User `json:"user"`
	Role string        `json:"role" enum:"host,speaker,listener,banned"`
	// Who assigned it. Absent if that account was deleted.
	By *identity.User `json:"by,omitempty"`
	// Unix time in milliseconds.
	Time int64 `json:"time"`
	// The user who gave the role is restricted, so it gives no host's rights, or no access to a private room.
	Suspended bool `json:"suspended,omitempty"`
	// A higher rank has imposed this ban or demotion, so the caller cannot lift it.
	Locked bool `json:"locked,omitempty"`
	// The role was given with `moderate`, and gives no access to a private room.
	VisitOnly bool `json:"visitOnly,omitempty"`
}

type roomPeopleParams struct {
	Room string `json:"room"`
}

type roomPeopleResult struct {
	People []personObject `json:"people"`
	// The groups with a role.
	Groups []roomGroupObject `json:"groups,omitempty"`
	// The server muted users, present or not.
	ServerMutes []serverMuteObject `json:"serverMutes,omitempty"`
}

// roomPeople lists the roles, bans and server mutes of a persistent room. It is for the room's hosts and server moderators.
func (r *Editor) roomPeople(ctx context.Context, c caller.Caller, in roomPeopleParams) (caller.Continuation, error) {
	e, err := r.require(in.Room)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		found, err := roomdb.People(ctx, r.cfg.Storage, e.Key)
		if err != nil {
			return nil, err
		}
		people, rank := make([]personObject, len(found)), c.ReachIn(e.Name)
		for i, m := range found {
			people[i] = personObject{
				User:      identity.User{ID: m.ID, Name: m.Name},
				Role:      m.Role,
				By:        userOf(m.By),
				Time:      m.At.UnixMilli(),
				Suspended: r.isSuspended(e, m.ID) || e.Enter == EnterInvited && e.bannedSponsors(m.ID) != nil,
				Locked:    !policy.MayLift(rank, e.people[m.ID].Rank),
				VisitOnly: m.Role != roleBanned && r.IsVisitOnly(e.Name, m.ID),
			}
		}
		return roomPeopleResult{people, r.groupsOf(e), r.serverMutesOnWire(e, rank)}, nil
	}, nil
}

func userOf(n *roomdb.Name) *identity.User {
	if n == nil {
		return nil
	}
	return &identity.User{ID: n.ID, Name: n.Name}
}

type roomRoleParams struct {
	Room string `json:"room"`
	// The user ID.
	User string `json:"user"`
	// Null revokes the role or ban.
	Role *string `json:"role,omitempty" enum:"host,speaker,listener,banned"`
}

// Escalation implements [caller.Escalating].
func (in roomRoleParams) Escalation(caller.Caller) policy.Action {
	if in.Role == nil || *in.Role != roleBanned {
		return policy.AssignRoles
	}
	return ""
}

// setRoomRole assigns a role in a persistent room. The user need not be present, and the role grants access to an
// invitation-only room. It is for the room's hosts and server moderators. Moderators can also use it on an ephemeral
// room, where it lasts while the room is occupied.
func (r *Editor) setRoomRole(ctx context.Context, c caller.Caller, in roomRoleParams) (caller.Continuation, error) {
	name, user, role := in.Room, in.User, ""
	if in.Role != nil {
		role = *in.Role
	}
	if err := identity.CheckIdentifier("user", user); err != nil {
		return nil, err
	}
	rank := c.RankIn(name)
	if rank >= policy.Moderator && r.current.Load().byName[name] == nil {
		return func() (any, error) { return struct{}{}, r.decideEphemeral(ctx, c, name, user, role) }, nil
	}
	e, err := r.require(name)
	if err != nil {
		return nil, err
	}
	needsHost := role != roleHost && (role != roleBanned || rank < policy.Moderator)
	appointsSelf := role == roleHost && user == c.User.ID && c.ReachIn(name) < policy.Owner
	switch {
	case role == roleBanned && user == c.User.ID:
		return nil, wire.Invalid("you cannot ban yourself")
	case appointsSelf && e.people[user].Role != roleHost: // it would outlast the rights that it was stored with
		return nil, wire.Forbidden("you cannot store the host role for yourself: another host or moderator has to")
	case needsHost && e.isLastHost(user):
		return nil, errLastHost
	}
	if appointsSelf || e.keepsIssuer(user, role, rank) {
		return func() (any, error) { return struct{}{}, nil }, nil
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	if _, known := e.people[user]; !known &&
		!r.hasQuota(creatorKey(e), maxPeople, func(e *entry) int { return len(e.people) }) {
		return nil, wire.Unavailable("room role quota exceeded")
	}
	return func() (any, error) {
		inside := r.cfg.Moderation.FindUser(name, user)
		before := cmp.Or(e.role(user), string(inside.Role))
		if before == "" && e.Enter != EnterInvited { // otherwise a first role is an invitation, however low it is
			before = roleSpeaker
		}
		decidedBy := r.DecidedBy(name, user, role)
		connectedFrom, guest := r.cfg.GuestNetwork(ctx, user)
		if guest && role != "" {
			decidedBy = max(decidedBy, e.decidedForGuest(cmp.Or(connectedFrom, e.people[user].Network), role))
		}
		if err := r.checkRanks(ctx, c, name, user, before, role, decidedBy); err != nil {
			return nil, err
		}
		if err := cmp.Or(r.CheckAmongHosts(c, name, user, role), e.checkReach(c, user, before, role)); err != nil {
			return nil, err
		}
		target, network := person.Person{ID: user, Guest: e.people[user].Guest}, e.people[user].Network
		if inside.Guest {
			target.Name, target.Guest, network = inside.Name, true, cmp.Or(network, inside.Origin)
		}
		if connectedFrom != "" && role == roleBanned { // a guest can post without joining
			target.Guest, network = true, cmp.Or(network, connectedFrom)
		}
		override := roomdb.RoleOverride{Role: role, At: r.nextDecisionTime(e.Key, user)}
		if role == "" {
			override.At = r.revocationTime(e.Key, user)
		}
		if user != c.User.ID {
			override.Rank = e.rankAfter(user, before, role, rank)
		} else if role == "" && e.people[user].Role == roleHost && !r.isSuspended(e, user) {
			override.Rank = policy.RoomHost // see roomdb.Decision.HasSteppedDown
		}
		if target.Guest && role != "" { // a guest's ID changes with each visit
			override.Network = network
		}
		if role == roleBanned && !target.Guest { // they could return as a guest
			network = cmp.Or(append(r.cfg.AddressesOf(ctx, user), network)...)
			override.Network = network
		}
		record := roomdb.AuditRecord{
			By:     caller.PersonOf(c.Identity),
			Action: string(room.SetRole),
			Target: &target,
			Detail: role,
			At:     override.At,
		}
		if role == roleBanned {
			record.Action, record.Detail = string(room.Ban), ""
		} else if role == "" && before == roleBanned {
			record.Detail = "unbanned"
		}
		if err := r.write(ctx, func(q storage.Querier) error {
			if err := roomdb.Decide(ctx, q, e.Key, target, override, record.By); err != nil {
				return err
			}
			if has, err := roomdb.HasHost(
				ctx,
				q,
				e.Key,
			); err != nil ||
				!has && needsHost && e.people[user].Role == roleHost {
				return cmp.Or[error](err, errLastHost)
			}
			return roomdb.AppendLog(ctx, q, e.Key, record)
		}); err != nil {
			return nil, err
		}
		// The new decision also supersedes any earlier one about the user's network.
		override.Network = network
		r.applyLive(ctx, name, decisionOf(e.Key, target, override, c.User.ID))
		r.announceMember(ctx, e, c.Identity, user)
		return struct{}{}, nil
	}, nil
}

// checkRanks returns an error if a new role restricts a user of higher rank than the caller, or lifts a decision of
// one. Revoking a role may take away access.
func (r *Editor) checkRanks(
	ctx context.Context, c caller.Caller, name, user, before, role string, decidedBy policy.Rank,
) error {
	on := caller.Target{Room: name, DecidedBy: decidedBy}
	if isAbove(before, role) || role == "" && before != roleBanned {
		on.Rank = r.cfg.Ranks(ctx, user)[user]
	}
	return c.May(policy.Moderate, on)
}

// checkReach returns an error if the caller may not reach a user whom a role would add or promote. It spares nobody a
// demotion or ban, and does not hinder those who act for the operator.
func (e *entry) checkReach(c caller.Caller, user, before, role string) error {
	restricts := role == roleBanned || role == "" && !e.people[user].HasLeft() || before != "" && isAbove(before, role)
	if restricts || c.ReachIn(e.Name) == policy.Owner {
		return nil
	}
	on := caller.Target{Room: e.Name, Recipient: user}
	if before == "" { // they are new to a private room, whose members can write to them as in a group chat
		on.Approach = policy.Adding
		if err := c.May(policy.Write, caller.Target{}); err != nil {
			return err
		}
	}
	return c.May(policy.AssignRoles, on)
}

// decideEphemeral assigns or revokes a role in an ephemeral room.
func (r *Editor) decideEphemeral(ctx context.Context, c caller.Caller, name, user, role string) error {
	people, _, err := r.cfg.Occupancy.Roster(ctx, name)
	if err != nil {
		return err
	}
	if len(people) == 0 || room.IsCall(name) {
		return wire.NotFound("room is empty and not persistent")
	}
	previous := r.cfg.Moderation.DecisionAbout(name, user)
	if err := r.checkRanks(ctx, c, name, user, roleHost, role, previous.Rank); err != nil {
		return err
	}
	at := later(nowMillis(), previous.Time)
	r.applyLive(ctx, name, roomdb.Decision{User: user, Role: role, At: at, Rank: c.RankIn(name)})
	return nil
}

// nextDecisionTime returns a timestamp after all earlier decisions about a user, including those in the live room.
func (r *Editor) nextDecisionTime(of int64, user string) time.Time {
	e := r.current.Load().byKey[of]
	if e == nil {
		return nowMillis() // removed concurrently
	}
	return later(later(nowMillis(), e.people[user].At), r.cfg.Moderation.DecisionAbout(e.Name, user).Time)
}

func (e *entry) isLastHost(user string) bool {
	if e.people[user].Role != roleHost {
		return false
	}
	for id, d := range e.people {
		if id != user && d.Role == roleHost {
			return false
		}
	}
	return true
}

// creatorKey returns the quota key of a room's creator, which its role assignments count against.
func creatorKey(e *entry) quota.Key {
	return quota.Key{Network: parseNetwork(e.Network), User: e.Maker}
}

// logObject is a RoomLogEntry of the protocol: an entry in a persistent room's audit log.
type logObject struct {
	ID int64 `json:"id"`
	// Unix time in milliseconds.
	Time int64 `json:"time"`
	// Absent if the account was deleted.
	By *identity.User `json:"by,omitempty"`
	// `make`, `change`, `lock`, `unlock`, `open_invites`, `close_invites`, `mute_everyone`,
	// `move`, `move_everyone`, `close`, `group_role`, `purge`, `leave`, `invite`, `accept` (of an invitation or sign-up link),
	// `revoke`, `adopt`, or an action of `moderate`.
	Action string         `json:"action"`
	Target *identity.User `json:"target,omitempty"`
	// The new role or `unbanned`, a moderator's reason, the kinds of the revoked or adopted grants, or a summary of what
	// was changed. It can contain user text: do not parse it.
	Detail string `json:"detail,omitempty"`
	// For `change`. Absent in entries that earlier releases stored.
	Changes *changesObject `json:"changes,omitempty"`
}

type roomLogParams struct {
	Room string `json:"room"`
	// Only entries with a lower `id`.
	Before *int `json:"before,omitempty"`
}

type roomLogResult struct {
	Entries []logObject `json:"entries"`
}

// roomLog returns 50 entries of a persistent room's audit log, newest first. It is for the room's hosts and server
// moderators.
func (r *Editor) roomLog(ctx context.Context, _ caller.Caller, in roomLogParams) (caller.Continuation, error) {
	before := 0 // no cursor
	if in.Before != nil {
		before = *in.Before
		if before < 1 {
			return nil, wire.Invalid("before is %d, must be at least 1", before)
		}
	}
	e, err := r.require(in.Room)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		found, err := roomdb.Log(ctx, r.cfg.Storage, e.Key, int64(before), auditPageSize)
		if err != nil {
			return nil, err
		}
		entries := make([]logObject, len(found))
		for i, l := range found {
			changes, err := decodeChanges(l.Changes)
			if err != nil {
				return nil, err
			}
			entries[i] = logObject{
				ID:      l.Key,
				Time:    l.At.UnixMilli(),
				By:      userOf(l.By),
				Action:  l.Action,
				Target:  userOf(l.Target),
				Detail:  l.Detail,
				Changes: changes,
			}
		}
		return roomLogResult{entries}, nil
	}, nil
}
