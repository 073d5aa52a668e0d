package roomcatalog

import (
	"context"

	"hubbub/api/module"
	"hubbub/api/online"
)

// Module returns the methods of persistent rooms, and sends a room's settings to those who join.
func (r *Rooms) Module() module.Module {
	return module.Module{
		Topic:         "Persistent rooms",
		Methods:       r.Methods(),
		Notifications: Notifications(),
		Hooks: module.Hooks{Joined: func(_ context.Context, c *online.Client, room string, _ bool) {
			r.SendSettings(c.Seat, room)
		}},
	}
}
