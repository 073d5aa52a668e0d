package phone

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of phone calls. Calls cannot move, so a drain waits for them.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Phone calls",
		Methods: []caller.Method{
			caller.Serve[dialInResult]("dial_in", policy.SeePIN, s.dialIn),
			caller.Serve[dialInResult]("set_dial_in", policy.EndBroadcast, s.setDialIn, wire.UsesDatabase),
			caller.Serve[dialInResult]("replace_pin", policy.Broadcast, s.replacePIN, wire.UsesDatabase),
			caller.Serve[callObject]("call_phone", policy.CallPhones, s.callPhone),
			caller.Serve[struct{}]("rename_caller", policy.RenameCaller, s.renameCaller),
			caller.Serve[struct{}]("cancel_phone_call", policy.Attend, s.cancelPhoneCall),
		},
		Notifications: []wire.NotificationSpec{noticeCall.Spec()},
		Rooms:         module.RoomHooks{Promote: s.pins.promote, Removed: s.pins.removed},
		Drain:         module.Drain{Begin: s.Drain, Clients: s.Calls},
		Close:         s.Close,
		UserData:      []userdata.Provider{userData(s.cfg.Records, s.cfg.Grants)},
	}
}
