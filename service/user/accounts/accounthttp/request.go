package accounthttp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/quota"
)

// MaxBody limits a JSON or form body, in bytes.
const MaxBody = 64 << 10

// Request is an HTTP request that has passed the router's checks.
type Request struct {
	*http.Request

	Writer   http.ResponseWriter
	QuotaKey quota.Key
	Address  netip.Addr // of the client; zero if unknown

	router *Router
	body   json.RawMessage // nil if empty
}

func (r *Request) readJSON() error {
	// CSRF protection: a cross-origin request with this type requires a CORS preflight.
	if mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); mediaType != "application/json" {
		return wire.NewError(http.StatusUnsupportedMediaType, "invalid", "Content-Type must be application/json")
	}
	body, err := r.ReadBody(MaxBody)
	if err != nil {
		return err
	}
	if body = bytes.TrimSpace(body); len(body) == 0 {
		return nil
	}
	if !json.Valid(body) {
		return wire.Invalid("request body is not valid JSON")
	}
	r.body = body
	return nil
}

// ReadBody returns a body of at most limit bytes, or a protocol error.
func (r *Request) ReadBody(limit int64) ([]byte, error) {
	body, err := io.ReadAll(http.MaxBytesReader(r.Writer, r.Body, limit))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, wire.TooLarge("request body exceeds %d bytes", limit)
	}
	if err != nil {
		return nil, wire.Invalid("request body is truncated")
	}
	return body, nil
}

// Caller authenticates the request by its bearer token or trusted cookie. It returns protocol errors, also if the
// user may not do the route's action.
func (r *Request) Caller(ctx context.Context) (identity.Identity, error) {
	token, given := wire.Bearer(r.Request)
	if !given {
		token = r.router.TrustedCookie(r.Request)
	}
	switch {
	case token == "":
		return identity.Identity{}, wire.Unauthorized("not signed in")
	case !identity.IsDeviceToken(token):
		return identity.Identity{}, wire.Unauthorized(
			"this route requires an account's device token, not an access token",
		)
	}
	who, err := r.router.cfg.Accounts.Authenticate(ctx, token, r.QuotaKey.Network)
	if err != nil {
		return who, err
	}
	return who, r.Admit(who)
}

// CallerOrKey is like Caller, but authenticates a request with `Authorization: Basic` by calling byKey.
func (r *Request) CallerOrKey(
	ctx context.Context, byKey func(*http.Request) (identity.Identity, error),
) (identity.Identity, error) {
	if _, _, isBasic := r.BasicAuth(); !isBasic {
		return r.Caller(ctx)
	}
	key, err := byKey(r.Request)
	if err != nil {
		return key, err
	}
	return key, r.Admit(key)
}

// Admit returns a protocol error unless a sender who was authenticated otherwise may do the route's action.
func (r *Request) Admit(who identity.Identity) error {
	return caller.Admit(r.Request, caller.Viewer{Identity: who}, caller.Target{})
}

// Charge counts an expensive request as cost more requests. It returns a protocol error above the rate limit.
func (r *Request) Charge(cost int) error {
	if wait := r.router.requests.AdmitAmount(time.Now(), r.QuotaKey.Network, cost); wait > 0 {
		return wire.RateLimited(wait)
	}
	return nil
}

// Origin returns the request's origin. Browsers omit the header from a same-origin GET.
func (r *Request) Origin() string {
	if origin := r.Header.Get("Origin"); origin != "" {
		return origin
	}
	scheme := "http"
	if r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" {
		scheme = "https"
	}
	return scheme + "://" + r.Host
}

// IsSameOrigin reports whether the Origin header matches the request's host.
func (r *Request) IsSameOrigin() bool { return isSameOrigin(r.Request) }

// IsSecure reports whether the browser used HTTPS. Behind a proxy, only Origin or X-Forwarded-Proto shows that.
func (r *Request) IsSecure() bool {
	return r.TLS != nil || strings.HasPrefix(r.Origin(), "https://")
}
