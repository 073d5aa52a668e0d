package serverstatus

import "hubbub/api/module"

// Module returns the methods of the admin view.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:   "Administration",
		Methods: s.Methods(),
	}
}
