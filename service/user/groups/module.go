package groups

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
)

// Module returns the methods of groups.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Groups",
		Methods: []caller.Method{
			caller.Serve[groupsResult]("groups", s.list),
			caller.Serve[membersResult]("group_members", s.members, wire.UsesDatabase, wire.LargeResponse),
			caller.Serve[groupResult]("make_group", s.create, wire.UsesDatabase),
			caller.Serve[groupResult]("change_group", s.change, wire.UsesDatabase),
			caller.Serve[struct{}]("remove_group", s.remove, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeChanged.Spec()},
	}
}
