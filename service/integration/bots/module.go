package bots

import "hubbub/api/module"

// Module returns the methods of bot commands.
func (b *Bots) Module() module.Module {
	return module.Module{
		Topic:         "Bots",
		Methods:       b.Methods(),
		Notifications: Notifications(),
	}
}
