package moderation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
)

type moderateParams struct {
	caller.RoomParams

	// The participant ID. Optional if `user` is given.
	Participant string `json:"participant,omitempty"`
	// Their user id.
	User   string      `json:"user,omitempty"`
	Action room.Action `json:"action" enum:"mute,server_mute,server_unmute,lower_hand,remove,ban,role"`
	// The new one; needed for the action `role`.
	Role room.Role `json:"role,omitempty" enum:"host,speaker,listener"`
	// For a persistent room's audit log.
	Reason string `json:"reason,omitempty"`
}

// Validate implements [caller.Validating].
func (in moderateParams) Validate() error {
	switch {
	case in.Action == room.SetRole && in.Role == "":
		return wire.InvalidParams("role is missing")
	case in.Participant == "" && in.User == "":
		return wire.InvalidParams("participant is missing")
	case in.User == "":
		return nil
	}
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return err
	}
	return nil
}

// Escalation implements [caller.Escalating].
func (in moderateParams) Escalation(caller.Caller) policy.Action {
	if in.Action == room.SetRole && in.Role != room.Listener {
		return policy.Promote
	}
	return ""
}

// moderationResult confirms a moderator's action.
type moderationResult struct {
	// The action is in effect, but is lost if the node fails now: the database does not have it yet, or, if it is not
	// stored there, no second node of the cluster.
	Unsaved bool `json:"unsaved,omitempty"`
}

type mutedByHostEvent struct {
	Room string `json:"room"`
}

// A host has muted this participant, also if they were muted already. A client that has muted them only for a while must
// not unmute them by itself.
const noticeMuted wire.Notice[mutedByHostEvent] = "muted_by_host"

// MutedFrame returns the notification for a participant whom a host has muted.
func MutedFrame(name string) []byte { return noticeMuted.Frame(mutedByHostEvent{Room: name}) }

// saveTimeout limits the wait for the database.
const saveTimeout = time.Second

// moderate mutes, removes or bans a participant, lowers its hand, or gives it another role. It is
// for hosts, and tokens with `admin`. Only `server_unmute` undoes a `server_mute`. With `user`, it also
// works while they are absent.
func (s *Service) moderate(ctx context.Context, c caller.Request, in moderateParams) (any, error) {
	if err := s.checkRanks(ctx, c, in); err != nil {
		return nil, err
	}
	if in.Action == room.ServerMute || in.Action == room.ServerUnmute {
		return s.serverMute(ctx, c, in)
	}
	o := room.ModerationRequest{Target: in.Participant, Action: in.Action, Role: in.Role}
	return s.apply(ctx, c, in.RoomParams, in.User, o, in.Reason)
}

// apply applies a moderation action, which a persistent room stores. user is the target, unless o names a
// participant.
func (s *Service) apply(
	ctx context.Context, c caller.Request, in caller.RoomParams, user string, o room.ModerationRequest, reason string,
) (any, error) {
	name, _ := in.Target(c.Caller)
	began, unsaved := time.Now(), false
	stored := s.isPersistent(name) && slices.Contains(storedActions, o.Action)
	err := s.applyThen(ctx, c, in, user, o, reason, func(_ live.Person, r live.Receipt) {
		// A live room adopts stored restrictions, but no promotion.
		if unsaved = r.Unsaved && o.Action == room.SetRole && o.Role != room.Listener; !stored {
			c.Reply(moderationResult{Unsaved: r.Unsaved})
		}
	})
	if err != nil || !stored {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	return moderationResult{Unsaved: !s.cfg.Catalog.AwaitSaved(ctx, name, began) || unsaved}, nil
}

// storedActions outlast a persistent room's occupancy, which a second replica does not.
var storedActions = []room.Action{room.Ban, room.SetRole, room.Lock, room.Unlock, room.OpenInvites, room.CloseInvites}

// applyThen is apply without a response. then gets the target's previous state and must not block.
func (s *Service) applyThen(
	ctx context.Context,
	c caller.Request,
	in caller.RoomParams,
	user string,
	o room.ModerationRequest,
	reason string,
	then func(live.Person, live.Receipt),
) error {
	name, outside := in.Target(c.Caller)
	if err := s.cfg.Catalog.MayChange(name, c.QuotaKey); err != nil {
		return err
	}
	o.Rank, o.Reach = c.RankIn(name), c.ReachIn(name)
	address := ""
	if o.Action == room.Ban && s.isPersistent(name) {
		address = s.addressOf(ctx, c, user, o.Target)
	}
	done := func(about live.Person, r live.Receipt) {
		about.Origin = cmp.Or(about.Origin, address)
		// Record it before another decision can follow.
		s.cfg.Catalog.Moderated(name, c.Identity, o, about, reason, r.At)
		then(about, r)
	}
	var err error
	if outside {
		err = s.moderateRemotely(ctx, name, user, o, done)
	} else {
		if o.Target == "" {
			o.Target = s.cfg.Rooms.FindUser(name, user).ID
		}
		o.Admin = o.Rank >= policy.Moderator
		err = s.cfg.SeatOf(c.Seat).Moderate(ctx, o, done)
	}
	if err != nil {
		return err
	}
	c.LogAction("moderated", "room", name, "by", c.User.ID, "target", o.Target, "user", user, "action", o.Action)
	return nil
}

// addressOf returns the network of a user, or of a participant of the caller's room, or "". A room does not know that of
// an account, who could return as a guest.
func (s *Service) addressOf(ctx context.Context, c caller.Request, user, participant string) string {
	for _, p := range c.Seat.Participants() {
		if p.ID == participant {
			user = p.User
		}
	}
	return cmp.Or(s.cfg.AddressesOf(ctx, user)...)
}

// muteEveryone mutes all in the room but its hosts and the caller. They may unmute themselves. It is
// for hosts, and tokens with `admin`.
func (s *Service) muteEveryone(ctx context.Context, c caller.Request, in caller.RoomParams) (any, error) {
	return s.apply(ctx, c, in, "", room.ModerationRequest{Action: room.MuteEveryone}, "")
}

// moderateRemotely applies a moderation action to a room that the caller is not in. Actions on a persistent room itself
// also apply while it is empty.
func (s *Service) moderateRemotely(
	ctx context.Context, name, user string, o room.ModerationRequest, done func(live.Person, live.Receipt),
) error {
	about, receipt, err := s.cfg.Rooms.Moderate(ctx, name, user, o)
	switch {
	case errors.Is(err, live.ErrEmptyRoom) && !s.isPersistent(name):
		return caller.ErrRoomEmpty
	case errors.Is(err, live.ErrEmptyRoom) && (user != "" || o.Target != ""):
		return wire.NotFound("nobody is in this room")
	case errors.Is(err, live.ErrEmptyRoom):
		receipt.At = time.Now()
	case err != nil:
		return err
	}
	done(about, receipt)
	return nil
}
