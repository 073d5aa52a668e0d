package lobby

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/wire"
)

type roomsParams struct {
	// True subscribes to `rooms` notifications, false unsubscribes.
	Watch *bool `json:"watch,omitempty"`
}

// listRooms lists the occupied rooms, and the persistent ones that the caller may join.
func (s *Service) listRooms(ctx context.Context, c caller.Request, in roomsParams) (any, error) {
	if in.Watch != nil && *in.Watch {
		if c.OverHTTP {
			return nil, wire.WebSocketOnly("rooms with watch")
		}
		s.cfg.List.Watch(ctx, c.Seat, func(list wire.Encoded) { c.Reply(list) })
		return nil, nil
	}
	if in.Watch != nil {
		s.cfg.List.Unwatch(c.Seat)
	}
	return s.cfg.List.List(ctx, c.Viewer()), nil
}
