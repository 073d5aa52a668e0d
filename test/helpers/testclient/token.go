package testclient

import (
	"maps"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// Key signs access tokens.
type Key struct{ ID, Secret string }

// TestKey is the key that [Token] signs with.
var TestKey = Key{"tests", "a secret of at least thirty-two bytes for tests"}

// Flag is the value of --api-key.
func (k Key) Flag() string { return k.ID + ":" + k.Secret }

// Grants is the claim "hubbub" of an access token.
type Grants map[string]any

// Speaker returns the default grants, overridden by more.
func Speaker(more Grants) Grants {
	g := Grants{"room": "*", "role": "speaker", "whisper": "any", "call": true, "list": false, "admin": false}
	maps.Copy(g, more)
	return g
}

// Token returns an access token valid for an hour, with the grants of [Speaker].
func Token(t testing.TB, user string, more Grants) string {
	t.Helper()
	return TokenUntil(t, user, time.Now().Add(time.Hour), more)
}

// TokenUntil is like Token with a custom expiry.
func TokenUntil(t testing.TB, user string, end time.Time, more Grants) string {
	t.Helper()
	return Sign(t, TestKey,
		jwt.MapClaims{"sub": user, "name": "Name of " + user, "exp": end.Unix(), "hubbub": Speaker(more)})
}

// Sign makes an access token of any claims.
func Sign(t testing.TB, k Key, claims jwt.MapClaims) string {
	t.Helper()
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, claims)
	token.Header["kid"] = k.ID
	signed, err := token.SignedString([]byte(k.Secret))
	if err != nil {
		t.Fatal(err)
	}
	return signed
}
