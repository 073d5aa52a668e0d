package signaling

import (
	"context"

	"hubbub/api/identity"
)

// guestToken returns the token that keeps a guest's identity in later sessions, or "" for other users.
func (a *Auth) guestToken(who identity.Identity) (string, error) {
	if !who.Guest {
		return "", nil
	}
	return a.tokens.SignGuest(who, a.InvitationKey())
}

// restoreGuest gives a new guest the user ID from a guest token. The guest is unchanged if the token is invalid or its
// user now has an account.
func (a *Auth) restoreGuest(ctx context.Context, guest identity.Identity, token string) identity.Identity {
	if !guest.Guest || token == "" {
		return guest
	}
	same, is := a.tokens.RestoreGuest(guest, token, a.InvitationKey())
	if !is {
		return guest
	}
	if taken, err := a.isTaken(ctx, same); taken || err != nil {
		return guest
	}
	return same
}

// isTaken reports whether a guest's user ID belongs to an account. A guest who registers keeps the ID and must then
// sign in.
func (a *Auth) isTaken(ctx context.Context, guest identity.Identity) (bool, error) {
	if !guest.Guest || a.accounts == nil {
		return false, nil
	}
	return a.accounts.HasAccount(ctx, guest.User.ID)
}

// InvitationKey signs invitations and guest tokens if there are no API keys. It is nil without a database, and until it
// is loaded.
func (a *Auth) InvitationKey() []byte {
	if a.accounts == nil {
		return nil
	}
	return a.accounts.InvitationKey()
}
