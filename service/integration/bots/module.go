package bots

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of bot commands.
func (b *Bots) Module() module.Module {
	return module.Module{
		Topic: "Bots",
		Methods: []caller.Method{
			caller.Serve[struct{}]("set_commands", policy.SetCommands, b.set, wire.UsesDatabase),
			caller.Serve[commandsResult]("commands", policy.Read, b.list, wire.UsesDatabase),
			caller.Serve[struct{}]("press", policy.Write, b.press, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeCommand.Spec()},
	}
}
