package caption

import "hubbub/api/module"

// Module returns the methods of captions.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:         "Captions",
		Methods:       s.Methods(),
		Notifications: Notifications(),
	}
}
