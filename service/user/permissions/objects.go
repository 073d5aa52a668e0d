package permissions

import (
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Object is a Permissions of the protocol: the actions that the access policy allows a session.
type Object struct {
	// The actions that need no room.
	Server scopeObject `json:"server"`
	// The actions in the session's room. Absent outside a room.
	Room *scopeObject `json:"room,omitempty"`
	// The actions, from outside, in the persistent rooms that the user hosts or moderates. A notification leaves it out
	// if it has not changed.
	Hosted *[]scopeObject `json:"hosted,omitempty"`
}

// scopeObject is a PermissionScope of the protocol: what a user may do on the server, or in each of some rooms.
type scopeObject struct {
	// The rooms' names. Absent for the server.
	Rooms []string `json:"rooms,omitempty"`
	// The actions of the access policy that are allowed. Later releases add more.
	Actions []policy.Action `json:"actions"`
	// Those of `actions` that restrict a user, and also apply to a server moderator.
	AgainstModerators []policy.Action `json:"againstModerators,omitempty" enum:"moderate,server_mute,moderate_messages,time_out,manage_accounts"`
	// The same for an owner.
	AgainstOwners []policy.Action `json:"againstOwners,omitempty" enum:"moderate,server_mute,moderate_messages,time_out,manage_accounts"`
}

// What the session may do has changed, or it has joined a room. Sent only to clients that set `permissions` in
// `connect`.
const noticePermissions wire.Notice[Object] = "permissions"

func scopeOf(p policy.Permitted, rooms ...string) scopeObject {
	return scopeObject{
		Rooms:             rooms,
		Actions:           p.Actions.Actions(),
		AgainstModerators: p.AgainstModerators.Actions(),
		AgainstOwners:     p.AgainstOwners.Actions(),
	}
}

// inRoom is what a user may do in a room. The zero value stands for no room.
type inRoom struct {
	name      string
	permitted policy.Permitted
}

// state is what a session may do.
type state struct {
	server policy.Permitted
	room   inRoom
	hosted []inRoom // ordered by name
}

func (s state) object(withHosted bool) Object {
	o := Object{Server: scopeOf(s.server)}
	if s.room.name != "" {
		o.Room = new(scopeOf(s.room.permitted, s.room.name))
	}
	if withHosted {
		o.Hosted = new(group(s.hosted))
	}
	return o
}

// group returns one scope for all rooms with the same actions, since a moderator has thousands that differ little.
func group(rooms []inRoom) []scopeObject {
	scopes, index := []scopeObject{}, make(map[policy.Permitted]int)
	for _, room := range rooms {
		i, known := index[room.permitted]
		if !known {
			i, scopes = len(scopes), append(scopes, scopeOf(room.permitted))
			index[room.permitted] = i
		}
		scopes[i].Rooms = append(scopes[i].Rooms, room.name)
	}
	return scopes
}
