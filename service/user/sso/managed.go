package sso

import (
	"context"
	"errors"
	"time"

	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/signin"
	"hubbub/service/user/sso/oidc"
)

// ManagedBy returns the provider on which the accounts that it creates depend. It is zero if revalidation is off.
func ManagedBy(settings oidc.Settings) signin.Managed {
	if settings.Issuer == "" || settings.Revalidate <= 0 {
		return signin.Managed{}
	}
	return signin.Managed{Issuer: settings.Issuer, Name: settings.Name, Recovery: maxAge(settings)}
}

// maxAge returns how long a sign-in lasts without revalidation.
func maxAge(settings oidc.Settings) time.Duration {
	if settings.MaxAge <= 0 {
		return forever
	}
	return settings.MaxAge
}

func (s *Service) management(ctx context.Context, user string) (accountdb.Management, error) {
	if s.revalidator == nil {
		return accountdb.Management{}, nil
	}
	return s.store.Management(ctx, s.provider.Issuer, user)
}

// checkMayLink refuses a second identity for a managed account, which could be a private one at the
// same provider. A reset link allows it, for a user whom the provider has re-created.
func (s *Service) checkMayLink(ctx context.Context, user string) error {
	m, err := s.management(ctx, user)
	if err == nil && m.Managed && !m.Recovering {
		return errors.New("an account created by single sign-on needs a reset link before it can link another identity")
	}
	return err
}

// checkMayUnlink refuses to remove the identity of a managed account.
func (s *Service) checkMayUnlink(ctx context.Context, user string) error {
	m, err := s.management(ctx, user)
	if err == nil && m.Managed {
		refusal := wire.Conflict("this account was created by single sign-on and cannot be disconnected from %s",
			s.provider.Name)
		refusal.Data.State = signin.StateProvider
		return refusal
	}
	return err
}
