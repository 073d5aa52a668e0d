package push

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
)

// Module returns the methods of Web Push. Its routes are served with those of accounts.
func (n *Notifier) Module() module.Module {
	return module.Module{
		Topic: "Push notifications",
		Methods: []caller.Method{
			caller.Serve[settingsResult]("notifications", n.settings, wire.UsesDatabase),
			caller.Serve[struct{}]("subscribe", n.subscribe, wire.UsesDatabase),
			caller.Serve[struct{}]("unsubscribe", n.unsubscribe, wire.UsesDatabase),
			caller.Serve[struct{}]("set_quiet_hours", n.setQuiet, wire.UsesDatabase),
			caller.Serve[struct{}]("told", n.told, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeQuiet.Spec()},
		Routes:        n.routes(),
	}
}
