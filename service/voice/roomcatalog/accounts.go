package roomcatalog

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// Invite grants a user access to rooms by assigning a role, unless they already have one. Ephemeral rooms are skipped.
// The caller must authorize this. by is the user who invited them, or "".
func (r *Editor) Invite(ctx context.Context, who identity.User, names []string, by string) error {
	var open []*entry
	for _, name := range names {
		if e := r.current.Load().byName[name]; e != nil && e.isOpenTo(who.ID) {
			open = append(open, e)
		}
	}
	if len(open) == 0 {
		return nil
	}
	target := person.Person{ID: who.ID, Name: who.Name}
	err := r.write(ctx, func(q storage.Querier) error {
		for _, e := range open {
			visit := e.people[who.ID] // a role from an earlier visit stays, and so does a demotion
			role := cmp.Or(room.Role(visit.Role), room.Speaker)
			if role == room.Host && e.bannedSponsors(who.ID) == nil {
				continue
			} else if role == room.Host { // only a server moderator restores that
				role = room.Speaker
			}
			if visit.Role == "" && e.Speak == SpeakHosts {
				role = room.Listener
			}
			if err := roomdb.Decide(
				ctx,
				q,
				e.Key,
				target,
				roomdb.RoleOverride{Role: string(role), At: r.nextDecisionTime(e.Key, who.ID), Rank: visit.Rank},
				person.Person{ID: cmp.Or(by, who.ID)},
			); err != nil {
				return err
			}
			record := roomdb.AuditRecord{By: target, Action: roomdb.Accepted, At: nowMillis()}
			if err := roomdb.AppendLog(ctx, q, e.Key, record); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, e := range open {
		r.announceMember(ctx, e, identity.Identity{User: who}, who.ID)
	}
	return nil
}

// isOpenTo reports whether an invitation would give a user access that they lack.
func (e *entry) isOpenTo(user string) bool {
	return e.role(user) != roleBanned && (!e.isInvited(user) || e.bannedSponsors(user) != nil)
}

// EraseUser revokes all of a user's roles and bans before their account is deleted.
func (r *Editor) EraseUser(ctx context.Context, user string) error {
	return r.write(ctx, func(q storage.Querier) error {
		for _, e := range r.current.Load().byName {
			if err := r.settleDependents(ctx, q, e, user); err != nil {
				return err
			}
		}
		return roomdb.RevokeAll(ctx, q, user, nowMillis())
	})
}

// settleDependents takes away what is suspended of the roles that a user has given, before the user's own goes.
// Otherwise that would restore them.
func (r *Editor) settleDependents(ctx context.Context, q storage.Querier, e *entry, user string) error {
	for _, d := range e.people {
		rest := roomdb.RoleOverride{}
		switch {
		case slices.Contains(e.bannedSponsors(d.User), user):
		case d.By == user && d.User != user && r.isSuspended(e, d.User):
			rest.Role = roleSpeaker
		default:
			continue
		}
		rest.At = r.nextDecisionTime(e.Key, d.User)
		target := person.Person{ID: d.User, Guest: d.Guest}
		if err := roomdb.Decide(ctx, q, e.Key, target, rest, target); err != nil {
			return err
		}
	}
	return nil
}

// IsBannedAnywhere reports whether a user is banned from any persistent room. It does not block.
func (r *Catalog) IsBannedAnywhere(user string) bool {
	for _, e := range r.current.Load().byName {
		if e.people[user].Role == roleBanned {
			return true
		}
	}
	return false
}

// Export calls write with the user's role in each room.
func (r *Editor) Export(ctx context.Context, who identity.Identity, write func(any) error) error {
	memberships, err := roomdb.Memberships(ctx, r.cfg.Storage, who.User.ID)
	if err != nil {
		return err
	}
	for _, p := range memberships {
		if err := write(struct {
			Room string    `json:"room"`
			Role string    `json:"role"`
			Time time.Time `json:"time"`
		}{p.Room, p.Role, p.At}); err != nil {
			return err
		}
	}
	return nil
}
