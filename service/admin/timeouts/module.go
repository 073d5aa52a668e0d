package timeouts

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
)

// Module returns the timeout methods, and the hook that enforces timeouts on all others.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Timeouts, blocks and status",
		Methods: []caller.Method{
			caller.Serve[timeoutResult]("timeout", s.set, wire.UsesDatabase),
			caller.Serve[timeoutsResult]("timeouts", s.list, wire.LargeResponse),
		},
		Hooks: module.Hooks{Request: s.checkRequest},
	}
}
