package timeouts

import "hubbub/api/module"

// Module returns the timeout methods, and the hook that enforces timeouts on all others.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:   "Timeouts, blocks and status",
		Methods: s.Methods(),
		Hooks:   module.Hooks{Request: s.checkRequest},
	}
}
