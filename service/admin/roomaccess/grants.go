package roomaccess

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

const (
	maxUsers  = 200  // per request
	maxListed = 1000 // per list in a response
)

type grantsParams struct {
	// Up to 200 user IDs. Without them, the caller's own grants are listed.
	Users []string `json:"users,omitempty"`
	// With `users`: only the grants of this room.
	Room string `json:"room,omitempty"`
}

// grantsResult is an AffectedGrants of the protocol: the working grants that a change to some users concerns. Each list
// has up to 1,000, newest first.
type grantsResult struct {
	// Those with their rights, which a ban or a new password suspends.
	Issued []grants.Object `json:"issued"`
	// Others that they have used or can see, and could use after a ban.
	Known []grants.Object `json:"known"`
}

// accessGrants lists the grants that a ban of some users concerns, as far as the caller manages them, or the caller's
// own, which a new password would suspend.
func (s *Service) accessGrants(ctx context.Context, c caller.Caller, in grantsParams) (caller.Continuation, error) {
	if len(in.Users) > maxUsers {
		return nil, wire.Invalid("users has %d IDs, the maximum is %d", len(in.Users), maxUsers)
	}
	return func() (_ any, err error) {
		var issued, known []grants.Grant
		if len(in.Users) == 0 {
			issued, err = s.cfg.Grants.IssuedBy(ctx, c.User.ID)
		} else {
			issued, known, err = s.concerning(ctx, c, in)
		}
		describe := func(all []grants.Grant) []grants.Object { return s.cfg.Grants.Describe(all[:min(len(all), maxListed)]) }
		return grantsResult{describe(issued), describe(known)}, err
	}, nil
}

func (s *Service) concerning(
	ctx context.Context,
	c caller.Caller,
	in grantsParams,
) (issued, known []grants.Grant, _ error) {
	var all []grants.Grant
	var err error
	if in.Room == "" && c.RankIn("") >= policy.Moderator {
		all, err = s.cfg.Grants.All(ctx)
	} else if in.Room != "" {
		all, err = s.cfg.Grants.In(ctx, in.Room)
	}
	uses, failure := s.cfg.Grants.UsesBy(ctx, in.Users)
	for _, g := range all {
		switch {
		case g.Kind == grants.SignUpLink && g.Room != in.Room || mayManage(c, g) != nil || !s.cfg.Grants.Works(g):
		case slices.Contains(in.Users, s.cfg.Grants.IssuerOf(g).User):
			issued = append(issued, g)
		case slices.ContainsFunc(uses, func(u grants.User) bool { return u.Grant == g.ID }),
			slices.ContainsFunc(in.Users, func(user string) bool { return s.canSee(user, g) }):
			known = append(known, g)
		}
	}
	return issued, known, cmp.Or(err, failure)
}

func mayManage(c caller.Caller, g grants.Grant) error {
	if g.Room == "" {
		return c.May(policy.ManageAccounts, caller.Target{})
	}
	return c.May(policy.ManageRoom, caller.Target{Room: g.Room})
}

// canSee reports whether a user can look up a grant's secret.
func (s *Service) canSee(user string, g grants.Grant) bool {
	return (g.Kind == grants.ListenLink || g.Kind == grants.PIN) &&
		s.cfg.Access.Check(
			caller.Viewer{Identity: s.identityOf(user)},
			nil,
			policy.ViewBroadcast,
			caller.Target{Room: g.Room},
		) == nil
}

type revokeParams struct {
	Room string `json:"room"`
	// Their IDs. Unknown ones are ignored.
	Grants []string `json:"grants,omitempty"`
	// Revokes all invitations so far, also those that are not listed: unused ones from the command line or from an
	// earlier release.
	Invitations bool `json:"invitations,omitempty"`
}

type revokeResult struct {
	// The database is unavailable. The revocation is in effect, and is undone if all nodes restart before it returns.
	Unsaved bool `json:"unsaved,omitempty"`
}

