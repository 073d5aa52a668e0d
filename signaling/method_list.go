package signaling

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/cluster/sharedstore"
	"hubbub/room"
	"hubbub/service/user/privacy"
	"hubbub/service/voice/call"
	"hubbub/service/voice/roomcatalog"
)

// maxListed limits the result of users.
const maxListed = 5000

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

type usersResult struct {
	Users []onlineObject `json:"users"`
}

// users lists who is online, in one room or anywhere.
func users(ctx context.Context, c *request, in usersParams) (any, error) {
	if in.Room == nil {
		return usersAnywhere(c)
	}
	listed, err := usersOfRoom(ctx, c, *in.Room)
	return usersResult{listed}, err
}

func usersOfRoom(ctx context.Context, c *request, name string) ([]onlineObject, error) {
	if err := identity.CheckIdentifier("room", name); err != nil {
		return nil, err
	}
	outside := c.session.seat.Room() != name
	switch {
	case outside && !c.session.Grants.List:
		return nil, wire.Forbidden("token does not allow listing")
	case outside && (room.IsCall(name) || !c.server.catalog.IsListed(name, c.session.viewer())):
		return nil, wire.NotFound("no such room")
	}
	people, found := c.server.rooms.Roster(ctx, name)
	if !found && !c.server.storesMessages(name) {
		return nil, wire.NotFound("no such room")
	}
	listed := make([]onlineObject, len(people))
	for i, p := range people {
		listed[i] = onlineObject{ID: p.ID, Name: p.Name, Room: p.Room}
	}
	return c.server.withStatus(listed), nil
}

// withStatus fills in the users' status.
func (s *Server) withStatus(listed []onlineObject) []onlineObject {
	for i, user := range listed {
		if status := s.privacy.Status(user.ID); status != privacy.Online {
			listed[i].Status = status
		}
	}
	return listed
}

// viewer returns the session's user and network for access checks. Any goroutine may call it.
func (s *session) viewer() roomcatalog.Viewer {
	return roomcatalog.Viewer{Identity: s.identity(), Network: s.network}
}

func usersAnywhere(c *request) (any, error) {
	if !c.session.Grants.List {
		return nil, wire.Forbidden("token does not allow listing")
	}
	sessions := c.server.sessions
	list, err := sessions.onlineList.read(func() ([]onlineObject, error) { return sessions.online(sessions.ctx) })
	if err != nil {
		return nil, err
	}
	own, viewer := c.session.seat.Room(), c.session.viewer()
	return list.showing(func(room string) bool { return room == own || c.server.catalog.IsListed(room, viewer) }), nil
}

type roomsParams struct {
	// True subscribes to `rooms` notifications, false unsubscribes.
	Watch *bool `json:"watch,omitempty"`
}

// rooms lists the occupied rooms, and the persistent ones that the caller may join.
func listRooms(ctx context.Context, c *request, in roomsParams) (any, error) {
	if !roomcatalog.MayList(c.session.Identity) {
		return nil, wire.Forbidden("token does not allow listing")
	}
	if in.Watch != nil && *in.Watch {
		if c.conn == nil {
			return nil, needsConnection("rooms with watch")
		}
		c.server.catalog.Watch(ctx, c.session.seat, func(list wire.Encoded) { c.reply(list) })
		return nil, nil
	}
	if in.Watch != nil {
		c.server.catalog.Unwatch(c.session.seat)
	}
	return c.server.catalog.List(ctx, c.session.viewer()), nil
}

type pingResult struct {
	// The server's time, in Unix milliseconds.
	Time int64 `json:"time"`
}

// ping lets clients that cannot see WebSocket pings measure the round trip.
func ping(context.Context, *request, struct{}) (any, error) {
	return pingResult{time.Now().UnixMilli()}, nil
}

// listTimeout limits list queries to other nodes.
const listTimeout = time.Second

// kindOnline is the RPC that lists a node's connected users.
const kindOnline = "online"

// online lists the users on all nodes. Without presence, or while Redis is unavailable, it queries every node and omits
// those that time out.
func (ss *sessions) online(ctx context.Context) ([]onlineObject, error) {
	people, noPresence := ss.localUsers(), ss.presence == nil
	if !noPresence {
		others, err := ss.presence.Online(ctx, maxListed)
		if noPresence = errors.Is(err, sharedstore.ErrUnavailable); err != nil && !noPresence {
			ss.log.Warn("failed to read presence", "err", err)
			return nil, wire.Unavailable("presence cannot be read")
		}
		for _, o := range others {
			people.add(onlineObject{ID: o.User, Name: o.Name, Room: call.PublicRoom(o.Room)})
		}
	}
	if noPresence {
		ctx, cancel := context.WithTimeout(ctx, listTimeout)
		defer cancel()
		for _, theirs := range rpc.CallAll[[]onlineObject](ctx, ss.nodes, kindOnline, struct{}{}) {
			for _, o := range theirs {
				people.add(o)
			}
		}
	}
	listed := people.sorted()
	return ss.server.withStatus(listed[:min(len(listed), maxListed)]), nil
}

// handleOnline lists this node's users for another node, truncated to fit one response.
func (ss *sessions) handleOnline(context.Context, node.Process, struct{}) ([]onlineObject, error) {
	listed := ss.localUsers().sorted()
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
func (ss *sessions) localUsers() onlinePeople {
	people := make(onlinePeople)
	for _, c := range ss.hub.All() {
		people.add(onlineObject{ID: c.User, Name: c.Identify().User.Name, Room: call.PublicRoom(c.Seat.Room())})
	}
	return people
}

// onlinePeople maps user IDs to users. A user with several devices is listed once, with the room of one device.
type onlinePeople map[string]onlineObject

func (p onlinePeople) add(o onlineObject) {
	if known, ok := p[o.ID]; !ok || known.Room == "" {
		p[o.ID] = o
	}
}

func (p onlinePeople) sorted() []onlineObject {
	listed := make([]onlineObject, 0, len(p))
	for _, o := range p {
		listed = append(listed, o)
	}
	slices.SortFunc(listed, func(a, b onlineObject) int { return cmp.Compare(a.ID, b.ID) })
	return listed
}
