package call

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/room"
)

const (
	// ringPrefix starts the ID of a ring, which tells it from that of a call.
	ringPrefix = "ring-"
	// maxShownUsers limits the participants that a ring names.
	maxShownUsers = 5
	// ringsPerSender lets a user call the largest group chat twice within [FinishedRetention].
	ringsPerSender = 100
	// Each node lets a user ring another one ringsPerPair times, and then once per ringInterval.
	ringsPerPair = 5
	ringInterval = time.Minute
)

// IsRing reports whether an ID is that of a ring.
func IsRing(id string) bool { return strings.HasPrefix(id, ringPrefix) }

// RingLimits are the limits of the store of rings.
func RingLimits(grace time.Duration) Limits {
	limits := DefaultLimits(grace)
	limits.PerCaller = ringsPerSender
	return limits
}

// Invitation is what a ring says about its room when it starts. It is stored, and sent between nodes.
type Invitation struct {
	Title        string          `json:"title,omitempty"`
	People       []identity.User `json:"people"` // the first of the participants
	Participants int             `json:"participants"`
	// Adds makes the ring a proposal: it asks the other party of a call whether this user may be rung into it.
	Adds *identity.User `json:"adds,omitempty"`
}

func (c Call) isProposal() bool { return c.Invitation != nil && c.Invitation.Adds != nil }

// Rooms are the rooms that rings invite to. Methods with a context may wait for other nodes, and return protocol errors.
type Rooms interface {
	// Participants returns the users in a room, in join order.
	Participants(ctx context.Context, room string) ([]identity.User, error)
	// Describe returns a persistent room's display name, and whether it has no voice.
	Describe(room string) (title string, textOnly bool)
	// Admit returns the error that a user would get for joining a room that is not a call's.
	Admit(ctx context.Context, who caller.Viewer, room string) error
}

// RingConfig holds the dependencies of Rings. Of Config, the fields for a call's room and for the backend are unused.
type RingConfig struct {
	Config

	Calls *Calls
	Rooms Rooms
	// Account returns the identity that a user's devices have, if the user has an active account. It must not block.
	Account func(user string) (identity.Identity, bool)
	// GroupChat returns the display name of a group chat, or a protocol error unless a user is its member. It is nil
	// without a database.
	GroupChat func(ctx context.Context, conversation, user string) (title string, err error)
}

// Rings invites users to the room that the sender is in. A ring is a call of its own set, so it has the same devices,
// timeouts and privacy rules. The user accepts it by joining the room. It is safe for concurrent use.
type Rings struct {
	cfg     RingConfig
	ringing *Calls
	pairs   *quota.Limiter[[2]string] // by sender and recipient
}

// NewRings starts the service, which runs until ctx is done.
func NewRings(ctx context.Context, cfg RingConfig) *Rings {
	rs := &Rings{cfg: cfg, pairs: quota.NewLimiter[[2]string](ringInterval, ringsPerPair)}
	shared := cfg.Config
	shared.Changed = rs.changed
	shared.Finished = rs.finished
	shared.Refused = rs.refused
	rs.ringing = start(ctx, shared, kindRing, RingLimits(cfg.Grace))
	rs.ringing.frameFor = ringFrameFor
	rs.ringing.delivered = rs.acceptIfJoined
	rpc.Handle(cfg.Hub.Nodes, kindAdmitted, rs.handleAdmitted)
	return rs
}

// changed passes on the states of a ring that may be pushed.
func (rs *Rings) changed(c Call) {
	if !c.isProposal() {
		c.State = ringStateOf(c)
		rs.cfg.Changed(c)
	}
}

// hasOwnRecord reports whether a ring is noted in the conversation of its two users. A group chat notes its call once.
func (c Call) hasOwnRecord() bool {
	_, isOfGroupChat := room.GroupChatOf(c.Room)
	return !isOfGroupChat && !c.isProposal()
}

func (rs *Rings) finished(c Call, _ time.Duration) {
	if rs.cfg.Finished != nil && c.hasOwnRecord() {
		rs.cfg.Finished(c, 0)
	}
}

func (rs *Rings) refused(by caller.Caller, c Call) {
	if rs.cfg.Refused != nil && c.hasOwnRecord() {
		rs.cfg.Refused(by, c)
	}
}

// newRing returns a ring that is not stored yet.
func newRing(from caller.Viewer, to, name string, about Invitation) Call {
	return Call{
		ID: ringPrefix + identity.NewID(), From: from.User.ID, FromName: from.User.Name, To: to, Media: "audio",
		Room: name, State: Ringing, Network: from.Network, Invitation: &about,
	}
}

func invitationOf(title string, inside []identity.User) Invitation {
	return Invitation{Title: title, People: inside[:min(len(inside), maxShownUsers)], Participants: len(inside)}
}

