package onlineusers

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/cluster/sharedstore"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/service/user/privacy"
)

// maxListed limits the result of users, and maxSessions that of [Service.Each].
const maxListed, maxSessions = 5000, 50_000

// onlineObject is an OnlineUser of the protocol: a connected user.
type onlineObject struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	// The room they are in; absent if the caller may not see it.
	Room string `json:"room,omitempty"`
	// Absent for `online`. `dnd` is do not disturb.
	Status string `json:"status,omitempty" enum:"idle,dnd"`
}

type usersParams struct {
	// Only those in this room.
	Room *string `json:"room,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in usersParams) Escalation(c caller.Caller) policy.Action {
	if in.Room == nil || *in.Room != c.Seat.Room() {
		return policy.ListUsers
	}
	return ""
}

type usersResult struct {
	Users []onlineObject `json:"users"`
}

// users lists who is online, in one room or anywhere.
func (s *Service) users(ctx context.Context, c caller.Request, in usersParams) (any, error) {
	if in.Room == nil {
		return s.usersAnywhere(c)
	}
	listed, err := s.usersOfRoom(ctx, c, *in.Room)
	return usersResult{listed}, err
}

func (s *Service) usersOfRoom(ctx context.Context, c caller.Request, name string) ([]onlineObject, error) {
	if err := identity.CheckIdentifier("room", name); err != nil {
		return nil, err
	}
	outside := c.Seat.Room() != name
	if outside && (room.IsCall(name) || !s.cfg.IsListed(name, c.Viewer())) {
		return nil, wire.NotFound("no such room")
	}
	users, found, err := s.cfg.Roster(ctx, name)
	if err != nil {
		return nil, err
	}
	if !found && !s.cfg.IsPersistent(name) {
		return nil, wire.NotFound("no such room")
	}
	listed := make([]onlineObject, len(users))
	for i, p := range users {
		listed[i] = onlineObject{ID: p.ID, Name: p.Name, Room: p.Room}
	}
	return s.withStatus(ctx, listed), nil
}

// withStatus fills in the users' status. One that they have chosen takes precedence over idleness.
func (s *Service) withStatus(ctx context.Context, listed []onlineObject) []onlineObject {
	idle := s.idleUsers(ctx)
	for i, user := range listed {
		if status := s.cfg.Status(user.ID); status != privacy.Online {
			listed[i].Status = status
		} else if idle[user.ID] && !s.cfg.IsInvisible(user.ID) {
			listed[i].Status = privacy.Idle
		}
	}
	return listed
}

func (s *Service) usersAnywhere(c caller.Request) (any, error) {
	list, err := s.cache.read(func() ([]onlineObject, error) { return s.online(s.ctx, maxListed) })
	if err != nil {
		return nil, err
	}
	own, viewer := c.Seat.Room(), c.Viewer()
	return list.showing(func(room string) bool { return room == own || s.cfg.IsListed(room, viewer) }), nil
}

// listTimeout limits list queries to other nodes.
const listTimeout = time.Second

// kindOnline is the RPC that lists a node's connected users.
const kindOnline = "online"

// Each calls f with the users on all nodes who are not invisible. It may block on other nodes until ctx ends.
func (s *Service) Each(ctx context.Context, f func(id, name, room, status string)) error {
	listed, err := s.online(ctx, maxSessions)
	for _, o := range listed {
		f(o.ID, o.Name, o.Room, cmp.Or(o.Status, privacy.Online))
	}
	return err
}

// online lists the users on all nodes who are not invisible. Without presence, or while Redis is unavailable, it
// queries every node and omits those that time out.
func (s *Service) online(ctx context.Context, limit int) ([]onlineObject, error) {
	users, noPresence := s.localUsers(), s.cfg.Presence == nil
	if !noPresence {
		others, err := s.cfg.Presence.Online(ctx, limit)
		if noPresence = errors.Is(err, sharedstore.ErrUnavailable); err != nil && !noPresence {
			s.cfg.Log.Warn("failed to read presence", "err", err)
			return nil, wire.Unavailable("presence cannot be read")
		}
		for _, o := range others {
			users.add(onlineObject{ID: o.User, Name: o.Name, Room: publicRoom(o.Room)})
		}
	}
	if noPresence {
		ctx, cancel := context.WithTimeout(ctx, listTimeout)
		defer cancel()
		for _, theirs := range rpc.CallAll[[]onlineObject](ctx, s.cfg.Hub.Nodes, kindOnline, struct{}{}) {
			for _, o := range theirs {
				users.add(o)
			}
		}
	}
	listed := slices.DeleteFunc(users.sorted(), func(o onlineObject) bool { return s.cfg.IsInvisible(o.ID) })
	return s.withStatus(ctx, listed[:min(len(listed), limit)]), nil
}

// handleOnline lists this node's users for another node, truncated to fit one response.
func (s *Service) handleOnline(context.Context, node.Process, struct{}) ([]onlineObject, error) {
	listed := s.localUsers().sorted()
	size := len("[]")
	for i, o := range listed {
		encoded, err := json.Marshal(o)
		if err != nil {
			return nil, err
		}
		if size += len(encoded) + len(","); size > rpc.MaxBody {
			return listed[:i], nil
		}
	}
	return listed, nil
}

// localUsers returns the users connected to this node.
func (s *Service) localUsers() userSet {
	users := make(userSet)
	for _, c := range s.cfg.Hub.All() {
		users.add(onlineObject{ID: c.User, Name: c.Identify().User.Name, Room: publicRoom(c.Seat.Room())})
	}
	return users
}

// userSet maps user IDs to users. A user with several devices is listed once, with the room of one device.
type userSet map[string]onlineObject

func (set userSet) add(o onlineObject) {
	if known, ok := set[o.ID]; !ok || known.Room == "" {
		set[o.ID] = o
	}
}

func (set userSet) sorted() []onlineObject {
	listed := make([]onlineObject, 0, len(set))
	for _, o := range set {
		listed = append(listed, o)
	}
	slices.SortFunc(listed, func(a, b onlineObject) int { return cmp.Compare(a.ID, b.ID) })
	return listed
}

// publicRoom returns the room name that may be shown to others: "" for a call's room.
func publicRoom(name string) string {
	if room.IsCall(name) {
		return ""
	}
	return name
}
