package privacy

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
)

// Module returns the methods for blocks and status.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Timeouts, blocks and status",
		Methods: []caller.Method{
			caller.Serve[struct{}]("block", s.block, wire.UsesDatabase),
			caller.Serve[struct{}]("unblock", s.unblock, wire.UsesDatabase),
			caller.Serve[struct{}]("set_status", s.setStatus, wire.UsesDatabase),
		},
	}
}
