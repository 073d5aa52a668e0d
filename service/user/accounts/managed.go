package accounts

import (
	"context"
	"errors"
	"time"

	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

// This file keeps a managed account, which a provider sign-in created, from outliving its user at the
// provider through another credential.

// managingIssuer returns the provider on which managed accounts depend; "" if revalidation is off.
func (p *Service) managingIssuer() string {
	if p.provider == nil || p.provider.Revalidate <= 0 {
		return ""
	}
	return p.provider.Issuer
}

// stateProvider is data.state of a request that is refused because the account is managed.
const stateProvider = "provider"

// addDevice stores a device that signs in, unless its account needs a provider sign-in first.
func (p *Service) addDevice(ctx context.Context, user string, d accountdb.Device) error {
	if d.OIDC.Issuer == "" {
		d.ManagedBy = p.managingIssuer()
	}
	err := p.store.AddDevice(ctx, user, d)
	if errors.Is(err, accountdb.ErrNoSession) {
		refusal := wire.Forbidden("this account requires single sign-on: sign in with %s first", p.provider.Name)
		refusal.Data.State = stateProvider
		return refusal
	}
	return err
}

// recoverManaged makes a managed account usable for the maximum sign-in age after a reset link.
func (p *Service) recoverManaged(ctx context.Context, user string) error {
	if p.managingIssuer() == "" {
		return nil
	}
	now := time.Now()
	return p.store.Recover(ctx, p.managingIssuer(), user, now, now.Add(p.revalidator.schedule.WithoutToken))
}

func (p *Service) management(ctx context.Context, user string) (accountdb.Management, error) {
	if p.managingIssuer() == "" {
		return accountdb.Management{}, nil
	}
	return p.store.Management(ctx, p.managingIssuer(), user)
}

// checkMayLink refuses a second identity for a managed account, which could be a private one at the
// same provider. A reset link allows it, for a user whom the provider has re-created.
func (p *Service) checkMayLink(ctx context.Context, user string) error {
	m, err := p.management(ctx, user)
	if err == nil && m.Managed && !m.Recovering {
		return errors.New("an account created by single sign-on needs a reset link before it can link another identity")
	}
	return err
}

// checkMayUnlink refuses to remove the identity of a managed account.
func (p *Service) checkMayUnlink(ctx context.Context, user string) error {
	m, err := p.management(ctx, user)
	if err == nil && m.Managed {
		refusal := wire.Conflict("this account was created by single sign-on and cannot be disconnected from %s", p.provider.Name)
		refusal.Data.State = stateProvider
		return refusal
	}
	return err
}
