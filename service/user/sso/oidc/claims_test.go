package oidc_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/service/user/sso/oidc"
	"hubbub/test/helpers/openid"
)

func settingsFor(at *openid.Provider) oidc.Settings {
	return oidc.Settings{Issuer: at.URL, ClientID: openid.ClientID, ClientSecret: openid.ClientSecret, Transport: at}
}

func TestSymmetricSignatureErrorSuggestsRS256(t *testing.T) {
	t.Parallel()
	at := openid.InMemory(t, "https://auth.example")
	discover := func() string {
		var log bytes.Buffer
		_, err := oidc.New(settingsFor(at), slog.New(slog.NewTextHandler(&log, nil))).AuthURL(t.Context(), redirect,
			"state", oidc.NewChallenge())
		require.NoError(t, err)
		return log.String()
	}
	at.Behave(openid.Behavior{Algorithms: []string{"HS256"}}) // Authentik without a signing key
	require.Contains(t, discover(), "choose RS256")
	require.NotContains(t, discover(), "OIDC provider available")

	at.Behave(
		openid.Behavior{Algorithms: []string{"none", "HS512", "ES256"}, HeaderAlgorithm: "HS512"},
	) // LemonLDAP::NG
	require.Contains(t, discover(), "OIDC provider available")
	_, err := signIn(t, at, func(s *oidc.Settings) { s.Transport = at }, openid.Claims{"sub": "7"})
	require.ErrorContains(t, err, `signed with "HS512"`)
	require.ErrorContains(t, err, "choose RS256")
}

func TestRefreshTokenParamsPerProvider(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		issuer string
		scopes []string
		want   [3]string // scope, access_type, prompt
	}{
		"by default":     {"https://auth.example", []string{"profile"}, [3]string{"openid profile", "", ""}},
		"offline access": {"https://auth.example", []string{"offline_access"}, [3]string{"openid offline_access", "", "consent"}},
		"Google":         {"https://accounts.google.com", []string{"profile", "offline_access"}, [3]string{"openid profile", "offline", "consent"}},
		"Entra":          {"https://login.microsoftonline.com", []string{"offline_access"}, [3]string{"openid offline_access", "", ""}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := settingsFor(openid.InMemory(t, c.issuer))
			s.Scopes, s.Revalidate = c.scopes, 1
			address, err := oidc.New(s, slog.New(slog.DiscardHandler)).AuthURL(t.Context(), redirect, "state",
				oidc.NewChallenge())
			require.NoError(t, err)
			u, err := url.Parse(address)
			require.NoError(t, err)
			require.Equal(t, c.want,
				[3]string{u.Query().Get("scope"), u.Query().Get("access_type"), u.Query().Get("prompt")})
		})
	}
}

func TestOnlyDefiniteRejectionRevokes(t *testing.T) {
	t.Parallel()
	const token = "the/refresh+token"
	for failure, revoked := range map[openid.Failure]bool{
		{Status: http.StatusBadRequest, Code: "invalid_grant", Description: "Invalid refresh token: TOKEN"}:                true,
		{Status: http.StatusForbidden, Code: "invalid_grant"}:                                                              true,
		{Status: http.StatusBadRequest, Code: "invalid_request", Description: "Refresh token expired."}:                    true,
		{Status: http.StatusBadRequest, Code: "invalid_request", Description: "Missing parameter"}:                         false,
		{Status: http.StatusBadRequest, Code: "unauthorized_client", Description: "Refresh token grant is not allowed"}:    false,
		{Status: http.StatusUnauthorized, Code: "invalid_client"}:                                                          false,
		{Status: http.StatusTooManyRequests, Code: "invalid_grant"}:                                                        false,
		{Status: http.StatusInternalServerError, Code: "invalid_grant", Description: "database error while reading TOKEN"}: false,
		{Status: http.StatusNotFound, Description: "TOKEN"}:                                                                false,
		{Status: http.StatusOK}: false,
	} {
		at := openid.InMemory(t, "https://auth.example")
		at.Behave(openid.Behavior{RefreshFailure: &failure})
		_, err := oidc.New(settingsFor(at), slog.New(slog.DiscardHandler)).Renew(t.Context(), token)
		require.Error(t, err)
		require.NotContains(t, err.Error(), token)
		if revoked {
			require.ErrorIs(t, err, oidc.ErrRevoked, "%v", failure)
		} else {
			require.NotErrorIs(t, err, oidc.ErrRevoked, "%v", failure)
		}
	}
}
