package moderation

import (
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room"
)

// TargetRoom returns the room that a request applies to. outside means that the caller moderates it without being in
// it.
func (s *Service) TargetRoom(c caller.Caller, in caller.RoomParams) (name string, outside bool, err error) {
	own := c.Seat.Room()
	switch {
	case in.Room == "" && own == "" && c.OverHTTP:
		return "", false, wire.Conflict("room is required over HTTP")
	case in.Room == "" || in.Room == own:
		return own, false, nil
	}
	if err := identity.CheckIdentifier("room", in.Room); err != nil {
		return "", false, err
	}
	if room.IsCall(in.Room) {
		return "", false, caller.ErrRoomEmpty
	}
	if !s.moderates(c, in.Room) {
		return "", false, wire.Forbidden("only moderators of this room may do this without being in it")
	}
	return in.Room, true, nil
}

// moderates reports whether the caller moderates a room, regardless of its participants.
func (s *Service) moderates(c caller.Caller, name string) bool {
	who := c.Identity
	if who.Grants.Admin || s.isPersistent(name) {
		return who.Grants.Admin || s.cfg.Catalog.MayModerate(name, who)
	}
	return !who.Guest && who.Grants.Role == room.Host && who.Grants.MayEnter(name)
}

// asHost is like TargetRoom, but fails unless the caller moderates the room.
func (s *Service) asHost(c caller.Request, in caller.RoomParams) (name string, outside bool, err error) {
	name, outside, err = s.TargetRoom(c.Caller, in)
	if err != nil || outside {
		return name, outside, err
	}
	own, err := c.Seat.Participant()
	if err == nil && own.Role != room.Host && !c.Grants.Admin {
		err = wire.Forbidden("only hosts may do this")
	}
	return name, false, err
}
