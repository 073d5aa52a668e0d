package sso

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/accounts/accountwire"
	"hubbub/service/user/sso/oidc"
)

// addIdentity links an OIDC identity to the signed-in account.
func (s *Service) addIdentity(ctx context.Context, r *accounthttp.Request, user string, who oidc.User) error {
	current, err := r.Caller(ctx)
	if err != nil {
		return err
	}
	if current.User.ID != user {
		return wire.Unauthorized("the signed-in account changed during sign-in")
	}
	a, linked, err := s.store.ByIdentity(ctx, subjectOf(who.Subject))
	if errors.Is(err, accountdb.ErrNotFound) {
		if who.ProfileUnknown {
			return errNoProfile
		}
		if err := s.checkMayLink(ctx, user); err != nil {
			return err
		}
		if err := s.store.AddIdentity(ctx, user, identityOf(who)); err != nil &&
			!errors.Is(err, accountdb.ErrIdentityTaken) {
			return err
		}
		a, linked, err = s.store.ByIdentity(ctx, subjectOf(who.Subject))
	}
	switch {
	case err != nil:
		return err
	case a.User != user:
		return accountdb.ErrIdentityTaken
	}
	return s.saveSession(ctx, linked.ID, who)
}

type removeIdentityParams struct {
	// The identity ID.
	Identity string `json:"identity"`
}

type identitiesResult struct {
	Identities []accountwire.Identity `json:"identities"`
}

// removeIdentity unlinks an identity from the caller's account. It fails if that is the only sign-in method, or if
// single sign-on created the account and revalidation is enabled.
func (s *Service) removeIdentity(
	ctx context.Context, c caller.Caller, in removeIdentityParams,
) (caller.Continuation, error) {
	return s.cfg.Accounts.Continuation(ctx, func(ctx context.Context) (any, error) {
		if err := s.checkMayUnlink(ctx, c.User.ID); err != nil {
			return nil, err
		}
		if err := s.HoldIdentities(ctx, c.User.ID); err != nil {
			return nil, err
		}
		if err := s.store.RemoveIdentity(ctx, c.User.ID, in.Identity); err != nil {
			return nil, err
		}
		left, err := s.store.Identities(ctx, c.User.ID)
		return identitiesResult{accountwire.IdentitiesOf(left)}, err
	}), nil
}
