// Package cors parses and matches web origins for CORS allowlists.
package cors

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/idna"
)

var errInvalidOrigin = errors.New("invalid origin")

// Parse returns the origin of a URL, whose https:// may be omitted, serialized as browsers send it: lowercase, ASCII
// and without a default port (https://html.spec.whatwg.org/multipage/browsers.html#ascii-serialisation-of-an-origin).
// more reports whether the URL has a path, query or fragment.
func Parse(address string) (origin string, more bool, err error) {
	if !strings.Contains(address, "://") {
		address = "https://" + address
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil {
		return "", false, errInvalidOrigin
	}
	host := strings.ToLower(u.Host)
	if name := u.Hostname(); strings.ContainsFunc(name, func(r rune) bool { return r >= 0x80 }) {
		domain, wild := strings.CutPrefix(name, "*.")
		if name, err = idna.Lookup.ToASCII(domain); err != nil {
			return "", false, errInvalidOrigin
		}
		host = name
		if wild {
			host = "*." + host
		}
		if port := u.Port(); port != "" {
			host += ":" + port
		}
	}
	host = strings.TrimSuffix(host, map[string]string{"https": ":443", "http": ":80"}[u.Scheme])
	return u.Scheme + "://" + host, strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "", nil
}

// Match reports whether origin is in the allowlist. An entry is an exact origin, a wildcard for subdomains such as
// https://*.example.org, or * for all.
func Match(allowed []string, origin string) bool {
	return slices.ContainsFunc(allowed, func(one string) bool {
		scheme, domain, below := strings.Cut(one, "://*.")
		return one == "*" || one == origin ||
			below && strings.HasPrefix(origin, scheme+"://") && strings.HasSuffix(origin, "."+domain)
	})
}
