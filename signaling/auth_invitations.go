package signaling

import (
	"context"
	"net/netip"
	"time"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/task"
	"hubbub/room"
)

// invitationCheckInterval is how often invited guests are checked while there are any. A ban in an ephemeral room has
// no notification that reaches all nodes.
const invitationCheckInterval = time.Second

// checkInvitation returns an error if a guest's invitation is revoked, or those behind it may no longer do the action in
// its room. It returns nil for other users, and does not block.
func (a *Auth) checkInvitation(who identity.Identity, action policy.Action) error {
	if !who.IsInvited() {
		return nil
	}
	if err := a.invitations.CheckInvitation(who.Grants, action); err != nil {
		return wire.Unauthorized("the invitation is not valid: %s", objects.ErrorOf(err).Message)
	}
	return nil
}

// Invitation returns the content of an invitation or its code, or a protocol error unless it admits new guests. It does
// not count as a use. network is charged for the lookup.
func (a *Auth) Invitation(ctx context.Context, token string, network netip.Prefix) (identity.Token, error) {
	signed, err := a.expand(ctx, token, network)
	if err != nil {
		return identity.Token{}, err
	}
	t, is := a.tokens.InvitedTo(signed, a.InvitationKey())
	if !is {
		return identity.Token{}, wire.Unauthorized("the invitation is not valid: it is unknown or has expired")
	}
	return t, a.checkInvitation(identity.Identity{Guest: true, Grants: t.Grants}, policy.Invite)
}

// redeem gives an account a role in the persistent room of an invitation, if that still works.
func (a *Auth) redeem(ctx context.Context, who identity.Identity, t identity.Token) error {
	if works := a.invitations.CheckInvitation(t.Grants, policy.Invite) == nil; !works {
		return nil
	}
	added, err := a.catalog.Redeem(ctx, who.User, t.Grants)
	if added {
		a.invitations.UseInvitation(t.Grants, t.Expires, who)
	}
	return err
}

// RecheckInvitations has the sessions by invitation checked soon. It does not block.
func (ss *Sessions) RecheckInvitations() { task.Wake(ss.invited) }

// watchInvitations ends the sessions of guests whose invitation has lost its access to the room. A restriction that
// leaves its issuer in the room only keeps new guests out.
func (ss *Sessions) watchInvitations(ctx context.Context) {
	var again <-chan time.Time
	for {
		select {
		case <-ss.invited:
		case <-again:
		case <-ctx.Done():
			return
		}
		if again = nil; ss.endUninvited() {
			again = time.After(invitationCheckInterval)
		}
	}
}

// endUninvited reports whether there were any sessions by invitation.
func (ss *Sessions) endUninvited() (found bool) {
	valid := make(map[identity.Grants]bool)
	for _, c := range ss.hub.All() {
		s := sessionOf(c.Seat)
		who := s.identity()
		if !who.IsInvited() {
			continue
		}
		if _, checked := valid[who.Grants]; !checked {
			valid[who.Grants] = ss.auth.checkInvitation(who, policy.Enter) == nil
		}
		if !valid[who.Grants] {
			ss.terminate(s, closeRevoked, room.Removed)
		} else if !s.listed.Load() { // its room may have become persistent
			ss.listGuest(s, who)
		}
	}
	return len(valid) > 0
}

// noteInvitation has a new session listed and checked from now on, if it is by invitation.
func (ss *Sessions) noteInvitation(s *session) {
	if who := s.identity(); who.IsInvited() {
		ss.listGuest(s, who)
		ss.RecheckInvitations()
	}
}

// listGuest counts a guest as a user of their invitation, once its room admits them.
func (ss *Sessions) listGuest(s *session, who identity.Identity) {
	if ss.auth.catalog.Admit(who.Grants.Room, who, s.network) == nil {
		s.listed.Store(ss.auth.invitations.UseInvitation(who.Grants, who.Expires, who))
	}
}
