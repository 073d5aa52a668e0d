package roomcatalog

import (
	"cmp"
	"context"

	"hubbub/api/identity"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/room"
)

// kindDefaultRole asks a node for the default role of a participant who is connected to it. Nodes of
// earlier releases do not respond.
const kindDefaultRole = "room default role"

type defaultRoleQuery struct {
	Room string `json:"room"`
	User string `json:"user"`
}

// defaultRole returns the role that a participant has once a moderator's decision about them is
// removed: the one they would join with. That depends on their token, which only their node knows.
// If no node responds, all that is known is whether they are a guest.
func (r *Decisions) defaultRole(ctx context.Context, name, user string, guest bool) room.Role {
	query := defaultRoleQuery{name, user}
	if role := r.localDefaultRole(query); role != "" {
		return role
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	remote := cmp.Or(rpc.CallAll[room.Role](ctx, r.cfg.Nodes, kindDefaultRole, query)...)
	return cmp.Or(remote, r.defaultRoleOf(name, identity.Identity{Guest: guest}))
}

func (r *Decisions) handleDefaultRole(_ context.Context, _ node.Process, q defaultRoleQuery) (room.Role, error) {
	return r.localDefaultRole(q), nil
}

// localDefaultRole returns "" unless the user is in the room through this node.
func (r *Decisions) localDefaultRole(q defaultRoleQuery) room.Role {
	for _, seat := range r.cfg.Seats(q.Room) {
		if who := r.cfg.Identify(seat); who.User.ID == q.User {
			return r.defaultRoleOf(q.Room, who.Identity)
		}
	}
	return ""
}

func (r *Decisions) defaultRoleOf(name string, who identity.Identity) room.Role {
	e := r.current.Load().byName[name]
	if e == nil {
		return cmp.Or(who.Grants.Role, room.Speaker)
	}
	withoutDecisions := entry{Room: e.Room, cfg: e.cfg, groups: e.groups}
	return withoutDecisions.joinsAs(who)
}
