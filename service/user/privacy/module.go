package privacy

import "hubbub/api/module"

// Module returns the methods for blocks and status.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:   "Timeouts, blocks and status",
		Methods: s.Methods(),
	}
}
