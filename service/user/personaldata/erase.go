package personaldata

import (
	"context"

	"hubbub/api/caller"
	"hubbub/service/user/accounts"
)

// eraseAccountData deletes an account's data from all providers. It is idempotent.
func (s *Service) eraseAccountData(ctx context.Context, user string) error {
	for _, provider := range s.providers() {
		if provider.Erase == nil {
			continue
		}
		if err := provider.Erase(ctx, user); err != nil {
			return err
		}
	}
	return nil
}

// Erase deletes the data of a user without an account from all providers. It is idempotent.
func (s *Service) Erase(ctx context.Context, user string) error {
	for _, provider := range s.providers() {
		erase := provider.EraseTokenUser
		if erase == nil {
			erase = provider.Erase
		}
		if erase == nil {
			continue
		}
		if err := erase(ctx, user); err != nil {
			return err
		}
	}
	return nil
}

type deleteParams struct {
	// The password, or an empty string if the account has none.
	Current string `json:"current"`
}

// deleteOwn deletes the caller's account with its messages, reactions, roles and images. Conversations keep their
// sequence numbers.
func (s *Service) deleteOwn(ctx context.Context, c caller.Caller, in deleteParams) (caller.Continuation, error) {
	return s.cfg.Accounts.RespondBeforeSignOut(
		c.Identity,
		s.cfg.Accounts.Continuation(ctx, func(ctx context.Context) (any, error) {
			if _, err := s.cfg.Reauthenticate(ctx, c, &in.Current); err != nil {
				return nil, err
			}
			signOut, err := s.deleteAccount(ctx, c.User.ID, c.Device)
			if err != nil {
				return nil, err
			}
			return caller.Last{Result: struct{}{}, Then: signOut}, nil
		}),
	), nil
}

// Delete deletes an account as its user would, and ends its sessions on all nodes. It checks no permission, and fails
// with [accountdb.ErrNotFound] or [accountdb.ErrLastOwner] before anything is erased.
func (s *Service) Delete(ctx context.Context, user string) error {
	signOut, err := s.deleteAccount(ctx, user, "")
	if err == nil {
		signOut()
	}
	return err
}

// deleteAccount is the only way to delete a person's account. device, if not empty, stays connected until signOut is
// called.
func (s *Service) deleteAccount(ctx context.Context, user, device string) (signOut func(), err error) {
	if err := s.store.CheckDeletable(ctx, user); err != nil {
		return nil, err // before anything is erased
	}
	if s.cfg.BeforeDeletion != nil {
		if err := s.cfg.BeforeDeletion(ctx, user); err != nil {
			return nil, err
		}
	}
	// Keep other devices from writing data that the erasure would miss.
	if err := s.cfg.Accounts.SignOutForErasure(ctx, user, device); err != nil {
		return nil, err
	}
	if err := s.eraseAccountData(ctx, user); err != nil {
		return nil, err
	}
	if err := s.store.Delete(ctx, user); err != nil {
		return nil, err
	}
	s.cfg.Log.Info("account deleted", "user", user, "by_user", device != "")
	s.cfg.Deleted(user)
	return func() { s.cfg.Accounts.Publish(ctx, accounts.Event{User: user, SignedOut: true, Others: true}) }, nil
}
