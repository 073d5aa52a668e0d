package timeouts

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the timeout methods. The access policy says what stays allowed in a timeout.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Timeouts, blocks and status",
		Methods: []caller.Method{
			caller.Serve[timeoutResult]("timeout", policy.TimeOut, s.set, wire.UsesDatabase),
			caller.Serve[timeoutsResult]("timeouts", policy.TimeOut, s.list, wire.LargeResponse),
		},
	}
}
