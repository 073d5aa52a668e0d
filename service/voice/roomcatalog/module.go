package roomcatalog

import (
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the methods of persistent rooms, and sends a room's settings to those who join.
func (r *Editor) Module() module.Module {
	return module.Module{
		Topic: "Persistent rooms",
		Methods: []caller.Method{
			caller.Serve[makeRoomResult]("make_room", policy.CreateRoom, r.createRoom, wire.UsesDatabase),
			caller.Serve[changeRoomResult]("change_room", policy.ManageRoom, r.changeRoom, wire.UsesDatabase),
			caller.Serve[struct{}]("remove_room", policy.RemoveRoom, r.removeRoom, wire.UsesDatabase),
			caller.Serve[roomPeopleResult]("room_people", policy.ManageRoom, r.roomPeople, wire.UsesDatabase),
			caller.Serve[struct{}]("set_room_role", policy.ManageRoom, r.setRoomRole, wire.UsesDatabase),
			caller.Serve[struct{}]("set_room_group", policy.ManageRoom, r.setRoomGroup, wire.UsesDatabase),
			caller.Serve[struct{}]("leave_room", policy.SetOwnRules, r.leaveRoom, wire.UsesDatabase),
			caller.Serve[struct{}]("arrange_rooms", policy.ArrangeRooms, r.arrangeRooms, wire.UsesDatabase),
			caller.Serve[roomLogResult]("room_log", policy.ManageRoom, r.roomLog, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeRooms.Spec(), noticeSettings.Spec()},
		Hooks:         module.Hooks{Joined: r.sendSettings},
		Rooms:         module.RoomHooks{Purged: r.purged},
		UserData:      []userdata.Provider{{Name: "rooms", Export: r.Export, Erase: r.EraseUser}},
	}
}
