package caller

import (
	"encoding/json"
	"reflect"
	"strings"

	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Guard applies the access policy. Package api/access implements it. Its methods do not block, but may take a room's
// lock.
type Guard interface {
	// Check returns a protocol error unless the user may do the action. seat is nil for a user without a session.
	Check(who Viewer, seat Seat, action policy.Action, on Target) error
	// RankIn returns the user's rank in a room, which their decisions there record, or on the server for "".
	RankIn(who Viewer, seat Seat, room string) policy.Rank
	// ReachIn is like RankIn for the highest rank that the user may overrule.
	ReachIn(who Viewer, seat Seat, room string) policy.Rank
	// IssuerOf describes the user as the issuer of a credential for a room. A personal one ends with their password.
	IssuerOf(who Viewer, seat Seat, room string, personal bool) policy.Issuer
	// CountPosts counts against a newcomer's posting rate, or returns a protocol error if that is exceeded.
	CountPosts(who Viewer, posts int) error
}

// Target is what an action applies to. All fields are optional.
type Target struct {
	// Room defaults to the caller's current room. Actions without a room ignore it.
	Room string
	// Recipient is a user whom the action reaches, and Approach says how. Set them wherever text or a membership reaches
	// one user, so that blocks, privacy settings and the token's limits apply.
	Recipient string
	Approach  policy.Approach
	// Rank is that of a user whom the action restricts, and DecidedBy that behind a decision which it lifts.
	Rank, DecidedBy policy.Rank
	// Staff is [policy.Target.Staff].
	Staff bool
}

// May returns a protocol error unless the caller may do an action. The method's declared action has been checked
// already. Use it for what only the handler can know, such as a message's author.
func (c Caller) May(action policy.Action, on Target) error {
	return c.Guard.Check(c.Viewer(), c.Seat, action, on)
}

// RankIn returns the caller's rank in a room, which their decisions record.
func (c Caller) RankIn(room string) policy.Rank { return c.Guard.RankIn(c.Viewer(), c.Seat, room) }

// ReachIn returns the highest rank that the caller may overrule in a room.
func (c Caller) ReachIn(room string) policy.Rank { return c.Guard.ReachIn(c.Viewer(), c.Seat, room) }

// AsIssuer describes the caller as the issuer of a credential for a room.
func (c Caller) AsIssuer(room string) policy.Issuer {
	return c.Guard.IssuerOf(c.Viewer(), c.Seat, room, false)
}

// ActingFor is like AsIssuer for a credential that acts for the account, so that a new password revokes it.
func (c Caller) ActingFor(room string) policy.Issuer {
	return c.Guard.IssuerOf(c.Viewer(), c.Seat, room, true)
}

// Escalating params can ask for more than their method's declared action, which must then be the least that it does.
type Escalating interface {
	// Escalation returns the action that the params ask for in addition, or "".
	Escalation(c Caller) policy.Action
}

// Validating params are checked before the policy, so that a malformed request gets the same error from every caller.
type Validating interface {
	// Validate returns a protocol error for params that make no sense.
	Validate() error
}

// Targeting params name the room that they act on otherwise than in `room`.
type Targeting interface {
	// TargetRoom returns the room, or "" for the caller's current one.
	TargetRoom() string
}

// Weighted params count otherwise than as one post, if their action [policy.Action.IsPosting].
type Weighted interface {
	// Weight returns the number of posts.
	Weight() int
}

// gateOf returns the check that precedes a method's handler. It panics if the action has no rule.
func gateOf[P any](action policy.Action) func(Caller, P) error {
	wire.MustHaveRule(action)
	var roomField []int
	for _, field := range reflect.VisibleFields(reflect.TypeFor[P]()) {
		if name, _, _ := strings.Cut(
			field.Tag.Get("json"),
			",",
		); name == "room" &&
			field.Type.Kind() == reflect.String {
			roomField = field.Index
		}
	}
	return func(c Caller, in P) error {
		if validating, is := any(in).(Validating); is {
			if err := validating.Validate(); err != nil {
				return err
			}
		}
		var on Target
		if targeting, is := any(in).(Targeting); is {
			on.Room = targeting.TargetRoom()
		} else if roomField != nil {
			on.Room = reflect.ValueOf(in).FieldByIndex(roomField).String()
		}
		posting := action.IsPosting()
		if escalating, is := any(in).(Escalating); is {
			if further := escalating.Escalation(c); further != "" {
				if err := c.May(further, on); err != nil {
					return err
				}
				posting = posting || further.IsPosting()
			}
		}
		if err := c.May(action, on); err != nil || !posting {
			return err
		}
		if weighted, is := any(in).(Weighted); is {
			return c.Guard.CountPosts(c.Viewer(), weighted.Weight())
		}
		return c.Guard.CountPosts(c.Viewer(), 1)
	}
}

// permittedParams returns the only way from a request to its handler's params, which leads through the access policy.
func permittedParams[P any](action policy.Action) func(Caller, json.RawMessage) (P, error) {
	read, gate := wire.ReaderOf[P](), gateOf[P](action)
	return func(c Caller, params json.RawMessage) (P, error) {
		in, err := read(params)
		if err != nil {
			return in, err
		}
		return in, gate(c, in)
	}
}
