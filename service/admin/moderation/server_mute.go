package moderation

import (
	"cmp"
	"context"
	"errors"
	"time"

	"hubbub/api/caller"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
)

// serverMute applies or lifts a server mute. It takes effect at once, and the response waits until it is stored.
func (s *Service) serverMute(ctx context.Context, c caller.Request, in moderateParams) (any, error) {
	name, _ := in.Target(c.Caller)
	rank := c.RankIn(name)
	o := room.ModerationRequest{
		Rank:        rank,
		Reach:       c.ReachIn(name),
		Target:      in.Participant,
		Action:      in.Action,
		ByUser:      c.User.ID,
		ByModerator: rank >= policy.Moderator,
	}
	if in.Action == room.ServerUnmute && in.Participant == "" {
		o.TargetUser = in.User
	}
	target, receipt, err := s.changeServerMute(ctx, c, name, o, in)
	if err != nil {
		return nil, err
	}
	if !s.isPersistent(name) {
		return moderationResult{Unsaved: receipt.Unsaved}, nil
	}
	by := c.Writer()
	if in.Action == room.ServerUnmute {
		rank = o.Reach
	}
	return c.WithDatabase(context.WithoutCancel(ctx), func(ctx context.Context) (caller.Continuation, error) {
		return func() (any, error) {
			muted := in.Action == room.ServerMute
			return moderationResult{}, s.cfg.Mutes.SaveServerMute(ctx, name, by, rank, target, muted, receipt.At)
		}, nil
	})
}

// changeServerMute applies the request to the live room, and returns its target. A stored server mute can be lifted
// while its user is absent or the room is empty.
func (s *Service) changeServerMute(
	ctx context.Context, c caller.Request, name string, o room.ModerationRequest, in moderateParams,
) (target live.Person, receipt live.Receipt, err error) {
	stored, decidedBy, isStored := s.cfg.Mutes.ServerMuted(name, o.TargetUser)
	if !isStored {
		err = s.applyThen(ctx, c, in.RoomParams, in.User, o, in.Reason,
			func(about live.Person, r live.Receipt) { target, receipt = about, r })
		return target, receipt, err
	}
	if err := cmp.Or(
		o.CheckNotOwn(o.TargetUser),
		o.CheckLift(decidedBy),
		s.cfg.Catalog.MayChange(name, c.QuotaKey),
	); err != nil {
		return target, receipt, err
	}
	// The caller's authority is checked, so the request can take the same path from inside the room.
	_, receipt, err = s.cfg.Rooms.Moderate(ctx, name, in.User, o)
	if errors.Is(err, live.ErrEmptyRoom) {
		receipt.At, err = time.Now(), nil
	}
	if err == nil {
		s.cfg.Catalog.Moderated(name, c.Identity, o, stored, in.Reason, receipt.At)
		c.LogAction("moderated", "room", name, "by", c.User.ID, "user", in.User, "action", o.Action)
	}
	return stored, receipt, err
}
