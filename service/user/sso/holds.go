package sso

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/netip"
	"time"

	"hubbub/api/records"
	"hubbub/service/user/accounts/accountdb"
)

const (
	// kindHold makes a provider's user wait for approval when they sign up again. Its subject is a hash of their identity.
	kindHold records.Kind = "identity_hold"
	// holdOwner has a space, so that it never equals a user ID.
	holdOwner = "held identity"
	holdFor   = 90 * 24 * time.Hour
)

func holdSubject(of accountdb.OIDCSubject) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", of)))
}

// HoldIdentities keeps a user who is being moderated from starting afresh with the same provider identity. Call it
// before the account loses one.
func (s *Service) HoldIdentities(ctx context.Context, user string) error {
	identities, err := s.store.Identities(ctx, user)
	if err != nil || len(identities) == 0 {
		return err
	}
	if moderated, err := s.cfg.IsModerated(ctx, user); !moderated {
		return err
	}
	holds := make([]records.Record, len(identities))
	for i, one := range identities {
		holds[i] = records.Record{
			Kind: kindHold, Owner: holdOwner, Subject: holdSubject(one.OIDCSubject), Value: "held",
			Expires: time.Now().Add(holdFor).UnixMilli(),
		}
	}
	return s.cfg.Records.Write(ctx, netip.Prefix{}, holds...)
}

func (s *Service) isHeld(who accountdb.OIDCSubject) bool {
	_, held := s.cfg.Records.Get(kindHold, holdOwner, holdSubject(who))
	return held
}
