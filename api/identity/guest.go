package identity

import (
	"crypto/hmac"
	"crypto/sha256"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// guestTokenTTL is how long after the last connect a guest can return as the same user.
const guestTokenTTL = 24 * time.Hour

// guestAudience prevents other tokens signed with the same key from passing as guest tokens.
const guestAudience = "hubbub guest"

// guestClaims are the claims of a guest token: the user ID and the time of the first visit.
type guestClaims struct {
	jwt.RegisteredClaims

	Since int64 `json:"since"` // Unix milliseconds
}

// SignGuest issues a guest token, which proves the guest's identity in a later session. serverKey is the server's
// invitation key and may be nil.
func (ts *Tokens) SignGuest(guest Identity, serverKey []byte) (string, error) {
	claims := guestClaims{
		RegisteredClaims: jwt.RegisteredClaims{
			Subject:   guest.User.ID,
			Audience:  jwt.ClaimStrings{guestAudience},
			ExpiresAt: jwt.NewNumericDate(time.Now().Add(guestTokenTTL)),
		},
		Since: guest.Since.UnixMilli(),
	}
	return jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(ts.guestKeys(serverKey)[0])
}

// RestoreGuest gives a new guest the user ID from a guest token. If the token is invalid, it returns guest unchanged
// and false.
func (ts *Tokens) RestoreGuest(guest Identity, token string, serverKey []byte) (Identity, bool) {
	for _, key := range ts.guestKeys(serverKey) {
		var claims guestClaims
		_, err := jwt.ParseWithClaims(token, &claims, func(*jwt.Token) (any, error) { return key, nil },
			jwt.WithValidMethods([]string{jwt.SigningMethodHS256.Alg()}), jwt.WithAudience(guestAudience),
			jwt.WithExpirationRequired())
		if err == nil && claims.Subject != "" {
			guest.User.ID, guest.Since = claims.Subject, time.UnixMilli(claims.Since)
			return guest, true
		}
	}
	return guest, false
}

// guestKeys returns the keys for guest tokens; the first one signs. They are derived from the invitation keys or,
// without any, from the resume keys. Derivation ensures that a guest token is never a valid access token, which could
// name any user rather than only server-generated IDs.
func (ts *Tokens) guestKeys(serverKey []byte) [][]byte {
	secrets := [][]byte(ts.resume)
	accepted := ts.accessPolicy.Load()
	switch {
	case len(accepted.keys) > 0:
		secrets = [][]byte{[]byte(accepted.signing.Secret)}
		for _, ofID := range accepted.keys {
			secrets = append(secrets, ofID...)
		}
	case len(serverKey) > 0:
		secrets = [][]byte{serverKey}
	}
	keys := make([][]byte, len(secrets))
	for i, secret := range secrets {
		mac := hmac.New(sha256.New, secret)
		mac.Write([]byte(guestAudience))
		keys[i] = mac.Sum(nil)
	}
	return keys
}
