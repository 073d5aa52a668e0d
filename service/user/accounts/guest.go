package accounts

import (
	"context"
	"errors"

	"hubbub/service/user/accounts/accountdb"
)

// HasAccount reports whether a user ID belongs to an account. It fails if the database is unavailable.
func (p *Service) HasAccount(ctx context.Context, user string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, dbTimeout)
	defer cancel()
	_, err := p.store.ByUser(ctx, user)
	if errors.Is(err, accountdb.ErrNotFound) {
		return false, nil
	}
	return err == nil, p.toProtocolError(err)
}

// publishSignIn notifies other nodes of a sign-in, which upgrades guest sessions with the same user ID. It does not
// block.
func (p *Service) publishSignIn(ctx context.Context, user, device string) {
	if !p.cfg.Nodes.IsStandalone() {
		p.cfg.Tasks.Go(func() { p.publish(ctx, accountEvent{User: user, Device: device}) })
	}
}
