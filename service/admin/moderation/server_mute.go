package moderation

import (
	"cmp"
	"context"
	"errors"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
)

// serverMute applies or lifts a server mute. It takes effect at once, and the response waits until it is stored.
func (s *Service) serverMute(ctx context.Context, c caller.Request, in moderateParams) (any, error) {
	name, outside := in.RoomParams.Target(c.Caller)
	o := room.ModerationRequest{
		Target:      in.Participant,
		Action:      in.Action,
		ByUser:      c.User.ID,
		ByModerator: c.Grants.Admin,
	}
	if in.Action == room.ServerMute {
		if s.namesModerator(ctx, c, name, outside, in) {
			return nil, wire.Forbidden("a server moderator cannot be server muted")
		}
	} else if in.Participant == "" {
		o.TargetUser = in.User
	}
	target, at, err := s.changeServerMute(ctx, c, name, o, in)
	if err != nil {
		return nil, err
	}
	if !s.isPersistent(name) {
		return struct{}{}, nil
	}
	by := c.QuotaKey
	return c.WithDatabase(context.WithoutCancel(ctx), func(ctx context.Context) (caller.Continuation, error) {
		return func() (any, error) {
			return struct{}{}, s.cfg.Mutes.SaveServerMute(ctx, name, by, target, in.Action == room.ServerMute, at)
		}, nil
	})
}

// namesModerator reports whether the target of a request is a server moderator.
func (s *Service) namesModerator(
	ctx context.Context, c caller.Request, name string, outside bool, in moderateParams,
) bool {
	var users []string
	if in.User != "" {
		users = append(users, in.User)
	}
	if in.Participant != "" {
		present := c.Seat.Participants()
		if outside {
			inspection, _ := s.cfg.Rooms.Inspect(ctx, name) // a moderator whom this misses can lift the mute
			present = inspection.First
		}
		for _, p := range present {
			if p.ID == in.Participant {
				users = append(users, p.User)
			}
		}
	}
	return s.cfg.HasModerator(ctx, users)
}

// changeServerMute applies the request to the live room, and returns its target. A stored server mute can be lifted
// while its user is absent or the room is empty.
func (s *Service) changeServerMute(
	ctx context.Context, c caller.Request, name string, o room.ModerationRequest, in moderateParams,
) (target live.Person, at time.Time, err error) {
	stored, isStored := s.cfg.Mutes.ServerMuted(name, o.TargetUser)
	if !isStored {
		err = s.applyThen(ctx, c, in.RoomParams, in.User, o, in.Reason,
			func(about live.Person, when time.Time) { target, at = about, when })
		return target, at, err
	}
	if err := cmp.Or(o.CheckNotOwn(o.TargetUser), s.cfg.Catalog.MayChange(name, c.QuotaKey)); err != nil {
		return target, at, err
	}
	// The caller's authority is checked, so the request can take the same path from inside the room.
	_, at, err = s.cfg.Rooms.Moderate(ctx, name, in.User, o)
	if errors.Is(err, live.ErrEmptyRoom) {
		at, err = time.Now(), nil
	}
	if err == nil {
		s.cfg.Catalog.Moderated(name, c.Identity, o, stored, in.Reason, at)
		c.LogAction("moderated", "room", name, "by", c.User.ID, "user", in.User, "action", o.Action)
	}
	return stored, at, err
}
