package broadcast

import "hubbub/api/module"

// Module returns the methods for stream keys and listen links, and the routes of WHIP, WHEP and listening.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:   "Broadcast",
		Methods: s.Methods(),
		Routes:  s.Routes(),
		Mount:   s.Route,
		// WHIP clients discover the ICE servers with OPTIONS.
		ServesOptions: ServesOptions,
		Drain:         module.Drain{Migrate: s.Close},
		Close:         s.Close,
	}
}
