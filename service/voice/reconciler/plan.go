package reconciler

import (
	"cmp"
	"slices"

	"hubbub/api/access"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
)

// correction is the difference between what a participant has and should have. The zero value is none.
type correction struct {
	remove bool
	role   room.Role
}

// plan compares a participant with their entitlement. before is the entitlement that they were last reconciled with,
// since a host may give a participant more or less than the stored rules do.
func plan(p live.Presence, before, now access.Entitlement) correction {
	switch {
	case now.Room == 0:
		return correction{}
	case mustLeave(p, before, now):
		return correction{remove: true}
	}
	if role := roleFor(p, before, now); role != p.Role {
		return correction{role: role}
	}
	return correction{}
}

// mustLeave reports whether a participant has no right to be in the room.
func mustLeave(p live.Presence, before, now access.Entitlement) bool {
	switch policy.Admit(now.Door) {
	case policy.Admitted:
		return false
	case policy.Banned:
		return false // the room applies bans itself
	case policy.NotCovered:
		return !now.Door.Guest // a guest is being moved, or their session ends with their invitation
	case policy.NeedsAccount, policy.NeedsInvitation:
	}
	if now.Erased {
		return false // the session ends with its own reason
	}
	hasLostAccess := before.Room == now.Room && now.Door.Clearance() < before.Door.Clearance()
	cameTooLate := !now.EnterAt.IsZero() && p.JoinedAt.After(now.EnterAt) // through a node that was behind
	return now.RemovesUnadmitted || now.Barred || hasLostAccess || cameTooLate
}

// roleFor returns the role that a participant should have.
func roleFor(p live.Presence, before, now access.Entitlement) room.Role {
	was, is := usableRole(before), usableRole(now)
	role := p.Role
	switch {
	case now.Door.Banned:
	case before.Room != now.Room, isOnlySpeakChanged(before, now):
		// Rules for joining leave those alone who were there first.
		if !now.SpeakAt.IsZero() && p.JoinedAt.After(now.SpeakAt) {
			role = lower(role, is)
		}
	case !now.DecidedAt.Equal(before.DecidedAt) && p.Decision.Time.After(now.DecidedAt):
		// The room is ahead of the stored rules.
	case compareRoles(is, was) < 0:
		role = lower(role, is)
	case compareRoles(is, was) > 0:
		role = higher(role, is)
	}
	if now.Suspended {
		return lower(role, room.Speaker)
	}
	return role
}

func isOnlySpeakChanged(before, now access.Entitlement) bool {
	isSameOtherwise := now.Assigned == before.Assigned && now.Suspended == before.Suspended
	return isSameOtherwise && now.SpeakAt.After(before.SpeakAt) && now.Role != before.Role
}

func usableRole(e access.Entitlement) room.Role {
	if e.Suspended {
		return lower(e.Role, room.Speaker)
	}
	return e.Role
}

func compareRoles(a, b room.Role) int {
	order := []room.Role{room.Listener, room.Speaker, room.Host}
	return cmp.Compare(slices.Index(order, a), slices.Index(order, b))
}

func lower(roles ...room.Role) room.Role { return slices.MinFunc(roles, compareRoles) }

func higher(roles ...room.Role) room.Role { return slices.MaxFunc(roles, compareRoles) }
