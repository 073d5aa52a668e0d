package personaldata

import (
	"context"

	"hubbub/api/caller"
	"hubbub/service/user/accounts"
)

// Erase deletes a user's data from all providers. It is idempotent.
func (s *Service) Erase(ctx context.Context, user string) error {
	for _, provider := range s.cfg.Providers {
		if err := provider.Erase(ctx, user); err != nil {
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
			if err := s.store.CheckDeletable(ctx, c.User.ID); err != nil {
				return nil, err // before anything is erased
			}
			if s.cfg.BeforeDeletion != nil {
				if err := s.cfg.BeforeDeletion(ctx, c.User.ID); err != nil {
					return nil, err
				}
			}
			// Keep other devices from writing data that the erasure would miss.
			if err := s.cfg.Accounts.SignOutOthers(ctx, c.User.ID, c.Device); err != nil {
				return nil, err
			}
			if err := s.Erase(ctx, c.User.ID); err != nil {
				return nil, err
			}
			if err := s.store.Delete(ctx, c.User.ID); err != nil {
				return nil, err
			}
			s.cfg.Log.Info("account deleted by its user", "user", c.User.ID)
			s.cfg.Deleted(c.User.ID)
			return caller.Last{Result: struct{}{}, Then: func() {
				s.cfg.Accounts.Publish(ctx, accounts.Event{User: c.User.ID, SignedOut: true, Others: true})
			}}, nil
		}),
	), nil
}
