package main

import (
	"log/slog"
	"net/http"
	"sync"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/clientip"
)

// watchProxy logs, once each, the mistakes around a reverse proxy that only its requests show.
func watchProxy(cfg *settings.Server, log *slog.Logger, next http.Handler) http.Handler {
	admitsGuestsByDefault := !cfg.Public() && len(cfg.APIKey) == 0 && !cfg.AllowGuests
	var exposed, withoutUpgrade sync.Once
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if admitsGuestsByDefault && clientip.IsForwarded(r) {
			exposed.Do(func() {
				log.Warn("a proxy forwards to a server in guest mode: anyone who can reach the proxy can join",
					"hint", "set --public-url to the proxy's address, which also trusts a proxy on this machine")
			})
		}
		// Upgrade is a hop-by-hop header, which a proxy drops by default (RFC 9110, section 7.6.1). The key is not.
		if r.Header.Get("Sec-WebSocket-Key") != "" && r.Header.Get("Upgrade") == "" {
			withoutUpgrade.Do(func() {
				log.Warn("a proxy does not pass WebSockets, so nobody can connect through it",
					"hint", "turn on its WebSocket support: it must forward the Upgrade and Connection headers")
			})
		}
		next.ServeHTTP(w, r)
	})
}
