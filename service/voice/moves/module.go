package moves

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Module returns the move method, and repeats a move to a client that resumes.
func (m *Moves) Module() module.Module {
	return module.Module{
		Topic:         "Rooms",
		Methods:       []caller.Method{caller.Serve[moveResult]("move", policy.Moderate, m.move)},
		Notifications: []wire.NotificationSpec{noticeMoved.Spec()},
		Hooks: module.Hooks{Joined: func(ctx context.Context, c *online.Client, room string, resumed bool) {
			if resumed {
				m.Resumed(ctx, c, room)
			}
		}},
	}
}
