package push

import "hubbub/api/module"

// Module returns the methods of Web Push. Its routes are served with those of accounts.
func (n *Notifier) Module() module.Module {
	return module.Module{
		Topic:         "Push notifications",
		Methods:       n.Methods(),
		Notifications: Notifications(),
		Routes:        Routes(),
	}
}
