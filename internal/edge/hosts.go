package edge

import (
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
)

// Hosts is a Host header allowlist against DNS rebinding, in which a malicious page points its own name at this machine
// and reads the responses as same-origin. Such a request arrives on a loopback address with an unknown name.
type Hosts struct {
	Known    []string // as HOST or HOST:PORT
	AllowAll bool     // disables the check
	// Proxied allows requests forwarded by a reverse proxy, which has its own name. A malicious page can forge that
	// header except on WebSocket requests, so set it only where nothing else needs protection.
	Proxied bool
	Log     *slog.Logger
}

// Guard responds with 421 to requests for hosts that are not allowed.
func (h Hosts) Guard(next http.Handler) http.Handler {
	known := make(map[string]bool)
	for _, host := range h.Known {
		known[hostName(host)] = true
	}
	var warnOnce sync.Once
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if name := hostName(r.Host); !known[name] && !h.allows(name, r) {
			warnOnce.Do(func() {
				h.Log.Warn(
					"rejected loopback request for an unknown host name",
					"name",
					r.Host,
					"hint",
					"behind a reverse proxy, set --public-url=https://"+name+", otherwise --origin=http://"+r.Host,
				)
			})
			http.Error(
				w,
				fmt.Sprintf(
					"Unknown host %q. If Hubbub is behind a reverse proxy, start it with --public-url=https://%s, otherwise with --origin=http://%s",
					name,
					name,
					r.Host,
				),
				http.StatusMisdirectedRequest,
			)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// allows reports whether a request is served although its name is not in Known.
func (h Hosts) allows(name string, r *http.Request) bool {
	switch {
	case h.AllowAll || h.Proxied && r.Header.Get("X-Forwarded-For") != "":
		return true
	case !strings.Contains(name, ".") || strings.HasSuffix(name, ".localhost"):
		return true // not a public DNS name: localhost, a LAN host, an IPv6 address or empty
	}
	if _, err := netip.ParseAddr(name); err == nil {
		return true
	}
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	return local != nil && !IsLoopback(local.String()) // reachable by others anyway
}

// hostName returns the host of HOST or HOST:PORT, lowercase and without a trailing dot.
func hostName(hostPort string) string {
	host, _, err := net.SplitHostPort(hostPort)
	if err != nil {
		host = strings.Trim(hostPort, "[]")
	}
	return strings.ToLower(strings.TrimSuffix(host, "."))
}

// IsLoopback reports whether HOST:PORT is a loopback address. The only name that counts is localhost (RFC 6761, section
// 6.3).
func IsLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Unmap().IsLoopback() || host == "localhost"
}