func includes(users []identity.User, id string) bool {
	return slices.ContainsFunc(users, func(user identity.User) bool { return user.ID == id })
}

// permit returns a protocol error unless a user may ring another now.
func (rs *Rings) permit(from caller.Viewer, to string) error {
	if err := rs.cfg.Access.Check(from, nil, policy.Call, caller.Target{Recipient: to}); err != nil {
		return err
	}
	if wait := rs.pairs.Admit(time.Now(), [2]string{from.User.ID, to}); wait > 0 {
		return wire.RateLimited(wait)
	}
	return nil
}

// reach finds a user whose devices can ring. The error is a protocol error.
func (rs *Rings) reach(ctx context.Context, user string) (calleeInfo, error) {
	if rs.cfg.Privacy.DoNotDisturb(user) {
		return calleeInfo{}, doNotDisturb()
	}
	callee, err := rs.ringing.reach(ctx, user)
	if err != nil {
		return callee, err
	}
	calls, _ := rs.cfg.Calls.load(ctx, user) // without the store, a busy user is rung
	if slices.ContainsFunc(calls, func(c Call) bool { return c.State == Accepted }) {
		return callee, asError(ErrBusy)
	}
	return callee, nil
}

// place stores a ring and notifies the devices of both users. reply is called before that.
func (rs *Rings) place(ctx context.Context, c Call, callee calleeInfo, reply func(RingResult)) error {
	c.ToName, c.Expires = callee.name, time.Now().Add(ringTimeout).Truncate(time.Millisecond)
	err := rs.ringing.create(ctx, c, callee.local)
	switch {
	case errors.Is(err, ErrExists):
		return wire.Conflict("one of you is already ringing the other")
	case err != nil:
		return asError(err)
	}
	reply(RingResult{ringObjectOf(c)})
	rs.ringing.announce(c)
	rs.ApplyPrivacy(c.To) // a block may have arrived meanwhile
	return nil
}

// acceptIfJoined stops a ring whose recipient has joined the room before it reached their node. Only that node can tell,
// since the sender's replica of the room may lag.
func (rs *Rings) acceptIfJoined(c Call) {
	if c.State != Ringing {
		return
	}
	for _, client := range rs.cfg.Hub.Of(c.To) {
		if c.invites(client.User, client.Seat.Room()) {
			rs.stopLater(c, Ended)
			return
		}
	}
}

// RingAll rings users into the sender's room, which they may enter. It skips those who cannot be rung, and does not
// block.
func (rs *Rings) RingAll(from caller.Viewer, name, title string, inside []identity.User, users []string) {
	for _, user := range users {
		if includes(inside, user) || rs.permit(from, user) != nil {
			continue
		}
		rs.cfg.Tasks.Go(func() {
			ctx := rs.ringing.ctx
			callee, err := rs.reach(ctx, user)
			if err == nil {
				err = rs.place(ctx, newRing(from, user, name, invitationOf(title, inside)), callee, func(RingResult) {})
			}
			if err != nil {
				rs.cfg.Log.Debug("a member of a group chat was not rung", "user", user, "err", err)
			}
		})
	}
}

// ApplyPrivacy stops the rings that a user's blocks or status no longer allow. It does not block.
func (rs *Rings) ApplyPrivacy(user string) { rs.ringing.ApplyPrivacy(user) }

// into returns the rings that invite a local user to a room. It does not block.
func (rs *Rings) into(name, user string) []Call {
	table := rs.ringing.table
	table.mu.Lock()
	defer table.mu.Unlock()
	return slices.DeleteFunc(table.ofUser(user, time.Now()), func(c Call) bool { return !c.invites(user, name) })
}

func (c Call) invites(user, name string) bool {
	return c.To == user && c.Room == name && !c.isProposal()
}

// stopLater finishes a ring. It does not block.
func (rs *Rings) stopLater(c Call, to State) {
	rs.cfg.Tasks.Go(func() {
		if _, _, err := rs.ringing.finish(rs.ringing.ctx, c, to); err != nil {
			rs.cfg.Log.Debug("failed to stop a ring", "err", err) // it will time out
		}
	})
}

// Left cancels the rings of a user who has left their room. It does not block, and may be called with a room's lock.
func (rs *Rings) Left(name, user string) {
	rs.cfg.Tasks.Go(func() {
		for _, c := range rs.ringing.table.ringingFrom(user) {
			if c.Room == name {
				rs.stopLater(c, Cancelled)
			}
		}
	})
}

// Withdraw cancels the rings that invite a user, on any node, to a room that they may no longer enter.
func (rs *Rings) Withdraw(ctx context.Context, name, user string) {
	rings, _ := rs.ringing.load(ctx, user)
	for _, c := range rings {
		if c.invites(user, name) {
			rs.stopLater(c, Cancelled)
		}
	}
}
