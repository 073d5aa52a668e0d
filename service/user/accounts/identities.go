package accounts

import (
	"context"
	"errors"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/oidc"
)

// identityObject is an Identity of the protocol: an OpenID Connect identity linked to an account.
type identityObject struct {
	ID string `json:"id"`
	// The provider's issuer URL.
	Issuer string `json:"issuer"`
	// The username at the provider.
	Label string `json:"label"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// Unix time in milliseconds.
	UsedAt int64 `json:"usedAt"`
}

func identitiesOnWire(identities []accountdb.Identity) []identityObject {
	all := make([]identityObject, len(identities))
	for i, linked := range identities {
		all[i] = identityObject{linked.ID, linked.Issuer, linked.Label, linked.CreatedAt.UnixMilli(), linked.UsedAt.UnixMilli()}
	}
	return all
}

// addIdentity links an OIDC identity to the signed-in account.
func (p *Service) addIdentity(ctx context.Context, r *request, user string, who oidc.User) error {
	current, err := p.caller(ctx, r)
	if err != nil {
		return err
	}
	if current.User.ID != user {
		return wire.Unauthorized("the signed-in account changed during sign-in")
	}
	a, linked, err := p.store.ByIdentity(ctx, subjectOf(who.Subject))
	if errors.Is(err, accountdb.ErrNotFound) {
		if who.ProfileUnknown {
			return errNoProfile
		}
		if err := p.checkMayLink(ctx, user); err != nil {
			return err
		}
		if err := p.store.AddIdentity(ctx, user, identityOf(who)); err != nil && !errors.Is(err, accountdb.ErrIdentityTaken) {
			return err
		}
		a, linked, err = p.store.ByIdentity(ctx, subjectOf(who.Subject))
	}
	switch {
	case err != nil:
		return err
	case a.User != user:
		return accountdb.ErrIdentityTaken
	}
	return p.saveSession(ctx, linked.ID, who)
}

type removeIdentityParams struct {
	// The identity ID.
	Identity string `json:"identity"`
}

type identitiesResult struct {
	Identities []identityObject `json:"identities"`
}

// removeIdentity unlinks an identity from the caller's account. It fails if that is the only sign-in method, or if
// single sign-on created the account and revalidation is enabled.
func (p *Service) removeIdentity(ctx context.Context, c caller.Caller, in removeIdentityParams) (caller.Continuation, error) {
	if err := requireHuman(c.Identity); err != nil {
		return nil, err
	}
	return p.continuation(ctx, func(ctx context.Context) (any, error) {
		if err := p.checkMayUnlink(ctx, c.User.ID); err != nil {
			return nil, err
		}
		if err := p.store.RemoveIdentity(ctx, c.User.ID, in.Identity); err != nil {
			return nil, err
		}
		left, err := p.store.Identities(ctx, c.User.ID)
		return identitiesResult{identitiesOnWire(left)}, err
	}), nil
}

// recentSignInWindow is how long a sign-in counts as reauthentication for an account without a password.
const recentSignInWindow = 10 * time.Minute

// requireRecentSignIn checks that the caller's device signed in within recentSignInWindow.
func (p *Service) requireRecentSignIn(ctx context.Context, c caller.Caller) error {
	devices, err := p.store.Devices(ctx, c.User.ID, time.Now())
	if err != nil {
		return err
	}
	for _, d := range devices {
		if d.ID == c.Device && time.Since(d.CreatedAt) < recentSignInWindow {
			return nil
		}
	}
	return wire.Forbidden("this account has no password: sign in again and retry within 10 minutes")
}
