package conversation

import (
	"context"
	"net/http"
	"net/netip"

	"hubbub/api/module"
	"hubbub/api/online"
)

// Module returns the methods of conversations and the images of link previews. network returns the network that an
// HTTP request is charged to.
func (s *Service) Module(network func(*http.Request) netip.Prefix) module.Module {
	return module.Module{
		Topic:         "Conversations",
		Methods:       s.Methods(),
		Notifications: Notifications(),
		Mount: func(mux *http.ServeMux) {
			mux.HandleFunc("GET "+LinkPath+"{conversation}/{seq}/{key}", func(w http.ResponseWriter, r *http.Request) {
				s.ServeLink(w, r, network(r))
			})
		},
		Hooks: module.Hooks{
			Connecting: func(ctx context.Context, c *online.Client) { s.RegisterUser(ctx, c.Identify(), c.Network) },
			Opened:     s.Begin,
			Closed:     s.End,
			Leaving:    func(c *online.Client) { s.AwaitStored(c.Session) },
		},
	}
}
