package whisper

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the whisper methods, and delivers the inbox to each new client. direct is nil without a database.
func (w *Whispers) Module(direct DirectMessages) module.Module {
	m := &methods{whispers: w, direct: direct}
	return module.Module{
		Topic: "Whispers and calls",
		Methods: []caller.Method{
			caller.ServeInline[Result]("whisper", policy.Whisper, m.sendWhisper),
			caller.ServeInline[struct{}]("ack", policy.Read, m.ack, wire.NeedsConnection),
		},
		Notifications: []wire.NotificationSpec{noticeWhisper.Spec()},
		Hooks:         module.Hooks{Opened: w.begin},
		Drain:         module.Drain{End: w.HandOver},
	}
}
