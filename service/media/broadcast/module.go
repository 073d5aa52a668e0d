package broadcast

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods for streams, listeners and their credentials, and the routes of WHIP, WHEP and listening.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Broadcast",
		Methods: []caller.Method{
			caller.Serve[settingsResult]("broadcast_settings", policy.ViewBroadcast, s.settings),
			caller.Serve[streamKeyResult]("create_stream_key", policy.Broadcast, s.createStreamKey, wire.UsesDatabase),
			caller.Serve[settingsResult](
				"revoke_stream_key",
				policy.EndBroadcast,
				s.revokeStreamKey,
				wire.UsesDatabase,
			),
			caller.Serve[settingsResult]("set_listen_link", policy.EndBroadcast, s.setListenLink, wire.UsesDatabase),
			caller.Serve[struct{}]("remove_listener", policy.Moderate, s.removeListener),
			caller.Serve[struct{}]("unmute_stream", policy.UnmuteStream, s.unmuteStream),
		},
		Routes: s.Routes(),
		Mount:  s.Route,
		// WHIP clients discover the ICE servers with OPTIONS.
		ServesOptions:   ServesOptions,
		AllowsAnyOrigin: s.allowsAnyOrigin,
		Hooks:           module.Hooks{Request: s.followCloseRoom},
		Rooms:           module.RoomHooks{Promote: s.keys.promote},
		Drain:           module.Drain{Migrate: s.Close},
		Close:           s.Close,
		UserData:        []userdata.Provider{s.userData()},
	}
}
