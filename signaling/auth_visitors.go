package signaling

import (
	"context"
	"net/http"
	"time"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/wire"
)

// Limits for the requests of visitors, who have not joined a room and may have no session.
const (
	visitTimeout    = 2 * time.Second
	visitsPerSecond = 5 // per network
	visitsBurst     = 100
)

// ServeVisitors adapts a room query to HTTP, with the protocol's result and error formats.
func (a *Auth) ServeVisitors(handle func(context.Context, caller.Viewer, *http.Request) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var view any
		var err error
		if wait := a.rateLimitOf(r, a.visitorRate)(time.Now(), 1); wait > 0 {
			err = wire.RateLimited(wait)
		} else {
			ctx, cancel := context.WithTimeout(r.Context(), visitTimeout)
			defer cancel()
			var who caller.Viewer
			if who, err = a.visitorOf(ctx, r); err == nil {
				err = caller.Admit(r, who, caller.Target{})
			}
			if err == nil {
				view, err = handle(ctx, who, r)
			}
		}
		w.Header().Set("Cache-Control", "no-store")
		if err != nil {
			wire.WriteError(w, objects.ErrorOf(err))
			return
		}
		wire.WriteJSON(w, http.StatusOK, view)
	})
}

// visitorOf authenticates a request by API key, token, guest token or cookie. Anyone else is a new guest, if the server
// allows guests.
func (a *Auth) visitorOf(ctx context.Context, r *http.Request) (caller.Viewer, error) {
	if key, given, err := a.byAPIKey(r); given {
		return caller.Viewer{Identity: key}, err
	}
	token, _ := wire.Bearer(r)
	network := a.proxies.NetworkOf(r)
	guest, err := a.tokens.Guest("Visitor")
	if err != nil {
		return caller.Viewer{}, err
	}
	if same := a.restoreGuest(ctx, guest, token); same.User != guest.User {
		guest, token = same, ""
	}
	who, given, err := a.byToken(ctx, credentials{
		token: token, cookie: a.browserInfoOf(r).cookie, network: a.QuotaNetwork(r), name: guest.User.Name, named: true,
	})
	switch {
	case given:
		return caller.Viewer{Identity: who, Network: network}, err
	case !a.tokens.HaveGuests():
		return caller.Viewer{}, wire.Unauthorized("a token is needed")
	}
	return caller.Viewer{Identity: guest, Network: network}, nil
}
