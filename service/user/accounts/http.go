package accounts

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/quota"
)

const (
	maxBody        = 64 << 10 // bytes of JSON
	requestTimeout = 20 * time.Second
)

// request is an HTTP request with its response writer and quota key.
type request struct {
	*http.Request

	body     json.RawMessage // nil if empty
	w        http.ResponseWriter
	quotaKey quota.Key
	from     netip.Addr // zero if unknown
}

// handler serves a request. The result is encoded as the JSON response.
type handler func(ctx context.Context, r *request) (status int, result any, err error)

// route is an HTTP route with its handler.
type route struct {
	wire.Route

	serve  handler
	read   func(*request) error
	bursty bool // uses the higher rate limit
}

// jsonEndpoint returns an endpoint for a POST with a JSON body. R is the result type.
func jsonEndpoint[R, B any](path string, f func(context.Context, *request, B) (int, any, error)) route {
	read := wire.ReaderOf[B]()
	return route{wire.RouteOf[struct{}, B, R]("POST "+path, f), func(ctx context.Context, r *request) (int, any, error) {
		in, err := read(r.body)
		if err != nil {
			return 0, nil, err
		}
		return f(ctx, r, in)
	}, readJSON, false}
}

// rawEndpoint returns an endpoint without a JSON body. Q, B and R are the query, body and result types.
func rawEndpoint[Q, B, R any](pattern string, f handler) route {
	return route{wire.RouteOf[Q, B, R](pattern, f), f, readNothing, false}
}

// Body and result types: empty and binary.
type (
	none = struct{}
	file = []byte
)

func (p *Service) endpoints() []route {
	logout := rawEndpoint[none, file, none]("POST "+oidcPath+"/logout", p.backchannelLogout)
	logout.bursty = true // a provider may sign out all of its users in one burst
	return []route{
		jsonEndpoint[signedInResult]("/v1/account/sign_up", p.signUp),
		jsonEndpoint[signedInResult]("/v1/account/sign_in", p.signIn),
		jsonEndpoint[passkeySignInResult]("/v1/account/passkey", p.signInByPasskey),
		jsonEndpoint[errandResult](oidcPath, p.startOIDC),
		rawEndpoint[returnQuery, none, file]("GET "+oidcPath, p.oidcCallback),
		logout,
		jsonEndpoint[signedInResult]("/v1/account/reset", p.reset),
		jsonEndpoint[invitedResult]("/v1/account/link", p.describeLink),
		jsonEndpoint[none]("/v1/account/sign_out", p.signOut),
		rawEndpoint[none, file, pictureResult]("PUT /v1/account/picture", p.putAvatar),
		rawEndpoint[none, none, none]("DELETE /v1/account/picture", p.deleteAvatar),
		rawEndpoint[exportQuery, none, file]("GET /v1/account/export", p.export),
		rawEndpoint[exportQuery, none, file]("GET /v1/users/{id}/export", p.exportUser),
		rawEndpoint[none, none, Home]("GET /v1/home", p.home),
	}
}

// Routes returns the service's own HTTP routes.
func (p *Service) Routes() []wire.Route {
	all := []wire.Route{wire.RouteOf[none, none, file]("GET "+avatarPath+"{id}", p.serveAvatar)}
	for _, e := range p.endpoints() {
		all = append(all, e.Route)
	}
	return all
}

func (p *Service) routes() http.Handler {
	mux := http.NewServeMux()
	for _, e := range p.endpoints() {
		limit := p.requests
		if e.bursty {
			limit = p.views
		}
		mux.HandleFunc(e.Pattern, p.handle(limit, e.read, e.serve))
	}
	mux.HandleFunc("GET "+avatarPath+"{id}", p.serveAvatar)
	for _, e := range p.cfg.Endpoints {
		read := readNothing
		if strings.HasPrefix(e.Pattern, http.MethodPost) {
			read = readJSON
		}
		// Many devices behind one address may request this simultaneously, in response to the same message.
		mux.HandleFunc(e.Pattern, p.handle(p.views, read, func(ctx context.Context, r *request) (int, any, error) {
			who, err := p.caller(ctx, r)
			if err != nil {
				return 0, nil, err
			}
			result, err := e.Serve(ctx, who, r.Request)
			return http.StatusOK, result, err
		}))
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		wire.WriteError(w, wire.NotFound("no route for %s %.64q", r.Method, r.URL.Path))
	})
	return mux
}

