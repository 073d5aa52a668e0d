package accounthttp

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"hubbub/api/wire"
)

// cookieName is the cookie that holds a browser's device token.
const cookieName = "hubbub_device"

// cookieMaxAge is the longest cookie lifetime that browsers accept.
const cookieMaxAge = 400 * 24 * time.Hour

// TrustedCookie returns the cookie's device token if the request's origin may use credentials: the server's own, or an
// explicitly listed one. The wildcard "*" allows cross-origin requests, but without cookies.
func (rt *Router) TrustedCookie(r *http.Request) string {
	origin := r.Header.Get("Origin")
	if origin != "" && !isSameOrigin(r) && !slices.Contains(rt.cfg.Origins(), origin) {
		return ""
	}
	cookie, err := r.Cookie(cookieName)
	if err != nil {
		return ""
	}
	return cookie.Value
}

// isSameOrigin reports whether the Origin header matches the request's host.
func isSameOrigin(r *http.Request) bool {
	u, err := url.Parse(r.Header.Get("Origin"))
	return err == nil && strings.EqualFold(u.Host, r.Host)
}

// SetCookie stores the device token in the browser. An empty token clears it.
func (r *Request) SetCookie(token string) {
	cookie := &http.Cookie{ //nolint:gosec // wire.SetCookie has the rest
		Name:   cookieName,
		Value:  token,
		Path:   "/",
		MaxAge: int(cookieMaxAge.Seconds()),
		Secure: r.IsSecure(),
	}
	if token == "" {
		cookie.MaxAge = -1
	}
	wire.SetCookie(r.Writer, r.Request, cookie)
}
