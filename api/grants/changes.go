package grants

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"time"

	"hubbub/api/identity"
	"hubbub/api/mirror"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
)

// Limits on the listed invitations that have not expired.
const (
	maxPerUser = 250  // in one room, without revoked ones
	maxPerRoom = 1000 // with those that were revoked singly
	// maxRows limits the table. One network may create as many as remain free.
	maxRows = 200_000
)

// Add stores a new invitation to a persistent room. Beyond a limit, the invitation works without being listed, and the
// room is marked as having such invitations. Hosts have twice the share of the room that others have. During an outage,
// the invitation is stored later.
func (t *Table) Add(ctx context.Context, g Grant, network netip.Prefix, by policy.Rank) (stored bool) {
	if _, persistent := t.cfg.Rooms().Title(g.Room); !persistent {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, mirror.WriteTimeout)
	defer cancel()
	limit := maxPerRoom
	if by < policy.RoomHost {
		limit /= 2
	}
	stored, err := storage.WriteValue(ctx, t.cfg.DB, func(q storage.Querier) (bool, error) {
		if _, err := nextChange(ctx, q); err != nil { // serializes the counts
			return false, err
		}
		n, err := count(ctx, q, g, network.String())
		if err != nil {
			return false, err
		}
		isUserFull := n.ofUser >= maxPerUser && g.Issuer.Kind != policy.APIKey && !g.Issuer.Admin
		if isUserFull || n.ofRoom >= limit || n.ofNetwork >= maxRows-n.total {
			return false, MarkUnlisted(ctx, q, g.Room)
		}
		return true, insert(ctx, q, g, network.String())
	})
	if err != nil {
		t.uses.Add(use{grant: g})
	}
	return stored && err == nil
}

// Revoke ends some of a room's grants on all reachable nodes, and returns them. It ignores unknown IDs. Only a sign-up
// link needs the database for that.
func (t *Table) Revoke(ctx context.Context, room string, ids []string) (revoked []Grant, _ error) {
	limited, cancel := context.WithTimeout(ctx, mirror.WriteTimeout)
	defer cancel()
	all, incomplete := t.In(limited, room)
	var failure error
	for _, id := range ids {
		i := slices.IndexFunc(all, func(g Grant) bool { return g.ID == id })
		switch {
		case i >= 0:
			revoked = append(revoked, all[i])
		case incomplete != nil && identity.IsInvitationID(id):
			revoked = append(revoked, Grant{Kind: Invitation, ID: id, Room: room})
		default:
			failure = incomplete
		}
	}
	return revoked, cmp.Or(t.revoke(ctx, revoked), failure)
}

func (t *Table) revoke(ctx context.Context, all []Grant) (err error) {
	var invitations []revocation
	for _, g := range all {
		if g.Kind == Invitation {
			invitations = append(invitations, revocation{g.ref(), time.Now().UnixMilli()})
		}
		for _, from := range t.included() {
			if slices.Contains(from.kinds, g.Kind) {
				err = cmp.Or(err, from.RevokeGrant(ctx, g))
			}
		}
	}
	if len(invitations) == 0 {
		return err
	}
	return cmp.Or(err, t.commitOrDefer(ctx, invitations, func(ctx context.Context, q storage.Querier) (err error) {
		for _, r := range invitations {
			err = cmp.Or(err, r.Save(ctx, q))
		}
		return err
	}))
}

// commitOrDefer runs a transaction. If that fails, the revocations apply from memory until they can be stored.
func (t *Table) commitOrDefer(
	ctx context.Context, instead []revocation, f func(context.Context, storage.Querier) error,
) error {
	limited, cancel := context.WithTimeout(ctx, mirror.WriteTimeout)
	defer cancel()
	err := t.decisions.Commit(limited, func(q storage.Querier) error { return f(limited, q) })
	if err == nil || len(instead) == 0 {
		return err
	}
	for _, r := range instead {
		if err := t.decisions.Revoke(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// RevokeInvitations ends all invitations to a room except some, also those that were never stored. Without exceptions,
// it needs no database.
func (t *Table) RevokeInvitations(ctx context.Context, room string, except []Grant) error {
	all := revocation{ref{room, allInvitations}, t.IssueTime(room)}
	var instead []revocation
	if len(except) == 0 {
		instead = append(instead, all)
	}
	return t.commitOrDefer(ctx, instead, func(ctx context.Context, q storage.Querier) error {
		return revokeInvitations(ctx, q, all, except)
	})
}

// Narrow ends what has let outsiders read or hear a room that is about to admit fewer users, except the grants with
// some IDs, and returns what has ended. Stream keys only send, and a PIN replaces itself. members means that accounts
// are still admitted.
func (t *Table) Narrow(ctx context.Context, room string, members bool, keep []string) ([]Object, error) {
	all, err := t.In(ctx, room)
	if err != nil {
		return nil, err
	}
	var kept, ending, lapsing []Grant
	for _, g := range all {
		switch stays := slices.Contains(keep, g.ID); {
		case stays && g.Kind == Invitation:
			kept = append(kept, g)
		case !stays && (g.Kind == ListenLink || g.Kind == SignUpLink && !members):
			ending = append(ending, g)
		case g.Kind == Invitation, g.Kind == PIN:
			lapsing = append(lapsing, g)
		}
	}
	ended := t.Describe(slices.Concat(ending, lapsing))
	return ended, cmp.Or(t.RevokeInvitations(ctx, room, kept), t.revoke(ctx, ending))
}

// Adopt gives grants the rights of another issuer, so that they outlast what happens to their creator. The caller must
// authorize this.
func (t *Table) Adopt(ctx context.Context, all []Grant, issuer func(Grant) policy.Issuer) error {
	if len(all) == 0 {
		return nil
	}
	return t.decisions.Commit(ctx, func(q storage.Querier) error {
		number, err := nextChange(ctx, q)
		for _, g := range all {
			err = cmp.Or(err, setIssuer(ctx, q, g, issuer(g), number))
		}
		return err
	})
}

// keepTime exceeds the time that a change of password takes.
const keepTime = time.Minute

// Keeping runs f, which revokes what acts for an account and publishes that. The account's grants with some IDs keep
// working throughout.
func (t *Table) Keeping(ctx context.Context, user string, ids []string, f func() error) error {
	if len(ids) == 0 {
		return f()
	}
	kept, err := t.IssuedBy(ctx, user)
	if err != nil {
		return err
	}
	kept = slices.DeleteFunc(kept, func(g Grant) bool { return !slices.Contains(ids, g.ID) })
	validUntil := func(at time.Time) func(Grant) policy.Issuer {
		return func(g Grant) policy.Issuer {
			issuer := t.IssuerOf(g)
			issuer.At = max(at.UnixMilli(), 1)
			return issuer
		}
	}
	if err := t.Adopt(ctx, kept, validUntil(time.Now().Add(keepTime))); err != nil {
		return err
	}
	err = f()
	account, _ := t.cfg.Account(user)
	if err := t.Adopt(ctx, kept, validUntil(account.PasswordChanged)); err != nil {
		t.cfg.Log.Warn("kept links also outlast a new password within the next minute", "user", user, "err", err)
	}
	return err
}
