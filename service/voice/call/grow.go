package call

import (
	"context"
	"errors"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/room"
)

// MaxGroup limits the participants of a group call.
const MaxGroup = 50

func errGroupFull() error {
	return wire.RoomFull.Error("a group call has at most %d participants", MaxGroup)
}

// CheckNodes returns a protocol error while a node of an earlier release would end a group call.
func (rs *Rings) CheckNodes() error {
	if !node.AllHave(rs.cfg.Hub.Nodes.Others(), node.GroupCalls) {
		return wire.Unavailable("group calls need all nodes to be upgraded")
	}
	return nil
}

// privateCall returns the call between two users that has a room, or false if the room is of any other kind.
func (rs *Rings) privateCall(ctx context.Context, name string) (_ Call, is bool, _ error) {
	if _, isOfGroupChat := room.GroupChatOf(name); isOfGroupChat || !room.IsCall(name) {
		return Call{}, false, nil
	}
	c, err := rs.cfg.Calls.find(ctx, callOf(name))
	if errors.Is(err, ErrNoCall) { // a call that has grown is soon forgotten
		return Call{}, false, nil
	}
	return c, err == nil && !c.Grown, asError(err)
}

// HasGrown reports whether a room is that of a call between two users which has become a group call. It is true if that
// cannot be found out.
func (rs *Rings) HasGrown(ctx context.Context, name string) bool {
	if _, isOfGroupChat := room.GroupChatOf(name); isOfGroupChat || !room.IsCall(name) {
		return false
	}
	_, isPrivate, _ := rs.privateCall(ctx, name)
	return !isPrivate
}

// proposeIfPrivate replaces a ring into a call between two users with a proposal to the other party.
func (rs *Rings) proposeIfPrivate(
	ctx context.Context, from caller.Viewer, ring Call, invitee calleeInfo,
) (Call, calleeInfo, error) {
	private, isPrivate, err := rs.privateCall(ctx, ring.Room)
	if err != nil || !isPrivate {
		return ring, invitee, err
	}
	if private.State != Accepted {
		return ring, invitee, wire.Conflict("the call is %s", private.State)
	}
	if err := rs.CheckNodes(); err != nil {
		return ring, invitee, err
	}
	other := private.From
	if other == ring.From {
		other = private.To
	}
	party, err := rs.ringing.reach(ctx, other)
	if err != nil || !party.connected {
		return ring, invitee, wire.Conflict("the other party is not connected")
	}
	rs.pairs.Refund([2]string{ring.From, ring.To}, 1) // the ring that follows counts
	if wait := rs.pairs.Admit(time.Now(), [2]string{ring.From, other}); wait > 0 {
		return ring, invitee, wire.RateLimited(wait)
	}
	about := *ring.Invitation
	about.Adds = &identity.User{ID: ring.To, Name: invitee.name}
	return newRing(from, other, ring.Room, about), party, nil
}

// approveRing agrees to a proposal. The call becomes a group call in the same room, and either party can then `ring`
// others into it.
func (rs *Rings) approveRing(ctx context.Context, c caller.Request, in ringIDParams) (any, error) {
	proposal, err := rs.own(ctx, c.User.ID, in.Ring)
	switch {
	case err != nil:
		return nil, err
	case !proposal.isProposal():
		return nil, wire.Invalid("the ring is no proposal: join its room to accept it")
	case proposal.To != c.User.ID:
		return nil, wire.Forbidden("only the other party can agree")
	case proposal.State != Ringing:
		return nil, wire.Conflict("the ring is already %s", ringStateOf(proposal))
	case c.Seat.Room() != proposal.Room:
		return nil, wire.Conflict("this session is not in the call")
	}
	if err := rs.grow(ctx, proposal.Room); err != nil {
		return nil, err
	}
	return rs.conclude(ctx, proposal, Ended)
}

// grow ends a call between two users and leaves them in its room.
func (rs *Rings) grow(ctx context.Context, name string) error {
	c, isPrivate, err := rs.privateCall(ctx, name)
	if err != nil || !isPrivate {
		return err
	}
	if c.State == Accepted {
		c.Grown = true
		if c, _, err = rs.cfg.Calls.transition(ctx, c, Ended); err != nil {
			return asError(err)
		}
	}
	if !c.Grown {
		return wire.Conflict("the call is already %s", c.State)
	}
	return nil
}

// AdmitToCall returns an error unless a session may join the room of a call that two users have started. Once that has
// grown, it admits its participants, who may reconnect, and those who are being rung into it.
func (rs *Rings) AdmitToCall(ctx context.Context, who *online.Client, name string, takeOver bool) error {
	refusal := rs.cfg.Calls.Admit(ctx, who, name, takeOver)
	if refusal == nil {
		return nil
	}
	if _, isPrivate, _ := rs.privateCall(ctx, name); isPrivate || !identity.IsID(callOf(name)) {
		return refusal
	}
	inside, err := rs.cfg.Rooms.Participants(ctx, name)
	switch {
	case err != nil:
		return err
	case includes(inside, who.User):
		return nil
	case len(inside) == 0 || len(rs.into(name, who.User)) == 0:
		return refusal
	case len(inside) >= MaxGroup:
		return errGroupFull()
	}
	return nil
}
