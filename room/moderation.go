package room

import (
	"fmt"
	"time"

	"hubbub/internal/policy"
)

// Action is the kind of a ModerationRequest.
type Action string

// Actions. The values are part of the protocol.
const (
	Mute    Action = "mute"   // they may unmute themselves
	Remove  Action = "remove" // they may join again, unless the room is locked
	Ban     Action = "ban"    // they may not rejoin while the room exists
	SetRole Action = "role"
	Lock    Action = "lock"   // newcomers may not join; no Target
	Unlock  Action = "unlock" // no Target

	ServerMute   Action = "server_mute"   // only a moderator can undo it
	ServerUnmute Action = "server_unmute" // they stay muted until they unmute themselves

	LowerHand    Action = "lower_hand"
	MuteEveryone Action = "mute_everyone" // except hosts and the moderator; no Target

	OpenInvites  Action = "open_invites"  // everyone in the room may invite; no Target
	CloseInvites Action = "close_invites" // only hosts may invite; no Target

	// Moderate does not handle these two: a moved client leaves the room by itself.
	Move         Action = "move"          // to another room
	MoveEveryone Action = "move_everyone" // no Target
)

// ModerationRequest is one moderation action. It is sent between nodes as JSON.
type ModerationRequest struct {
	By     string // moderator's participant ID; "" for an admin outside the room
	Admin  bool   // authorized by a token or an operator, regardless of the role of By
	Target string // participant id
	Action Action
	Role   Role // for SetRole
	// ByUser is the moderator's user ID, if known.
	ByUser string `json:",omitempty"`
	// ByModerator means that the request is from a server moderator, who may lift their own server mute.
	ByModerator bool `json:",omitempty"`
	// TargetUser is the user of a ServerUnmute, in case they are not in the room.
	TargetUser string `json:",omitempty"`
	// Rank is the moderator's. It is 0 in requests of the server itself and of earlier releases, which lift anything.
	Rank policy.Rank `json:",omitempty"`
	// Reach is the highest rank whose decisions the moderator may lift, if that is above Rank.
	Reach policy.Rank `json:",omitempty"`
	// Closing marks a Remove that is part of closing the room. It changes only the reason that the client gets.
	Closing bool `json:",omitempty"`
}

// CheckLift returns ErrForbidden if the request may not lift a decision of the given rank.
func (o ModerationRequest) CheckLift(decidedBy policy.Rank) error {
	if o.Rank != 0 && !policy.MayLift(max(o.Rank, o.Reach), decidedBy) {
		return fmt.Errorf("%w: only %s may lift this decision", ErrForbidden, decidedBy)
	}
	return nil
}

// Moderate performs a moderation request. Hosts and admins may moderate anyone, but cannot remove or ban themselves. A
// no-op succeeds without an event.
//
// It fails with ErrForbidden (the caller is neither host nor admin, ranks below the decision that they would lift, or
// the room would lose its only possible host), ErrNotFound (unknown target) or ErrInvalid (unknown action or role, or self-removal).
func (r *Room) Moderate(now time.Time, o ModerationRequest) ([]Event, error) {
	by := r.byID[o.By]
	if !o.Admin && (by == nil || by.Role != Host) {
		return nil, fmt.Errorf("%w: only hosts can moderate", ErrForbidden)
	}
	switch o.Action {
	case Lock, Unlock:
		return r.setLocked(now, o.Action == Lock), nil
	case OpenInvites, CloseInvites:
		return r.setInviting(now, o.Action == OpenInvites), nil
	case MuteEveryone:
		return r.muteEveryone(by), nil
	default:
	}
	target, ok := r.byID[o.Target]
	if !ok && o.Action == ServerUnmute && o.TargetUser != "" {
		return r.liftAbsentMute(now, o)
	}
	if !ok {
		return nil, fmt.Errorf("moderating %q: %w", o.Target, ErrNotFound)
	}
	switch o.Action {
	case Mute:
		next := target.Participant
		next.Muted = true
		return r.update(target, next), nil
	case ServerMute, ServerUnmute:
		return r.setServerMute(now, target, o)
	case LowerHand:
		next := target.Participant
		next.Hand, next.HandSince = false, time.Time{}
		return r.update(target, next), nil
	case SetRole:
		return r.setRole(now, by, target, o)
	case Remove, Ban:
		if by == target {
			return nil, fmt.Errorf("%w: cannot %s yourself", ErrInvalid, o.Action)
		}
		return r.expel(now, target, o), nil
	default:
	}
	return nil, fmt.Errorf("%w action %q", ErrInvalid, o.Action)
}

