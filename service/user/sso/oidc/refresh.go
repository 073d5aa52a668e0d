package oidc

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Refresh is a refresh token, used to revalidate a sign-in.
type Refresh struct {
	Token    string        // empty: the provider issued none
	Lifetime time.Duration // after which Token expires unless it is used; 0: unknown or unlimited
	IssuedAt time.Time
}

func refreshOf(token *oauth2.Token) Refresh {
	r := Refresh{Token: token.RefreshToken, IssuedAt: time.Now()}
	// Neither is standard. Keycloak's is the session's idle timeout, and 0 for offline tokens.
	for _, name := range []string{"refresh_expires_in", "refresh_token_expires_in"} {
		if seconds, err := strconv.ParseFloat(fmt.Sprint(token.Extra(name)), 64); err == nil && seconds > 0 &&
			seconds < 1e9 {
			r.Lifetime = time.Duration(seconds * float64(time.Second))
		}
	}
	return r
}

// requestRefreshToken returns the authorization parameters that a provider needs before it issues a
// refresh token, and adjusts the scopes of oauth. It never adds offline_access, because providers
// fail the sign-in of a client that may not have it.
func requestRefreshToken(issuer string, oauth *oauth2.Config) []oauth2.AuthCodeOption {
	consent := oauth2.SetAuthURLParam("prompt", "consent")
	u, err := url.Parse(issuer)
	switch {
	case err != nil:
		return nil
	case u.Host == "accounts.google.com":
		// Google has a parameter in place of the scope, and issues a refresh token only after a consent
		// screen (https://developers.google.com/identity/protocols/oauth2/web-server#offline).
		oauth.Scopes = slices.DeleteFunc(slices.Clone(oauth.Scopes),
			func(s string) bool { return s == oidc.ScopeOfflineAccess })
		return []oauth2.AuthCodeOption{oauth2.AccessTypeOffline, consent}
	case strings.HasPrefix(u.Host, "login.microsoftonline."):
		return nil // Entra needs no prompt, and with one it stops users who may not consent themselves
	case slices.Contains(oauth.Scopes, oidc.ScopeOfflineAccess):
		return []oauth2.AuthCodeOption{consent} // OpenID Connect Core 1.0, section 11
	}
	return nil
}

// Renewal is a successful response to a refresh token.
type Renewal struct {
	// Refresh replaces the token that was used, which the provider may have invalidated.
	Refresh Refresh

	from  *discovery
	token *oauth2.Token
}

// Renew uses a refresh token (RFC 6749, section 6). The error is ErrRevoked only if the provider has
// clearly rejected this token; any other error says nothing about the user. Errors contain no token.
//
// A token must not be used twice or concurrently: providers that rotate tokens take that for theft.
func (p *Provider) Renew(ctx context.Context, refreshToken string) (Renewal, error) {
	k, err := p.metadata(ctx)
	if err != nil {
		return Renewal{}, err
	}
	// Once the request is sent, only its response has a valid token.
	ctx = oidc.ClientContext(context.WithoutCancel(ctx), p.client)
	token, err := k.oauth.TokenSource(ctx, &oauth2.Token{RefreshToken: refreshToken}).Token()
	if err == nil {
		return Renewal{Refresh: refreshOf(token), from: k, token: token}, nil
	}
	refused, responded := errors.AsType[*oauth2.RetrieveError](err)
	if !responded {
		return Renewal{}, tokenError(withoutToken(err, refreshToken))
	}
	hide := strings.NewReplacer(refreshToken, redacted, url.QueryEscape(refreshToken), redacted)
	refused.ErrorDescription, refused.Body = hide.Replace(refused.ErrorDescription),
		[]byte(hide.Replace(string(refused.Body)))
	if isRevoked(refused) {
		return Renewal{}, fmt.Errorf("%w: %s", ErrRevoked, shorten(refused))
	}
	return Renewal{}, tokenError(refused)
}

// isRevoked recognizes invalid_grant (RFC 6749, section 5.2), and the two messages that Dex sends
// with invalid_request in its place.
func isRevoked(e *oauth2.RetrieveError) bool {
	dex := strings.HasPrefix(e.ErrorDescription, "Refresh token is invalid") ||
		strings.HasPrefix(e.ErrorDescription, "Refresh token expired")
	return !isTemporary(e.Response.StatusCode) &&
		(e.ErrorCode == "invalid_grant" || e.ErrorCode == "invalid_request" && dex)
}

const redacted = "[redacted]"

// withoutToken removes a token from an error, since some providers quote it in their responses.
func withoutToken(err error, token string) error {
	return errors.New(strings.ReplaceAll(err.Error(), token, redacted))
}

// RolesOf returns the current values of a subject's role claim. ok is false if roles do not come from
// the provider, or the renewal does not reveal them.
func (p *Provider) RolesOf(ctx context.Context, r Renewal, subject string) (values []string, ok bool, err error) {
	if !p.Roles.used() {
		return nil, false, nil
	}
	ctx = oidc.ClientContext(ctx, p.client)
	claims := make(map[string]any)
	raw, _ := r.token.Extra("id_token").(string) // optional: OpenID Connect Core 1.0, section 12.2
	if raw != "" {
		id, err := r.from.verify(ctx, raw)
		if err != nil {
			return nil, false, err
		}
		if id.Subject != subject {
			return nil, false, errors.New("the refreshed ID token is for a different subject")
		}
		if err := errors.Join(checkExpiry(id.Expiry, id.IssuedAt), id.Claims(&claims)); err != nil {
			return nil, false, err
		}
	}
	if p.lacksRoles(claims) {
		if err := p.addUserInfo(ctx, r.from, r.token, subject, claims); err != nil {
			return nil, false, err
		}
	}
	if raw == "" && p.lacksRoles(claims) {
		return nil, false, nil // the provider may have the claim in ID tokens only
	}
	who := p.parseUser(Subject{Subject: subject}, claims)
	return who.RoleValues, !who.RolesUnknown, nil
}
