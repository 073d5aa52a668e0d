package voicewhisper

import (
	"hubbub/api/module"
	"hubbub/api/online"
)

// Module returns the methods of voice whispers, which follow their members' sessions.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic:         "Voice whispers",
		Methods:       s.Methods(),
		Notifications: Notifications(),
		Hooks: module.Hooks{
			Disconnected:  func(c *online.Client) { s.Disconnected(c.Seat) },
			GrantsChanged: func(c *online.Client) { s.GrantsChanged(c.Seat) },
		},
	}
}
