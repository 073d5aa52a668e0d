package edge

import (
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
)

// WithPublicURL restores the public scheme and host on proxied requests. Many proxies forward neither, and passkeys
// need both. An empty address is a no-op.
func WithPublicURL(address string, next http.Handler) http.Handler {
	public, err := url.Parse(address)
	if err != nil || public.Host == "" {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.EqualFold(r.Host, public.Host) || r.Header.Get("X-Forwarded-For") != "" && hostIsListener(r) {
			r = r.Clone(r.Context())
			r.Host = public.Host
			r.Header.Set("X-Forwarded-Proto", public.Scheme)
		}
		next.ServeHTTP(w, r)
	})
}

// hostIsListener reports whether a request's Host is just the listen address. Apache, and nginx with a bare proxy_pass,
// send the upstream address instead of the browser's.
func hostIsListener(r *http.Request) bool {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	if local == nil {
		return false
	}
	_, port, _ := net.SplitHostPort(local.String())
	return r.Host == local.String() || r.Host == net.JoinHostPort("localhost", port)
}

// PublicOriginFor returns the origin of the server's address if a page's origin works only on its machine or in its
// network, and the address works elsewhere. Otherwise it returns "".
func PublicOriginFor(page, address string) string {
	opened, errPage := url.Parse(page)
	public, errAddress := url.Parse(address)
	if errPage != nil || errAddress != nil || public.Host == "" || !isLocal(opened) || isLocal(public) {
		return ""
	}
	return public.Scheme + "://" + public.Host
}

// isLocal includes the names of multicast DNS (RFC 6762, section 3).
func isLocal(u *url.URL) bool {
	host := u.Hostname()
	ip, _ := netip.ParseAddr(host)
	return host == "localhost" || strings.HasSuffix(host, ".local") || ip.IsLoopback() || ip.IsPrivate()
}
