package groups

import "hubbub/api/module"

// Module returns the methods of groups.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:         "Groups",
		Methods:       s.Methods(),
		Notifications: Notifications(),
	}
}
