package serverstatus

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of the admin view.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Administration",
		Methods: []caller.Method{
			caller.Serve[statusResult]("server_status", policy.InspectServer, s.status, wire.LargeResponse),
			caller.Serve[checkRun]("check_data", policy.InspectServer, s.checkData, wire.LargeResponse),
			caller.Serve[liveRoomsResult]("live_rooms", policy.InspectServer, s.liveRooms, wire.LargeResponse),
			caller.Serve[auditResult]("audit_log", policy.InspectServer, s.auditLog, wire.UsesDatabase),
		},
	}
}
