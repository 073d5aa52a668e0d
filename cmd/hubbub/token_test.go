package main

import (
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
)

// claimsOf verifies a token as any JWT library would.
func claimsOf(t *testing.T, token, secret string) jwt.MapClaims {
	t.Helper()
	claims := jwt.MapClaims{}
	parsed, err := jwt.ParseWithClaims(strings.TrimSpace(token), claims,
		func(*jwt.Token) (any, error) { return []byte(secret), nil },
		jwt.WithValidMethods([]string{"HS256"}), jwt.WithExpirationRequired())
	require.NoError(t, err)
	assert.Equal(t, "key", parsed.Header["kid"])
	return claims
}

func TestToken(t *testing.T) {
	t.Parallel()
	before := time.Now().Truncate(time.Second)
	r := runHere(t, nil, "token", "--api-key=key:s:t"+cli.Secret, "--user=ana", "--name=Ana A.", "--room=lobby",
		"--role=host", "--ttl=10m",
		"--whisper=room", "--call", "--list", "--admin")
	claims := claimsOf(t, r.Printed(t), "s:t"+cli.Secret)
	expires, err := claims.GetExpirationTime()
	require.NoError(t, err)
	assert.WithinRange(t, expires.Add(-10*time.Minute), before, time.Now())
	grants := map[string]any{
		"room":    "lobby",
		"role":    "host",
		"whisper": "room",
		"call":    true,
		"list":    true,
		"admin":   true,
	}
	assert.Equal(t, []any{"ana", "Ana A.", grants}, []any{claims["sub"], claims["name"], claims["hubbub"]})
}

func TestTokenDefaults(t *testing.T) {
	r := runHere(t, []string{"HUBBUB_API_KEY=key:" + cli.Secret}, "token", "--user=ana")
	grants := map[string]any{"room": "*", "role": "speaker", "whisper": "any"}
	assert.Equal(t, grants, claimsOf(t, r.Printed(t), cli.Secret)["hubbub"])
}

func TestTokenIsRefused(t *testing.T) {
	t.Parallel()
	for flag, args := range map[string][]string{
		"--api-key": {"--user=ana"},
		"--user":    {"--api-key=key:" + cli.Secret},
		"--role":    {"--api-key=key:" + cli.Secret, "--user=ana", "--role=king"},
		"--whisper": {"--api-key=key:" + cli.Secret, "--user=ana", "--whisper=loudly"},
		"openssl":   {"--api-key=key:" + cli.Secret[1:], "--user=ana"},
		"--ttl":     {"--api-key=key:" + cli.Secret, "--user=ana", "--ttl=-1s"},
	} {
		runHere(t, nil, append([]string{"token"}, args...)...).WantRefusal(t, exitUsage, flag)
	}
}
