package oidc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Subject identifies a user at a provider.
type Subject struct {
	Issuer, Subject string
	Session         string // sid claim; empty if the provider sent none
}

// User holds a user's claims. Every field but Subject may be empty.
type User struct {
	Subject

	Login      string   // username at the provider, which may be reassigned
	Name       string   // display name
	Picture    string   // URL
	RoleValues []string // values of the role claim

	// RolesUnknown means that the provider withheld the role claim, so empty RoleValues prove nothing.
	RolesUnknown bool
	// ProfileUnknown means that UserInfo failed and the ID token lacks Login or Name.
	ProfileUnknown bool
	// Refresh is set at sign-in if [Settings.Revalidate] is.
	Refresh Refresh
}

const (
	// exchangeCacheTTL is how long the result of a code exchange is reused. A double click or reload repeats the
	// callback, but a code is single-use.
	exchangeCacheTTL = time.Minute
	// exchangeCacheSize limits the cached results.
	exchangeCacheSize = 1000
)

// exchangeResult is a cached code exchange.
type exchangeResult struct {
	user User
	at   time.Time
}

// Exchange redeems an authorization code and returns the user. redirect must match the authorization request.
func (p *Provider) Exchange(ctx context.Context, redirect, code string, q Challenge) (User, error) {
	key := code + " " + q.Verifier
	// A browser that repeats the callback aborts the first request, whose result is still needed.
	ctx = context.WithoutCancel(ctx)
	user, err, _ := p.exchanges.Do(key, func() (any, error) {
		if cached, known := p.results.Get(key); known && time.Since(cached.at) < exchangeCacheTTL {
			return cached.user, nil
		}
		user, err := p.exchange(ctx, redirect, code, q)
		if err == nil {
			p.results.Add(key, exchangeResult{user, time.Now()})
		}
		return user, err
	})
	return user.(User), err
}

// exchange redeems a code at the token endpoint and verifies the ID token.
func (p *Provider) exchange(ctx context.Context, redirect, code string, q Challenge) (User, error) {
	k, err := p.metadata(ctx)
	if err != nil {
		return User{}, err
	}
	ctx = oidc.ClientContext(ctx, p.client)
	token, err := k.withRedirect(redirect).Exchange(ctx, code, oauth2.VerifierOption(q.Verifier))
	if err != nil {
		return User{}, tokenError(err)
	}
	raw, _ := token.Extra("id_token").(string)
	if raw == "" {
		return User{}, errors.New("token response has no ID token: register this client as an OpenID Connect client")
	}
	id, err := k.verify(ctx, raw)
	switch {
	case err != nil:
		return User{}, err
	case id.Nonce != q.Nonce:
		return User{}, errors.New("ID token rejected: nonce mismatch")
	}
	if err := checkExpiry(id.Expiry, id.IssuedAt); err != nil {
		return User{}, err
	}
	claims := make(map[string]any)
	if err := id.Claims(&claims); err != nil {
		return User{}, err
	}
	infoErr := p.addUserInfo(ctx, k, token, id.Subject, claims)
	if infoErr != nil && (!errors.Is(infoErr, ErrUnavailable) || p.lacksRoles(claims)) {
		return User{}, infoErr
	}
	user := p.parseUser(Subject{Issuer: k.issuer, Subject: id.Subject}, claims)
	if infoErr != nil {
		p.log.Warn("using the claims of the ID token only", "err", infoErr)
		user.ProfileUnknown = stringClaim(claims, "name") == "" || stringClaim(claims, "preferred_username") == ""
	}
	if user.RolesUnknown && len(p.Roles.Members) > 0 {
		return User{}, fmt.Errorf("cannot check --oidc-member: the provider withheld the claim %q. %s", p.Roles.Claim,
			overageRemedy)
	}
	if p.Revalidate > 0 {
		user.Refresh = refreshOf(token)
	}
	return user, nil
}

// tokenError classifies a token endpoint error (RFC 6749, section 5.2).
func tokenError(err error) error {
	retrieveErr, ok := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case !ok || isTemporary(retrieveErr.Response.StatusCode):
		return fmt.Errorf("%w: %s", ErrUnavailable, shorten(err))
	case retrieveErr.ErrorCode == "invalid_grant":
		return fmt.Errorf("%w: %s", ErrInvalidCode, retrieveErr.ErrorDescription)
	case retrieveErr.ErrorCode == "invalid_client" || retrieveErr.ErrorCode == "unauthorized_client" || retrieveErr.Response.StatusCode == http.StatusUnauthorized:
		return fmt.Errorf("provider rejected --oidc-client-id or --oidc-client-secret: %s", shorten(err))
	}
	return fmt.Errorf("token request failed: %s", shorten(err))
}

// isTemporary reports whether an HTTP status says nothing about the request itself.
func isTemporary(status int) bool {
	return status >= http.StatusInternalServerError || status == http.StatusTooManyRequests ||
		status == http.StatusRequestTimeout
}

// checkExpiry checks a newly issued token's expiry, allowing for clock skew (OpenID Connect Core 1.0, section 3.1.3.7).
func checkExpiry(expires, issued time.Time) error {
	now := time.Now()
	if now.Before(expires.Add(leeway)) {
		return nil
	}
	return fmt.Errorf("token expired: this server's clock is %s ahead of the provider's",
		now.Sub(issued).Round(time.Minute))
}

// VerifyLogout verifies a logout token and returns the session it ends, or only the subject if it ends all (OpenID
// Connect Back-Channel Logout 1.0, section 2.6).
func (p *Provider) VerifyLogout(ctx context.Context, token string) (Subject, error) {
	k, err := p.metadata(ctx)
	if err != nil {
		return Subject{}, err
	}
	// go-oidc's VerifyLogout rejects tokens without exp, which Glewlwyd 2.7 issues: drafts of the specification did not
	// require it.
	t, err := k.verifier.Verify(ctx, token)
	if err != nil {
		return Subject{}, err
	}
	var claims struct {
		Events  map[string]json.RawMessage `json:"events"`
		Nonce   json.RawMessage            `json:"nonce"`
		Session string                     `json:"sid"`
	}
	if err := t.Claims(&claims); err != nil {
		return Subject{}, err
	}
	switch {
	case claims.Events[logoutEvent] == nil || claims.Nonce != nil:
		return Subject{}, errors.New("not a logout token")
	case t.Subject == "" && claims.Session == "":
		return Subject{}, errors.New("logout token has neither sub nor sid")
	}
	expires := t.Expiry
	if expires.IsZero() {
		expires = t.IssuedAt
	}
	return Subject{Issuer: k.issuer, Subject: t.Subject, Session: claims.Session}, checkExpiry(expires, t.IssuedAt)
}

// logoutEvent distinguishes logout tokens from other tokens the provider signs.
const logoutEvent = "http://schemas.openid.net/event/backchannel-logout"
