package soundboard

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
)

// Module returns the methods of the soundboard.
func (s *Sounds) Module() module.Module {
	return module.Module{
		Topic: "Soundboard",
		Methods: []caller.Method{
			caller.Serve[struct{}]("play_sound", s.playSound, wire.NeedsConnection),
			caller.Serve[soundsResult]("sounds", s.list, wire.UsesDatabase),
			caller.Serve[soundResult]("add_sound", s.add, wire.UsesDatabase),
			caller.Serve[struct{}]("remove_sound", s.remove, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticePlayed.Spec(), noticeChanged.Spec()},
	}
}
