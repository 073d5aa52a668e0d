package phone

import "hubbub/api/module"

// Module returns the methods of phone calls. Calls cannot move, so a drain waits for them.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:         "Phone calls",
		Methods:       s.Methods(),
		Notifications: Notifications(),
		Drain:         module.Drain{Begin: s.Drain, Clients: s.Calls},
		Close:         s.Close,
	}
}
