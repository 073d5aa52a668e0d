package voicewhisper

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of voice whispers, which follow their members' sessions.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Voice whispers",
		Methods: []caller.Method{
			caller.Serve[beginResult]("aside", policy.VoiceWhisper, s.begin, wire.NeedsConnection),
			caller.Serve[joinResult]("join_aside", policy.Attend, s.join, wire.NeedsConnection),
			caller.Serve[struct{}]("speak_aside", policy.Attend, s.speak, wire.NeedsConnection),
			caller.Serve[struct{}]("leave_aside", policy.Attend, s.leaveWhisper, wire.NeedsConnection),
		},
		Notifications: []wire.NotificationSpec{noticeAside.Spec(), noticeWhispering.Spec()},
		Hooks: module.Hooks{
			Disconnected:  func(c *online.Client) { s.Disconnected(c.Seat) },
			GrantsChanged: func(c *online.Client) { s.GrantsChanged(c.Seat) },
		},
	}
}