// muteEveryone also mutes listeners, so that one who is later promoted stays muted. It spares streams.
func (r *Room) muteEveryone(by *member) []Event {
	var events []Event
	for _, m := range r.members {
		if m == by || m.Role == Host || r.broadcast.IsStream(m.ID) {
			continue
		}
		next := m.Participant
		next.Muted = true
		events = append(events, r.update(m, next)...)
	}
	return events
}

func (r *Room) expel(now time.Time, target *member, o ModerationRequest) []Event {
	reason := Removed
	if o.Action == Ban {
		reason = Banned
		r.decide(now, target, StateBanned, o.Rank)
	}
	r.keepOut(target.User)
	return append(r.remove(target, reason), r.ensureHost(nil)...)
}

// setRole changes a participant's role. A demotion to listener persists across rejoins until a moderator assigns
// another role, except when hosts demote themselves.
func (r *Room) setRole(now time.Time, by, target *member, o ModerationRequest) ([]Event, error) {
	role := o.Role
	if !role.Valid() {
		return nil, fmt.Errorf("%w role %q", ErrInvalid, role)
	}
	// Otherwise the host, as the only speaker, would immediately be promoted again.
	if target.Role == Host && role == Speaker && r.cfg.Guests && target.granted == "" && !r.hasOtherHost(target) {
		return nil, fmt.Errorf("%w: a room needs a host, and there is no other speaker", ErrForbidden)
	}
	earlier := r.DecisionAbout(target.User)
	if err := o.CheckLift(earlier.Rank); err != nil && earlier.Deposed && role == Host {
		return nil, err
	}
	switch {
	case role != Listener:
		if d := r.decided(target.User, target.guestOrigin()); d.State == StateListenOnly {
			if err := o.CheckLift(d.Rank); err != nil {
				return nil, err
			}
			r.decide(now, target, StateUnrestricted, o.Rank)
		}
	case by != target && target.Role != Listener:
		r.decide(now, target, StateListenOnly, o.Rank)
	}
	// Not for a request of an earlier release, whose node does not record it.
	if deposed := role == Speaker && target.Role == Host && by != target; o.Rank != 0 &&
		(deposed || role == Host && earlier.Deposed) {
		d := Decision{User: target.User, State: StateUnrestricted, Time: now, Deposed: deposed}
		if deposed {
			d.Rank = o.Rank
		}
		r.decisions.add(d)
	}
	next := target.Participant
	next.Role = role
	return append(r.update(target, next), r.ensureHost(target)...), nil
}

// ensureHost promotes a speaker if a guest room has no host. It picks the earliest joiner, preferring connected
// speakers to reconnecting ones. last, if not nil, just stepped down and is the last resort.
//
// Every command that can remove the last host or add a speaker ends with it, so a guest room lacks a host only while it
// has no eligible speaker.
func (r *Room) ensureHost(last *member) []Event {
	if !r.cfg.Guests || r.hasHost() {
		return nil
	}
	var next *member
	for _, m := range r.members {
		if r.mayBePromoted(m) && (next == nil || promotionRank(m, last) < promotionRank(next, last)) {
			next = m
		}
	}
	if next == nil {
		return nil
	}
	host := next.Participant
	host.Role = Host
	return r.update(next, host)
}

// promotionRank orders host candidates. The lowest rank wins; ties go to the earliest joiner.
func promotionRank(m, last *member) int {
	switch {
	case m == last:
		return 2
	case m.State != Active:
		return 1
	default:
		return 0
	}
}

// mayBePromoted reports whether m may become host automatically.
func (r *Room) mayBePromoted(m *member) bool {
	return r.cfg.Guests && m.Role == Speaker && m.granted == "" && !(r.skipsTimedOut && m.Restriction == InTimeout)
}

// SkipTimedOut sets whether the following commands pass over timed-out users when they choose a host. All replicas must
// agree on it for each command.
func (r *Room) SkipTimedOut(skip bool) { r.skipsTimedOut = skip }

// HasTimedOut reports whether a participant is timed out.
func (r *Room) HasTimedOut() bool {
	for _, m := range r.members {
		if m.Restriction == InTimeout {
			return true
		}
	}
	return false
}

func (r *Room) hasHost() bool {
	for _, m := range r.members {
		if m.Role == Host {
			return true
		}
	}
	return false
}

// hasOtherHost reports whether another member is a host or could be promoted.
func (r *Room) hasOtherHost(without *member) bool {
	for _, m := range r.members {
		if m != without && (m.Role == Host || r.mayBePromoted(m)) {
			return true
		}
	}
	return false
}
