package moves

import (
	"context"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
)

type moveParams struct {
	// The destination room.
	Room string `json:"room"`
	// The IDs of up to 500 users to move. By default, everyone but the caller.
	Users []string `json:"users,omitempty"`
	// The source room, a persistent room that the caller moderates. By default, the caller's current room.
	From string `json:"from,omitempty"`
}

// TargetRoom implements [caller.Targeting].
func (in moveParams) TargetRoom() string { return in.From }

// moveResult is the outcome for each user.
type moveResult struct {
	// Users who were asked to move.
	Moved []identity.User `json:"moved"`
	// Users who are disconnected. They move when they reconnect.
	Away []identity.User `json:"away"`
	// Users who were not moved.
	Stayed []stayed `json:"stayed"`
}

type stayed struct {
	User identity.User `json:"user"`
	// The reason.
	Error wire.Error `json:"error"`
}

// move moves participants to another room. It requires a host of the source room or a token with `admin`, and the
// caller must be allowed to join the destination.
func (m *Moves) move(ctx context.Context, c caller.Caller, in moveParams) (caller.Continuation, error) {
	from := in.From
	if from == "" {
		from = c.Seat.Room()
	}
	if err := checkMove(from, in); err != nil {
		return nil, err
	}
	if wait := m.rate.Admit(time.Now(), c.QuotaKey.Network); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	if err := m.cfg.PersistentRooms.MayChange(from, c.QuotaKey); err != nil {
		return nil, err
	}
	return func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, moveTimeout)
		defer cancel()
		if m.cfg.IsEncrypted(ctx, from) {
			return nil, caller.NeedsPlaintext("moving users")
		}
		if err := m.cfg.Admit(ctx, c.Identity, c.QuotaKey.Network, in.Room); err != nil {
			return nil, err
		}
		req := moveRequest{
			ID:    identity.NewID(),
			From:  from,
			To:    in.Room,
			By:    c.User,
			Users: in.Users,
			Rank:  c.ReachIn(from),
		}
		req.Invites = c.May(policy.Invite, caller.Target{Room: in.Room}) == nil ||
			!c.Guest && m.cfg.IsFree(ctx, in.Room)
		return m.broadcast(ctx, c.Identity, req), nil
	}, nil
}

// checkMove validates the params.
func checkMove(from string, in moveParams) error {
	if err := identity.CheckIdentifier("room", in.Room); err != nil {
		return err
	}
	switch {
	case in.Room == from:
		return wire.Invalid("source and destination are the same room")
	case room.IsCall(in.Room), room.IsCall(from):
		return wire.Invalid("cannot move users into or out of a call")
	case len(in.Users) > maxUsers:
		return wire.Invalid("users has %d entries, must be at most %d", len(in.Users), maxUsers)
	case in.Users != nil && len(in.Users) == 0:
		return wire.Invalid("users is empty: omit it to move everyone")
	}
	return nil
}

// broadcast executes a move on all nodes and merges their outcomes.
func (m *Moves) broadcast(ctx context.Context, by identity.Identity, req moveRequest) moveResult {
	all := slices.Concat(m.execute(ctx, req), slices.Concat(rpc.CallAll[[]outcome](ctx, m.cfg.Nodes, kindMove, req)...))

	result := moveResult{Moved: []identity.User{}, Away: []identity.User{}, Stayed: []stayed{}}
	var moved []outcome
	for _, one := range all {
		switch {
		case one.Refused != nil:
			result.Stayed = append(result.Stayed, stayed{one.User, *one.Refused})
			continue
		case one.Away:
			result.Away = append(result.Away, one.User)
		default:
			result.Moved = append(result.Moved, one.User)
		}
		moved = append(moved, one)
	}
	for _, id := range req.Users {
		if !slices.ContainsFunc(all, func(one outcome) bool { return one.User.ID == id }) {
			result.Stayed = append(
				result.Stayed,
				stayed{
					identity.User{ID: id},
					*wire.NotFound("the user is not in the room, or their node did not respond"),
				},
			)
		}
	}
	m.audit(by, req, moved)
	m.cfg.Log.Info("moved", "room", req.From, "to", req.To, "by", req.By.ID, "moved", len(result.Moved),
		"stayed", len(result.Stayed))
	return result
}

// maxAuditEntries limits the users logged individually in a persistent room's audit log. A larger move is one entry.
const maxAuditEntries = 5

func (m *Moves) audit(by identity.Identity, req moveRequest, moved []outcome) {
	now := time.UnixMilli(time.Now().UnixMilli())
	if len(moved) > maxAuditEntries {
		m.cfg.PersistentRooms.Moderated(req.From, by, room.ModerationRequest{Action: room.MoveEveryone}, live.Person{},
			req.To, now)
		return
	}
	for _, one := range moved {
		about := live.Person{Participant: room.Participant{User: one.User.ID, Name: one.User.Name}, Guest: one.Guest}
		m.cfg.PersistentRooms.Moderated(req.From, by, room.ModerationRequest{Action: room.Move}, about, req.To, now)
	}
}
