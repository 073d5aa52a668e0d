package signaling

import (
	"context"
	"net/netip"
)

// InviteCodes translates the short form of invitations.
type InviteCodes interface {
	// Expand returns the signed invitation for a code, or a protocol error, and any other token as it is. network is
	// charged for the lookup.
	Expand(ctx context.Context, token string, network netip.Prefix, serverKey []byte) (string, error)
}

// expand must precede the verification of every token that may be an invitation.
func (a *Auth) expand(ctx context.Context, token string, network netip.Prefix) (string, error) {
	return a.codes.Expand(ctx, token, network, a.InvitationKey())
}
