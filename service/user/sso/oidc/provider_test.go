package oidc_test

import (
	"log/slog"
	"maps"
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/user/sso/oidc"
	"hubbub/test/helpers/openid"
)

const redirect = "http://127.0.0.1:1/back"

// signIn runs the authorization code flow with the given claims and returns the resulting user.
func signIn(t *testing.T, at *openid.Provider, change func(*oidc.Settings), claims openid.Claims) (oidc.User, error) {
	t.Helper()
	s := oidc.Settings{
		Issuer:       at.URL,
		ClientID:     openid.ClientID,
		ClientSecret: openid.ClientSecret,
		Scopes:       []string{"openid", "profile"},
	}
	if change != nil {
		change(&s)
	}
	p, q := oidc.New(s, slog.New(slog.DiscardHandler)), oidc.NewChallenge()
	address, err := p.AuthURL(t.Context(), redirect, "state", q)
	if err != nil {
		return oidc.User{}, err
	}
	back, err := url.Parse(at.SignIn(address, claims))
	require.NoError(t, err)
	require.Equal(t, "state", back.Query().Get("state"))
	return p.Exchange(t.Context(), redirect, back.Query().Get("code"), q)
}

func TestExchangeMapsClaims(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	for name, c := range map[string]struct {
		claims openid.Claims
		want   oidc.User
	}{
		"only the subject": {nil, oidc.User{}},
		"Keycloak": {
			openid.Claims{"preferred_username": "mira", "name": "Mira Halloran", "sid": "s", "realm_access": openid.Claims{"roles": []string{"staff", "host"}}},
			oidc.User{Subject: oidc.Subject{Session: "s"}, Login: "mira", Name: "Mira Halloran", RoleValues: []string{"staff", "host"}},
		},
		"a claim with dots in its name": {openid.Claims{"realm_access.roles": "staff"}, oidc.User{RoleValues: []string{"staff"}}},
		"Zitadel":                       {openid.Claims{"realm_access": openid.Claims{"roles": openid.Claims{"b": 1, "a": 2}}}, oidc.User{RoleValues: []string{"a", "b"}}},
		"Google":                        {openid.Claims{"name": " Mira ", "picture": "https://p/1"}, oidc.User{Name: "Mira", Picture: "https://p/1"}},
		"clock skew":                    {openid.Claims{"iat": time.Now().Add(-3 * time.Minute).Unix(), "exp": time.Now().Add(-2 * time.Minute).Unix()}, oidc.User{}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			claims := openid.Claims{"sub": "7"}
			maps.Copy(claims, c.claims)
			got, err := signIn(t, at, func(s *oidc.Settings) {
				s.Issuer += "/" // a trailing slash is tolerated
				s.Roles = oidc.Roles{Claim: "realm_access.roles", Owners: []string{"boss"}}
			}, claims)
			require.NoError(t, err)
			c.want.Issuer, c.want.Subject.Subject = at.URL, "7"
			require.Equal(t, c.want, got)
		})
	}
}

func TestErrorsNameTheCause(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	for name, c := range map[string]struct {
		change func(*oidc.Settings)
		claims openid.Claims
		says   string
	}{
		"another secret":       {func(s *oidc.Settings) { s.ClientSecret = "x" }, nil, "--oidc-client-secret"},
		"unreachable provider": {func(s *oidc.Settings) { s.Issuer += "/realms/main" }, nil, "404"},
		"a clock":              {nil, openid.Claims{"iat": time.Now().Add(-2 * time.Hour).Unix(), "exp": time.Now().Add(-time.Hour).Unix()}, "clock is 2h0m0s ahead"},
		"another sign-in":      {nil, openid.Claims{"nonce": "x"}, "nonce mismatch"},
		"another client":       {nil, openid.Claims{"aud": "x"}, "audience"},
		"another provider":     {nil, openid.Claims{"iss": "https://x"}, "https://x"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := signIn(t, at, c.change, c.claims)
			require.ErrorContains(t, err, c.says)
		})
	}
}
