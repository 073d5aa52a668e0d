package voicewhisper

import (
	"hubbub/api/module"
	"hubbub/api/online"
)

// Module returns the methods of voice whispers, which follow their members' sessions.
func (a *Service) Module() module.Module {
	return module.Module{
		Topic:         "Voice whispers",
		Methods:       a.Methods(),
		Notifications: Notifications(),
		Hooks: module.Hooks{
			Disconnected:  func(c *online.Client) { a.Disconnected(c.Seat) },
			GrantsChanged: func(c *online.Client) { a.GrantsChanged(c.Seat) },
		},
	}
}
