package phone

import (
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/room"
)

var errTextOnly = wire.Conflict("a text-only room has no phone callers")

// dialInResult is a DialIn of the protocol: how to join a room by phone.
type dialInResult struct {
	// The numbers to call, as the operator wrote them. It may be empty.
	Numbers []string `json:"numbers"`
	// Ten digits; absent while dial-in is off.
	PIN string `json:"pin,omitempty"`
	// The caller may use `set_dial_in`.
	Host bool `json:"host"`
	// The beginnings of the numbers that the caller may pass to `call_phone`; empty if there are none.
	Prefixes []string `json:"prefixes"`
}

func (s *Service) dialInOf(ctx context.Context, c caller.Caller, name string, hosts bool) dialInResult {
	result := dialInResult{
		Numbers:  append([]string{}, s.cfg.Numbers...),
		PIN:      s.pins.of(ctx, name),
		Host:     hosts,
		Prefixes: []string{},
	}
	if hosts && !c.Guest {
		result.Prefixes = append(result.Prefixes, s.cfg.DialPrefixes...)
	}
	return result
}

// authorize reports whether the caller hosts a room, and returns an error unless they may at least invite to it.
func (cfg *Config) authorize(c caller.Caller, name string) (hosts bool, err error) {
	if err := identity.CheckIdentifier("room", name); err != nil {
		return false, err
	}
	own, err := c.Seat.Participant()
	inside := err == nil && c.Seat.Room() == name
	hosts = inside && own.Role == room.Host || c.Grants.Admin || cfg.Catalog.MayModerate(name, c.Identity)
	switch {
	case room.IsCall(name):
		return false, wire.Forbidden("nobody can be invited to a call")
	case !hosts && (!inside || !c.Seat.MayInvite() && !cfg.IsOpen(name)):
		return false, wire.Forbidden("only hosts may invite to this room")
	}
	return hosts, nil
}

// authorizeHost returns an error unless the caller may let phones into a room.
func (s *Service) authorizeHost(c caller.Caller, name string) error {
	hosts, err := s.cfg.authorize(c, name)
	if err == nil && !hosts {
		return wire.Forbidden("only hosts can let phones into this room")
	}
	return err
}

// checkOpen returns an error if phones cannot take part in a room.
func (s *Service) checkOpen(ctx context.Context, name string) error {
	if r, _ := s.cfg.Catalog.Find(name); r.TextOnly {
		return errTextOnly
	}
	if s.cfg.Rooms.Encrypted(ctx, name) {
		return caller.NeedsPlaintext("joining by phone")
	}
	return nil
}

type dialInParams struct {
	// The room's name.
	Room string `json:"room"`
}

// dialIn returns the numbers and the PIN with which phones join a room. Allowed for whoever may `invite` to it, and
// for all participants of a room that guests can join without an invitation.
func (s *Service) dialIn(ctx context.Context, c caller.Caller, in dialInParams) (caller.Continuation, error) {
	hosts, err := s.cfg.authorize(c, in.Room)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		if _, err := s.pins.locate(ctx, in.Room); err != nil {
			return nil, err
		}
		return s.dialInOf(ctx, c, in.Room, hosts), nil
	}, nil
}

type setDialInParams struct {
	// The room's name.
	Room string `json:"room"`
	// False revokes the PIN; callers who are in the room stay. Switching it on again creates a new one.
	Enabled bool `json:"enabled"`
}

// Escalation implements [caller.Escalating].
func (in setDialInParams) Escalation(caller.Caller) policy.Action {
	if in.Enabled {
		return policy.Broadcast
	}
	return ""
}

// setDialIn switches dial-in on or off for a room. Allowed for its hosts and tokens with `admin`. An ephemeral room's
// PIN ends with the room.
func (s *Service) setDialIn(ctx context.Context, c caller.Caller, in setDialInParams) (caller.Continuation, error) {
	if err := s.authorizeHost(c, in.Room); err != nil {
		return nil, err
	}
	return func() (any, error) {
		change := s.pins.disable
		if in.Enabled {
			if err := s.checkOpen(ctx, in.Room); err != nil {
				return nil, err
			}
			change = s.pins.enable
		}
		if err := change(ctx, in.Room, c.QuotaKey.Network); err != nil {
			return nil, err
		}
		return s.dialInOf(ctx, c, in.Room, true), nil
	}, nil
}

type callPhoneParams struct {
	// The room's name.
	Room string `json:"room"`
	// Digits after an optional `+`. Spaces, dashes, dots, slashes and parentheses are ignored.
	Number string `json:"number"`
}

// callPhone calls a number and invites it into a room, whether or not dial-in is on. Allowed for the room's hosts except
// guests, and for tokens with `admin`. The outcome follows in `phone_call` notifications.
func (s *Service) callPhone(ctx context.Context, c caller.Caller, in callPhoneParams) (caller.Continuation, error) {
	if err := s.authorizeHost(c, in.Room); err != nil {
		return nil, err
	}
	if c.Guest {
		return nil, wire.Forbidden("guests cannot place phone calls: sign in")
	}
	number, ok := ParseNumber(in.Number)
	if !ok {
		return nil, wire.Invalid("number must be 1 to %d digits after an optional +", maxDigits)
	}
	if err := s.mayDial(number); err != nil {
		return nil, err
	}
	return func() (any, error) {
		if err := s.checkOpen(ctx, in.Room); err != nil {
			return nil, err
		}
		to, err := s.pins.locate(ctx, in.Room)
		if err != nil {
			return nil, err
		}
		q := dialRequest{ID: identity.NewID(), By: c.User.ID, Number: number, To: to}
		return q.object(stateCalling, ""), s.dial(ctx, q)
	}, nil
}

type cancelPhoneCallParams struct {
	// The call's ID.
	Call string `json:"call"`
}

// cancelPhoneCall hangs up a call that this user has placed.
func (s *Service) cancelPhoneCall(
	ctx context.Context, c caller.Caller, in cancelPhoneCallParams,
) (caller.Continuation, error) {
	return func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
		defer cancel()
		q := cancelRequest{ID: in.Call, By: c.User.ID}
		found, _ := s.serveCancel(ctx, s.cfg.Nodes.Self(), q) // never fails
		if !found &&
			(s.cfg.Nodes.IsStandalone() || !slices.Contains(rpc.CallAll[bool](ctx, s.cfg.Nodes, kindCancel, q), true)) {
			return nil, wire.NotFound("no such call")
		}
		return struct{}{}, nil
	}, nil
}
