package signaling

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/wire"
)

type acceptInvitationParams struct {
	// An invitation, or its code.
	Token string `json:"token"`
}

type acceptInvitationResult struct {
	// The room that the invitation is for.
	Room string `json:"room"`
}

// acceptInvitation gives a signed-in user the role in a persistent room that connecting with the invitation would. The
// session is unchanged.
func (a *Auth) acceptInvitation(
	ctx context.Context, c caller.Caller, in acceptInvitationParams,
) (caller.Continuation, error) {
	if c.Device == "" {
		return nil, wire.Forbidden("only an account can accept an invitation: connect with it instead")
	}
	return func() (any, error) {
		t, err := a.Invitation(ctx, in.Token, c.QuotaKey.Network)
		if err != nil {
			return nil, err
		}
		if err := a.redeem(ctx, c.Identity, t); err != nil {
			return nil, err
		}
		return acceptInvitationResult{Room: t.Grants.Room}, nil
	}, nil
}
