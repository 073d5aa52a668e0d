package soundboard

import "hubbub/api/module"

// Module returns the methods of the soundboard.
func (s *Sounds) Module() module.Module {
	return module.Module{
		Topic:         "Soundboard",
		Methods:       s.Methods(),
		Notifications: Notifications(),
	}
}
