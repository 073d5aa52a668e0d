package remotecontrol

import (
	"net/http"

	"hubbub/api/module"
)

// Module returns the methods for tokens, and the route that hotkey tools call.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:         "Remote control",
		Methods:       s.Methods(),
		Notifications: Notifications(),
		Routes:        s.Routes(),
		Mount:         func(mux *http.ServeMux) { mux.Handle(Pattern, s) },
	}
}
