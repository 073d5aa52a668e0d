package groups

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of groups.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Groups",
		Methods: []caller.Method{
			caller.Serve[groupsResult]("groups", policy.Attend, s.list),
			caller.Serve[membersResult](
				"group_members",
				policy.ManageGroups,
				s.members,
				wire.UsesDatabase,
				wire.LargeResponse,
			),
			caller.Serve[groupResult]("make_group", policy.ManageGroups, s.create, wire.UsesDatabase),
			caller.Serve[groupResult]("change_group", policy.ManageGroups, s.change, wire.UsesDatabase),
			caller.Serve[struct{}]("remove_group", policy.ManageGroups, s.remove, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeChanged.Spec()},
		UserData: []userdata.Provider{{
			Name: "groups", Export: s.Export,
			Erase: s.cfg.Records.EraseUser, EraseTokenUser: s.cfg.Records.EraseTokenUser,
		}},
	}
}