// handle wraps a handler with rate limiting, body parsing and response encoding.
func (p *Service) handle(limit *quota.NetworkLimiter, read func(*request) error, serve handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
		defer cancel()
		w.Header().Set("Cache-Control", "no-store")
		network := p.cfg.Network(r)
		in := &request{Request: r, w: w, quotaKey: quota.Key{Network: network}, from: p.cfg.ClientAddress(r)}
		if wait := limit.Admit(time.Now(), network); wait > 0 {
			wire.WriteError(w, wire.RateLimited(wait))
			return
		}
		if err := read(in); err != nil {
			wire.WriteError(w, err)
			return
		}
		status, result, err := serve(ctx, in)
		if err = p.toProtocolError(err); err == nil {
			if result != nil {
				wire.WriteJSON(w, status, result)
			}
			return
		}
		if _, known := errors.AsType[*wire.Error](err); !known && r.Context().Err() == nil {
			p.cfg.Log.Error("request failed", "path", r.URL.Path, "err", err)
		}
		wire.WriteError(w, err)
	}
}

func readNothing(*request) error { return nil }

func readJSON(r *request) error {
	// CSRF protection: a cross-origin request with this type requires a CORS preflight.
	if mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); mediaType != "application/json" {
		return wire.NewError(http.StatusUnsupportedMediaType, "invalid", "Content-Type must be application/json")
	}
	body, err := readBody(r, maxBody)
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

func readBody(r *request, limit int64) ([]byte, error) {
	body, err := io.ReadAll(http.MaxBytesReader(r.w, r.Body, limit))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, wire.TooLarge("request body exceeds %d bytes", limit)
	}
	if err != nil {
		return nil, wire.Invalid("request body is truncated")
	}
	return body, nil
}

// caller authenticates a request.
func (p *Service) caller(ctx context.Context, r *request) (identity.Identity, error) {
	token, given := wire.Bearer(r.Request)
	if !given {
		token = p.TrustedCookie(r.Request)
	}
	switch {
	case token == "":
		return identity.Identity{}, wire.Unauthorized("not signed in")
	case !IsToken(token):
		return identity.Identity{}, wire.Unauthorized("this route requires an account's device token, not an access token")
	}
	return p.Authenticate(ctx, token, r.quotaKey.Network)
}

// TrustedCookie returns the cookie's device token if the request's origin may use credentials: the server's own, or an
// explicitly listed one. The wildcard "*" allows cross-origin requests, but without cookies.
func (p *Service) TrustedCookie(r *http.Request) string {
	origin := r.Header.Get("Origin")
	if origin == "" || isSameOrigin(r) || slices.Contains(p.cfg.Origins(), origin) {
		return CookieOf(r)
	}
	return ""
}

// isSameOrigin reports whether the Origin header matches the request's host.
func isSameOrigin(r *http.Request) bool {
	u, err := url.Parse(r.Header.Get("Origin"))
	return err == nil && strings.EqualFold(u.Host, r.Host)
}

// cookieMaxAge is the longest cookie lifetime that browsers accept.
const cookieMaxAge = 400 * 24 * time.Hour

// setCookie stores the device token in the browser. An empty token clears it.
func setCookie(r *request, token string) {
	cookie := &http.Cookie{Name: cookieName, Value: token, Path: "/", MaxAge: int(cookieMaxAge.Seconds()), Secure: isSecure(r)} //nolint:gosec // SetCookie has the rest
	if token == "" {
		cookie.MaxAge = -1
	}
	wire.SetCookie(r.w, r.Request, cookie)
}

// isSecure reports whether the browser used HTTPS. Behind a proxy, only Origin or X-Forwarded-Proto shows that.
func isSecure(r *request) bool {
	return r.TLS != nil || strings.HasPrefix(originOf(r.Request), "https://")
}

// home describes the server without connecting. The `connect` response contains the same object.
func (p *Service) home(ctx context.Context, r *request) (int, any, error) {
	who, err := p.caller(ctx, r)
	if err != nil && !errors.Is(err, errUnavailable) {
		who = identity.Identity{}
	}
	return http.StatusOK, p.Home(ctx, who, originOf(r.Request)), nil
}

// originOf returns the request's origin. Browsers omit the header from a same-origin GET.
func originOf(r *http.Request) string {
	if origin := r.Header.Get("Origin"); origin != "" {
		return origin
	}
	scheme := "http"
	if r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" {
		scheme = "https"
	}
	return scheme + "://" + r.Host
}
