package moves

import (
	"context"

	"hubbub/api/module"
	"hubbub/api/online"
)

// Module returns the move method, and repeats a move to a client that resumes.
func (m *Moves) Module() module.Module {
	return module.Module{
		Topic:         "Rooms",
		Methods:       m.Methods(),
		Notifications: Notifications(),
		Hooks: module.Hooks{Joined: func(ctx context.Context, c *online.Client, room string, resumed bool) {
			if resumed {
				m.Resumed(ctx, c, room)
			}
		}},
	}
}
