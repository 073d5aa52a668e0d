package soundboard

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of the soundboard.
func (s *Sounds) Module() module.Module {
	return module.Module{
		Topic: "Soundboard",
		Methods: []caller.Method{
			caller.Serve[struct{}]("play_sound", policy.PlaySounds, s.playSound, wire.NeedsConnection),
			caller.Serve[soundsResult]("sounds", policy.Read, s.list, wire.UsesDatabase),
			caller.Serve[soundResult]("add_sound", policy.AddSounds, s.add, wire.UsesDatabase),
			caller.Serve[struct{}]("remove_sound", policy.RemoveOwn, s.remove, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticePlayed.Spec(), noticeChanged.Spec()},
		UserData:      []userdata.Provider{{Name: "sounds", Export: s.Export, Erase: s.Forget}},
	}
}
