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
func (p *Service) Module(network func(*http.Request) netip.Prefix) module.Module {
	return module.Module{
		Topic:         "Conversations",
		Methods:       p.Methods(),
		Notifications: Notifications(),
		Mount: func(mux *http.ServeMux) {
			mux.HandleFunc("GET "+LinkPath+"{conversation}/{seq}/{key}", func(w http.ResponseWriter, r *http.Request) {
				p.ServeLink(w, r, network(r))
			})
		},
		Hooks: module.Hooks{
			Connecting: func(ctx context.Context, c *online.Client) { p.RegisterUser(ctx, c.Identify(), c.Network) },
			Opened:     p.Begin,
			Closed:     p.End,
			Leaving:    func(c *online.Client) { p.AwaitStored(c.Session) },
		},
	}
}
