package signin

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
)

// findLink returns a valid link whose creator could create it again.
func (s *Service) findLink(ctx context.Context, secret string) (accountdb.Link, error) {
	l, err := s.store.Link(ctx, secret, time.Now())
	if l.Issuer = s.cfg.Grants.IssuerOf(grantOf(l, "")); err != nil || l.Issuer.User == "" {
		return l, err
	}
	if err := s.cfg.Accounts.Refresh(ctx, l.Issuer.User); err != nil {
		return l, err
	}
	if l, err = s.checkIssuer(l); err != nil {
		return l, err
	}
	return l, s.checkCreatorUnlocked(ctx, l)
}

// IsSuspended reports whether a link admits nobody because of its issuer's rights. It does not block.
func (s *Service) IsSuspended(l accountdb.Link) bool {
	l.Issuer = s.cfg.Grants.IssuerOf(grantOf(l, ""))
	_, err := s.checkIssuer(l)
	return l.Issuer.User != "" && err != nil
}

// checkIssuer leaves out the rooms that have shut a link's issuer out as a moderator, or any host could end a public
// invite.
func (s *Service) checkIssuer(l accountdb.Link) (accountdb.Link, error) {
	err := s.cfg.Grants.Check(grantOf(l, ""), l.Kind.Action())
	l.Rooms = slices.DeleteFunc(slices.Clone(l.Rooms), func(name string) bool {
		return s.cfg.ExcludesModerators(name) && s.cfg.Grants.Check(grantOf(l, name), policy.AssignRoles) != nil
	})
	for _, name := range l.Rooms {
		err = cmp.Or(err, s.cfg.Grants.Check(grantOf(l, name), policy.AssignRoles))
		if s.cfg.IsReplaced(name, l.Issuer.User, l.CreatedAt) {
			return l, wire.NotFound("this link is not valid: it was made for an earlier room of the same name")
		}
	}
	if err != nil {
		return l, wire.NotFound("this link is not valid: its creator's rights or password have changed")
	}
	return l, nil
}

func grantOf(l accountdb.Link, room string) grants.Grant {
	return grants.Grant{
		Kind: grants.SignUpLink, ID: l.ID, Room: room, Issuer: l.Issuer, CreatedAt: l.CreatedAt.UnixMilli(),
		Expires: caller.Millis(l.Expires),
	}
}

// Grants implements [grants.Source] for sign-up links.
func (s *Service) Grants(ctx context.Context, rooms []string) (found []grants.Grant, _ error) {
	links, err := s.store.Links(ctx, time.Now())
	for _, l := range links {
		for _, name := range append(l.Rooms, "") {
			if l.Kind == accountdb.InviteLink && slices.Contains(rooms, name) &&
				(l.Issuer.User == "" || !s.cfg.IsReplaced(name, l.Issuer.User, l.CreatedAt)) {
				found = append(found, grantOf(l, name))
			}
		}
	}
	return found, err
}

// RevokeGrant implements [grants.Source]. The link still creates accounts, and adds them to its other rooms.
func (s *Service) RevokeGrant(ctx context.Context, g grants.Grant) error {
	return s.store.RemoveRoomFromLink(ctx, g.ID, g.Room)
}

type resetBody struct {
	// The secret of a password reset link.
	Link string `json:"link"`
	// The new password.
	Password string `json:"password"`
	// The IDs of the account's grants, from `POST /v1/account/link`, that keep working.
	KeepGrants []string `json:"keepGrants,omitempty"`
}

// reset sets a new password, signs out all of the account's devices, and suspends the grants that it has issued.
func (s *Service) reset(ctx context.Context, r *accounthttp.Request, in resetBody) (int, any, error) {
	link, secret := in.Link, in.Password
	if err := accounts.CheckPassword(secret); err != nil {
		return 0, nil, err
	}
	l, err := s.findLink(ctx, link)
	if err != nil {
		return 0, nil, err // fail before hashing
	}
	hash, err := s.hasher.Hash(ctx, r.QuotaKey, secret)
	if err != nil {
		return 0, nil, err
	}
	var a accountdb.Account
	device := r.NewDevice()
	if err := s.cfg.Grants.Keeping(ctx, l.User, in.KeepGrants, func() (err error) {
		if a, err = s.store.Reset(ctx, link, hash, time.Now()); err != nil {
			return err
		}
		s.cfg.Log.Info("password reset", "login", a.Login, "user", a.User)
		s.auditOwn(r, a, "account.password_reset", nil)
		s.cfg.Changed(ctx, a.User)
		s.cfg.Accounts.Publish(ctx, accounts.Event{User: a.User, SignedOut: true, Others: true, Device: device.ID})
		return nil
	}); err != nil {
		return 0, nil, err
	}
	if err := s.recoverManaged(ctx, a.User); err != nil {
		return 0, nil, err
	}
	response, err := s.Complete(ctx, r, a, device)
	return http.StatusOK, response, err
}

type linkBody struct {
	// The link's secret.
	Link string `json:"link"`
}

// invitedResult is an Invited of the protocol: a description of a link that does not redeem it.
type invitedResult struct {
	Kind  accountdb.LinkKind `json:"kind"`
	Rooms []string           `json:"rooms"`
	// Unix time in milliseconds. Absent if the link never expires.
	Expires int64 `json:"expires,omitempty"`
	// The server's name.
	Server string `json:"server"`
	// The login whose password the link resets.
	Login string `json:"login,omitempty"`
	// What the reset will suspend.
	Grants []grants.Object `json:"grants,omitempty"`
}

// describeLink describes an invitation or reset link without redeeming it.
func (s *Service) describeLink(ctx context.Context, _ *accounthttp.Request, in linkBody) (int, any, error) {
	l, err := s.findLink(ctx, in.Link)
	var issued []grants.Grant
	if err == nil && l.Kind == accountdb.ResetLink {
		issued, err = s.cfg.Grants.IssuedBy(ctx, l.User)
	}
	if err != nil {
		return 0, nil, err
	}
	return http.StatusOK, invitedResult{
		l.Kind,
		append([]string{}, l.Rooms...),
		caller.Millis(l.Expires),
		s.cfg.Accounts.Settings().Name,
		l.Login,
		s.cfg.Grants.Describe(issued),
	}, nil
}
