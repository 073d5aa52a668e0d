package whisper

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the ack method, and delivers the inbox to each new client.
func (w *Whispers) Module() module.Module {
	return module.Module{
		Topic: "Whispers and calls",
		Methods: []caller.Method{
			caller.ServeInline[struct{}]("ack", policy.Read, w.ack, wire.NeedsConnection),
		},
		Notifications: []wire.NotificationSpec{noticeWhisper.Spec()},
		Hooks:         module.Hooks{Opened: w.begin},
		Drain:         module.Drain{End: w.HandOver},
	}
}
