package broadcast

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
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
)

const (
	// The RPCs that list and disconnect a node's named listeners.
	kindListeners, kindRemoveListeners = "broadcast_listeners", "broadcast_remove_listeners"
	// maxListed limits the listeners in a response.
	maxListed = 1000
)

var errRemoved = errors.New("removed by a host")

// listenerObject is a BroadcastListener of the protocol: a user who listens from outside with their own token.
type listenerObject struct {
	User identity.User `json:"user"`
	// When their oldest player connected, in Unix milliseconds.
	Since int64 `json:"since"`
}

// listener is sent between nodes as JSON.
type listener struct {
	listenerObject

	Rank policy.Rank `json:"rank"` // in the room
}

// listenerFilter selects the named listeners of a room. It is sent between nodes as JSON.
type listenerFilter struct {
	Room   string `json:"room"`
	User   string `json:"user,omitempty"`   // only this one
	Except string `json:"except,omitempty"` // all but this one
}

// playersOf returns this node's players that a filter selects.
func (s *Service) playersOf(f listenerFilter) []*player {
	st := s.stationOf(f.Room)
	if st == nil {
		return nil
	}
	return slices.DeleteFunc(st.allPlayers(), func(p *player) bool {
		user := p.who.User.ID
		return p.isLink() || p.ctx.Err() != nil || user == f.Except || f.User != "" && user != f.User
	})
}

func (s *Service) serveListeners(_ context.Context, _ node.Process, f listenerFilter) (all []listener, _ error) {
	for _, p := range s.playersOf(f) {
		all = append(all, listener{
			listenerObject{p.who.User, p.since.UnixMilli()}, s.cfg.Access.RankIn(p.viewer(), nil, p.room),
		})
	}
	return oldestOfEach(all), nil
}

// oldestOfEach returns one entry per user, with their highest rank, oldest first.
func oldestOfEach(all []listener) (unique []listener) {
	slices.SortFunc(all, func(a, b listener) int {
		return cmp.Or(cmp.Compare(a.Since, b.Since), cmp.Compare(a.User.ID, b.User.ID))
	})
	index := make(map[string]int)
	for _, l := range all {
		if i, listed := index[l.User.ID]; listed {
			unique[i].Rank = max(unique[i].Rank, l.Rank)
		} else if len(unique) < maxListed {
			index[l.User.ID], unique = len(unique), append(unique, l)
		}
	}
	return unique
}

// listenersOf returns the named listeners on all nodes that respond.
func (s *Service) listenersOf(ctx context.Context, f listenerFilter) []listener {
	return oldestOfEach(slices.Concat(onAllNodes(ctx, s.cfg.Nodes, kindListeners, f, s.serveListeners)...))
}

// Listeners lists the users who listen to a room from outside with a token of their own. It may wait for other nodes.
func (s *Service) Listeners(ctx context.Context, name string) (users []identity.User) {
	for _, l := range s.listenersOf(ctx, listenerFilter{Room: name}) {
		users = append(users, l.User)
	}
	return users
}

// onAllNodes returns the responses of this node, whose handler must not fail, and of the others that respond in time.
func onAllNodes[Q, A any](
	ctx context.Context, nodes rpc.Peers, kind string, q Q, serve func(context.Context, node.Process, Q) (A, error),
) []A {
	ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
	defer cancel()
	own, _ := serve(ctx, nodes.Self(), q)
	if nodes.IsStandalone() {
		return []A{own}
	}
	return append(rpc.CallAll[A](ctx, nodes, kind, q), own)
}

// removal disconnects listeners. It is sent between nodes as JSON.
type removal struct {
	listenerFilter

	Ban *room.Decision `json:"ban,omitempty"`
}

// serveRemoval reports whether this node owns the room and has applied the ban.
func (s *Service) serveRemoval(_ context.Context, _ node.Process, q removal) (banned bool, _ error) {
	banned = q.Ban != nil && s.cfg.Rooms.ApplyOverride(q.Room, room.RoleOverride{Decision: *q.Ban})
	for _, p := range s.playersOf(q.listenerFilter) {
		p.cancel(errRemoved)
	}
	return banned, nil
}

type removeListenerParams struct {
	caller.RoomParams

	// The listener's user ID.
	User string `json:"user"`
	// Also ban them from the room, as `moderate` does. Otherwise their player may connect again.
	Ban bool `json:"ban,omitempty"`
	// For a persistent room's audit log.
	Reason string `json:"reason,omitempty"`
}

// removeListener disconnects the players of a user who listens from outside with their own token. Allowed for the
// room's hosts and server moderators, unless the listener ranks above them.
func (s *Service) removeListener(
	ctx context.Context, c caller.Caller, in removeListenerParams,
) (caller.Continuation, error) {
	name, _ := in.Target(c)
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return nil, err
	}
	if in.Ban && in.User == c.User.ID {
		return nil, wire.Invalid("you cannot ban yourself")
	}
	if err := s.cfg.Catalog.MayChange(name, c.QuotaKey); err != nil {
		return nil, err
	}
	return func() (any, error) {
		q := removal{listenerFilter: listenerFilter{Room: name, User: in.User}}
		found := s.listenersOf(ctx, q.listenerFilter)
		if len(found) == 0 {
			return nil, wire.NotFound("this user is not listening from outside, or their node did not respond")
		}
		if err := c.May(policy.Moderate, caller.Target{Room: name, Rank: found[0].Rank}); err != nil {
			return nil, err
		}
		order := room.ModerationRequest{Action: room.Remove, Rank: c.RankIn(name)}
		now := time.UnixMilli(time.Now().UnixMilli())
		if in.Ban {
			order.Action = room.Ban
			q.Ban = &room.Decision{User: in.User, State: room.StateBanned, Time: now, Rank: order.Rank}
		}
		target := live.Person{Participant: room.Participant{User: in.User, Name: found[0].User.Name}}
		s.cfg.Catalog.Moderated(name, c.Identity, order, target, in.Reason, now)
		// A persistent room has stored the decision, so it must take effect even if the caller has gone.
		applied := onAllNodes(context.WithoutCancel(ctx), s.cfg.Nodes, kindRemoveListeners, q, s.serveRemoval)
		s.journal.Write(c.QuotaKey.Network, "listener removed", "room", name, "by", c.User.ID, "user", in.User,
			"ban", in.Ban)
		if _, persistent := s.cfg.Catalog.Find(name); in.Ban && !persistent && !slices.Contains(applied, true) {
			return nil, wire.Conflict("the listener was removed but not banned: the room is empty or unavailable")
		}
		return struct{}{}, nil
	}, nil
}

var readRoomParams = wire.ReaderOf[caller.RoomParams]()

// followCloseRoom implements [module.Hooks.Request]. Closing a room also disconnects its named listeners.
func (s *Service) followCloseRoom(c caller.Caller, method string, params json.RawMessage) (func(any), error) {
	if method != "close_room" {
		return nil, nil
	}
	in, _ := readRoomParams(params) // the method rejects malformed params
	name, _ := in.Target(c)
	q := removal{listenerFilter: listenerFilter{Room: name, Except: c.User.ID}}
	return func(any) {
		s.cfg.Tasks.Go(func() { onAllNodes(s.ctx, s.cfg.Nodes, kindRemoveListeners, q, s.serveRemoval) })
	}, nil
}
