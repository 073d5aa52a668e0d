package roomcatalog

import (
	"context"
	"errors"
	"time"

	"hubbub/api/grants"
	"hubbub/api/identity"
)

// IssueTime returns the time to put in a new invitation. In a persistent room the last decision stands for the present,
// and every revocation is later than that, so that the nodes' clocks need not agree. It does not block.
func (r *Catalog) IssueTime(name string) time.Time {
	if e := r.current.Load().byName[name]; e != nil {
		return e.lastDecisionTime()
	}
	return time.Now()
}

// lastDecisionTime returns when a role or ban last changed, or else when the room was created.
func (e *entry) lastDecisionTime() time.Time {
	last := e.CreatedAt
	for _, d := range e.people {
		if d.At.After(last) {
			last = d.At
		}
	}
	return last
}

// revocationTime returns a timestamp for revoking a user's role, after the issue time of all invitations to the room.
func (r *Editor) revocationTime(of int64, user string) time.Time {
	at := r.nextDecisionTime(of, user)
	if e := r.current.Load().byKey[of]; e != nil {
		return later(at, e.lastDecisionTime())
	}
	return at
}

// WasRemovedSince reports whether a user's role was revoked after an invitation, which then gives them none. It does
// not block.
func (r *Catalog) WasRemovedSince(user string, invitation identity.Grants) bool {
	e := r.current.Load().byName[invitation.Room]
	return e != nil && e.wasRemovedSince(user, invitation)
}

// HasRemovalsSince reports whether [Catalog.WasRemovedSince] is true for any user. It does not block.
func (r *Catalog) HasRemovalsSince(invitation identity.Grants) bool {
	e := r.current.Load().byName[invitation.Room]
	if e == nil {
		return false
	}
	for user := range e.people {
		if e.wasRemovedSince(user, invitation) {
			return true
		}
	}
	return false
}

func (e *entry) wasRemovedSince(user string, invitation identity.Grants) bool {
	d, found := e.people[user]
	return found && d.Role == "" && d.At.UnixMilli() > invitation.Issued
}

// Redeem is [Editor.Invite] for a verified invitation. It does nothing if that is for an earlier room of the name, nor
// for a user whose role was revoked after the invitation's issue time, or at all if it has none.
func (r *Editor) Redeem(ctx context.Context, who identity.User, invitation identity.Grants) (added bool, _ error) {
	e := r.current.Load().byName[invitation.Room]
	if e == nil || !e.isNamedBy(invitation) || !e.isOpenTo(who.ID) || e.wasRemovedSince(who.ID, invitation) {
		return false, nil
	}
	err := r.Invite(
		ctx,
		who,
		[]string{e.Name},
		r.cfg.Grants.IssuerOf(grants.OfInvitation(invitation, time.Time{})).User,
	)
	return err == nil, err
}

// KeepInvitations redeems the working invitations that a guest has come by, who has just got an account.
func (r *Editor) KeepInvitations(ctx context.Context, who identity.User) error {
	used, err := r.cfg.Grants.InvitationsUsedBy(ctx, who.ID)
	for _, g := range used {
		claims := g.Claims()
		claims.By = g.Issuer
		_, failure := r.Redeem(ctx, who, claims)
		err = errors.Join(err, failure)
	}
	return err
}

// WouldAdd reports whether [Editor.Invite] would give a user access that they lack. It does not block.
func (r *Catalog) WouldAdd(user, name string) bool {
	e := r.current.Load().byName[name]
	return e != nil && e.Enter == EnterInvited && e.isOpenTo(user)
}

// WasRemovedAfter reports whether a user has left a room or lost their role in it after a time. It does not block.
func (r *Catalog) WasRemovedAfter(user, name string, t time.Time) bool {
	e := r.current.Load().byName[name]
	return e != nil && e.wasRemovedSince(user, identity.Grants{Issued: t.UnixMilli()})
}