// revoke ends ways into a persistent room, and disconnects their guests, players and streams. Accounts keep the roles
// that they have got, phone callers stay, and a sign-up link only loses this room. It is for the room's hosts and server
// moderators.
func (s *Service) revoke(ctx context.Context, c caller.Caller, in revokeParams) (caller.Continuation, error) {
	if err := cmp.Or(s.require(in.Room), s.cfg.Catalog.MayChange(in.Room, c.QuotaKey)); err != nil {
		return nil, err
	}
	return func() (_ any, err error) {
		var revoked []grants.Grant
		if len(in.Grants) > 0 {
			revoked, err = s.cfg.Grants.Revoke(ctx, in.Room, in.Grants)
		}
		if err == nil && in.Invitations {
			err = s.cfg.Grants.RevokeInvitations(ctx, in.Room, nil)
			revoked = append(revoked, grants.Grant{Kind: "invitations"})
		}
		if err == nil && len(revoked) > 0 {
			s.cfg.Catalog.Log(in.Room, c.Identity, "revoke", kindsOf(revoked))
		}
		return revokeResult{s.cfg.Grants.Unsaved() > 0}, err
	}, nil
}

func kindsOf(all []grants.Grant) string {
	kinds := make([]string, len(all))
	for i, g := range all {
		kinds[i] = string(g.Kind)
	}
	slices.Sort(kinds)
	return strings.Join(slices.Compact(kinds), ", ")
}

type adoptParams struct {
	// Absent for sign-up links as such.
	Room string `json:"room,omitempty"`
	// Their IDs.
	Grants []string `json:"grants"`
}

// adopt gives grants the caller's rights in place of their issuer's. They then outlast the issuer's ban, and work again
// if they were suspended. The caller must manage the room, and be allowed to create them.
func (s *Service) adopt(ctx context.Context, c caller.Caller, in adoptParams) (caller.Continuation, error) {
	if err := cmp.Or(
		mayManage(c, grants.Grant{Room: in.Room}),
		s.cfg.Catalog.MayChange(in.Room, c.QuotaKey),
	); err != nil {
		return nil, err
	}
	return func() (any, error) {
		all, err := s.cfg.Grants.In(ctx, in.Room)
		if err != nil {
			return nil, err
		}
		var adopted []grants.Grant
		for _, id := range slices.Compact(slices.Sorted(slices.Values(in.Grants))) {
			i := slices.IndexFunc(all, func(g grants.Grant) bool { return g.ID == id })
			if i < 0 {
				return nil, wire.NotFound("grant %.64q not found: it may have expired or been revoked", id)
			}
			if err := s.mayAdopt(c, all[i]); err != nil {
				return nil, err
			}
			adopted = append(adopted, all[i])
		}
		if err := s.dropClosedRooms(ctx, adopted); err != nil {
			return nil, err
		}
		issuer := c.ActingFor(in.Room)
		if err := s.cfg.Grants.Adopt(ctx, adopted, func(grants.Grant) policy.Issuer { return issuer }); err != nil {
			return nil, err
		}
		if len(adopted) > 0 {
			s.cfg.Catalog.Log(in.Room, c.Identity, "adopt", kindsOf(adopted))
		}
		return struct{}{}, nil
	}, nil
}

// dropClosedRooms takes the rooms that have shut out a sign-up link's issuer out of that link. An adoption for the server
// or for another room would reopen them.
func (s *Service) dropClosedRooms(ctx context.Context, adopted []grants.Grant) error {
	if !slices.ContainsFunc(adopted, func(g grants.Grant) bool { return g.Kind == grants.SignUpLink }) {
		return nil
	}
	all, err := s.cfg.Grants.All(ctx)
	for _, g := range all {
		if err == nil && g.Kind == grants.SignUpLink && s.cfg.Catalog.ExcludesModerators(g.Room) &&
			!s.cfg.Grants.Works(g) &&
			slices.ContainsFunc(adopted, func(a grants.Grant) bool { return a.ID == g.ID && a.Room != g.Room }) {
			_, err = s.cfg.Grants.Revoke(ctx, g.Room, []string{g.ID})
		}
	}
	return err
}

func (s *Service) mayAdopt(c caller.Caller, g grants.Grant) error {
	if g.Kind == grants.SignUpLink { // it belongs to the server, and an owner's to owners
		by := s.cfg.Access.RankOf(s.cfg.Grants.IssuerOf(g).User, false)
		return c.May(policy.ManageAccounts, caller.Target{DecidedBy: by})
	}
	return c.May(g.Action(), caller.Target{Room: g.Room})
}
