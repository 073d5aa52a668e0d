package signaling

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
func (c *request) serverMute(ctx context.Context, in moderateParams) (any, error) {
	name, outside, err := c.asHost(in.roomParams)
	if err != nil {
		return nil, err
	}
	o := room.ModerationRequest{Target: in.Participant, Action: in.Action, ByUser: c.session.User.ID, ByModerator: c.session.Grants.Admin}
	if in.Action == room.ServerMute {
		if c.namesModerator(ctx, name, outside, in) {
			return nil, wire.Forbidden("a server moderator cannot be server muted")
		}
	} else if in.Participant == "" {
		o.TargetUser = in.User
	}
	target, at, err := c.changeServerMute(ctx, name, o, in)
	if err != nil {
		return nil, err
	}
	if !c.server.storesMessages(name) {
		return struct{}{}, nil
	}
	by := c.session.QuotaKey()
	return c.withDatabase(context.WithoutCancel(ctx), func(ctx context.Context) (caller.Continuation, error) {
		return func() (any, error) {
			return struct{}{}, c.server.catalog.SaveServerMute(ctx, name, by, target, in.Action == room.ServerMute, at)
		}, nil
	})
}

// namesModerator reports whether the target of a request is a server moderator.
func (c *request) namesModerator(ctx context.Context, name string, outside bool, in moderateParams) bool {
	var users []string
	if in.User != "" {
		users = append(users, in.User)
	}
	if in.Participant != "" {
		present := c.session.seat.Participants()
		if outside {
			inspection, _ := c.server.rooms.Inspect(ctx, name) // a moderator whom this misses can lift the mute
			present = inspection.First
		}
		for _, p := range present {
			if p.ID == in.Participant {
				users = append(users, p.User)
			}
		}
	}
	for _, connection := range c.server.directory.Connected(ctx, users...) {
		if connection.Moderator {
			return true
		}
	}
	return false
}

// changeServerMute applies the request to the live room, and returns its target. A stored server mute can be lifted
// while its user is absent or the room is empty.
func (c *request) changeServerMute(
	ctx context.Context, name string, o room.ModerationRequest, in moderateParams,
) (target live.Person, at time.Time, err error) {
	stored, isStored := c.server.catalog.ServerMuted(name, o.TargetUser)
	if !isStored {
		err = c.moderateThen(ctx, in.roomParams, in.User, o, in.Reason, func(about live.Person, when time.Time) { target, at = about, when })
		return target, at, err
	}
	if err := cmp.Or(o.CheckNotOwn(o.TargetUser), c.server.catalog.MayChange(name, c.session.QuotaKey())); err != nil {
		return target, at, err
	}
	// The caller's authority is checked, so the request can take the same path from inside the room.
	_, at, err = c.server.rooms.Moderate(ctx, name, in.User, o)
	if errors.Is(err, live.ErrEmptyRoom) {
		at, err = time.Now(), nil
	}
	if err == nil {
		c.server.catalog.Moderated(name, c.session.Identity, o, stored, in.Reason, at)
		c.logAction("moderated", "room", name, "by", c.session.User.ID, "user", in.User, "action", o.Action)
	}
	return stored, at, err
}
