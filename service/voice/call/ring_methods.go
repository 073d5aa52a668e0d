package call

import (
	"context"
	"errors"
	"net/http"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/task"
	"hubbub/room"
)

// Module returns the ring methods, and accepts a user's rings when they join the room.
func (rs *Rings) Module() module.Module {
	return module.Module{
		Topic: "Whispers and calls",
		Methods: []caller.Method{
			caller.ServeInline[RingResult]("ring", policy.Call, rs.ringUser, wire.NeedsConnection),
			caller.ServeInline[RingResult]("stop_ring", policy.Attend, rs.stopRing, wire.NeedsConnection),
			caller.ServeInline[RingResult]("approve_ring", policy.Attend, rs.approveRing, wire.NeedsConnection),
		},
		Notifications: []wire.NotificationSpec{noticeRing.Spec()},
		Hooks: module.Hooks{
			Joined: func(_ context.Context, c *online.Client, name string, _ bool) {
				for _, ring := range rs.into(name, c.User) {
					rs.stopLater(ring, Ended)
				}
			},
			GrantsChanged: func(*online.Client) { task.Wake(rs.ringing.stale) },
		},
	}
}

type ringParams struct {
	// The ID of the user to ring.
	To string `json:"to"`
}

// ringUser rings all of a user's devices, and invites them to the caller's room. In a call between two users, it asks
// the other party first, and the result is that proposal.
func (rs *Rings) ringUser(ctx context.Context, c caller.Request, in ringParams) (any, error) {
	if err := identity.CheckIdentifier("to", in.To); err != nil {
		return nil, err
	}
	ring, err := rs.compose(ctx, c.Caller, in.To)
	if err != nil {
		return nil, err
	}
	if err := rs.permit(c.Viewer(), in.To); err != nil {
		return nil, err
	}
	callee, err := rs.invitee(ctx, c.Caller, ring)
	if err != nil {
		return nil, err
	}
	ring, callee, err = rs.proposeIfPrivate(ctx, c.Viewer(), ring, callee)
	if err != nil {
		return nil, err
	}
	err = rs.place(ctx, ring, callee, func(r RingResult) {
		c.Reply(r)
		c.LogAction("ring", "ring", ring.ID, "from", ring.From, "to", ring.To)
	})
	rs.ringing.reportUnreached(c.Caller, ring, err)
	return nil, err
}

// compose returns a ring into the caller's room, or a protocol error if that room cannot have one for this user.
func (rs *Rings) compose(ctx context.Context, c caller.Caller, to string) (Call, error) {
	name := c.Seat.Room()
	title, textOnly := rs.cfg.Rooms.Describe(name)
	switch {
	case to == c.User.ID:
		return Call{}, wire.Invalid("to is the caller")
	case name == "":
		return Call{}, wire.Conflict("not in a room: join one first")
	case textOnly:
		return Call{}, wire.Conflict("this room has no voice")
	case c.Seat.Encrypted():
		return Call{}, caller.NeedsPlaintext("ringing")
	}
	inside, err := rs.cfg.Rooms.Participants(ctx, name)
	switch {
	case err != nil:
		return Call{}, err
	case includes(inside, to):
		return Call{}, wire.Conflict("the user is already in the room")
	case room.IsCall(name) && len(inside) >= MaxGroup:
		return Call{}, errGroupFull()
	}
	return newRing(c.Viewer(), to, name, invitationOf(title, inside)), nil
}

// invitee finds the recipient of a ring, who must be able to join its room. One who cannot be rung has missed it.
func (rs *Rings) invitee(ctx context.Context, c caller.Caller, ring Call) (callee calleeInfo, err error) {
	conversation, isOfGroupChat := room.GroupChatOf(ring.Room)
	switch {
	case isOfGroupChat:
		ring.Invitation.Title, err = rs.cfg.GroupChat(ctx, conversation, ring.To)
		if refusal, is := errors.AsType[*wire.Error](err); is && refusal.Code == http.StatusNotFound {
			err = errNoAccess()
		}
	case !room.IsCall(ring.Room):
		err = rs.checkAdmission(ctx, admissionRequest{User: ring.To, Room: ring.Room})
	}
	if err == nil {
		callee, err = rs.reach(ctx, ring.To)
	} else {
		ring.Room, ring.Invitation = "", &Invitation{} // the record must not name a room that is closed to them
	}
	rs.ringing.reportUnreached(c, ring, err)
	return callee, err
}

type ringIDParams struct {
	// The ring's id.
	Ring string `json:"ring"`
}

// stopRing declines a ring on all of the recipient's devices, or cancels it for its sender.
func (rs *Rings) stopRing(ctx context.Context, c caller.Request, in ringIDParams) (any, error) {
	return rs.Stop(ctx, c.User.ID, in.Ring)
}

// Stop declines or cancels one of a user's rings.
func (rs *Rings) Stop(ctx context.Context, user, id string) (RingResult, error) {
	ring, err := rs.own(ctx, user, id)
	if err != nil {
		return RingResult{}, err
	}
	if ring.To == user {
		return rs.conclude(ctx, ring, Declined)
	}
	return rs.conclude(ctx, ring, Cancelled)
}

// conclude finishes a ring, or returns a protocol error if it has stopped.
func (rs *Rings) conclude(ctx context.Context, ring Call, to State) (RingResult, error) {
	changed := false
	if ring.State == Ringing {
		var err error
		if ring, changed, err = rs.ringing.finish(ctx, ring, to); err != nil {
			return RingResult{}, asError(err)
		}
	}
	if !changed {
		return RingResult{}, wire.Conflict("the ring is already %s", ringStateOf(ring))
	}
	return RingResult{ringObjectOf(ring)}, nil
}

// Find returns one of a user's rings.
func (rs *Rings) Find(ctx context.Context, user, id string) (RingResult, error) {
	ring, err := rs.own(ctx, user, id)
	if err != nil {
		return RingResult{}, err
	}
	return RingResult{ringObjectOf(ring)}, nil
}

// own returns a ring from or to a user. To anyone else it does not exist.
func (rs *Rings) own(ctx context.Context, user, id string) (Call, error) {
	ring, err := rs.ringing.find(ctx, id)
	if errors.Is(err, ErrNoCall) || err == nil && !ring.Involves(user) {
		return Call{}, wire.NotFound("no such ring")
	}
	return ring, asError(err)
}
