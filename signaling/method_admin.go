package signaling

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog"
)

// roomParams name the room that a request is about.
type roomParams struct {
	// A room that the caller moderates without being in it. By default, the current room.
	Room string `json:"room,omitempty"`
}

// targetRoom returns the room that a request applies to. outside means that the caller moderates it without being in
// it.
func (c *request) targetRoom(in roomParams) (name string, outside bool, err error) {
	own := c.session.seat.Room()
	switch {
	case in.Room == "" && own == "" && c.conn == nil:
		return "", false, wire.Conflict("room is required over HTTP")
	case in.Room == "" || in.Room == own:
		return own, false, nil
	}
	if err := identity.CheckIdentifier("room", in.Room); err != nil {
		return "", false, err
	}
	if room.IsCall(in.Room) {
		return "", false, errRoomEmpty
	}
	if !c.moderates(in.Room) {
		return "", false, wire.Forbidden("only moderators of this room may do this without being in it")
	}
	return in.Room, true, nil
}

// moderates reports whether the caller moderates a room, regardless of its participants.
func (c *request) moderates(name string) bool {
	who := c.session.Identity
	if who.Grants.Admin || c.server.storesMessages(name) {
		return who.Grants.Admin || c.server.catalog.MayModerate(name, who)
	}
	return !who.Guest && who.Grants.Role == room.Host && who.Grants.MayEnter(name)
}

// asHost is like targetRoom, but fails unless the caller moderates the room.
func (c *request) asHost(in roomParams) (name string, outside bool, err error) {
	name, outside, err = c.targetRoom(in)
	if err != nil || outside {
		return name, outside, err
	}
	own, err := c.session.seat.Participant()
	if err == nil && own.Role != room.Host && !c.session.Grants.Admin {
		err = wire.Forbidden("only hosts may do this")
	}
	return name, false, err
}

var errRoomEmpty = wire.NotFound("no such room: it is empty and not persistent")

// moderateRemotely applies a moderation action to a room that the caller is not in. Actions on a persistent room itself
// also apply while it is empty.
func (c *request) moderateRemotely(ctx context.Context, name, user string, o room.ModerationRequest, done func(live.Person, time.Time)) error {
	about, at, err := c.server.rooms.Moderate(ctx, name, user, o)
	switch {
	case errors.Is(err, live.ErrEmptyRoom) && !c.server.storesMessages(name):
		return errRoomEmpty
	case errors.Is(err, live.ErrEmptyRoom) && (user != "" || o.Target != ""):
		return wire.NotFound("nobody is in this room")
	case errors.Is(err, live.ErrEmptyRoom):
		at = time.Now()
	case err != nil:
		return err
	}
	done(about, at)
	return nil
}

// announce sends a message to an ephemeral room that the caller is not in.
func (c *request) announce(ctx context.Context, name, text, nonce string) (any, error) {
	if nonce == "" {
		nonce = "\x00" + rand.Text() // the request may reach two owners of the room
	}
	who := c.session.User
	m, err := c.server.rooms.Announce(ctx, name, room.JoinRequest{User: who.ID, Name: who.Name}, text, nonce, c.session.Bot)
	if errors.Is(err, live.ErrEmptyRoom) {
		return nil, errRoomEmpty
	}
	return objects.ChatResult{ID: m.ID, Seq: m.Seq, Time: m.Time.UnixMilli()}, err
}

// closeRounds limits closeRoom's passes over participants who joined in the meantime.
const closeRounds = 3

// closeRoom removes all other participants, which ends an ephemeral room. It requires a host or a token with `admin`.
func closeRoom(ctx context.Context, c *request, in roomParams) (any, error) {
	name, outside, err := c.asHost(in)
	if err != nil {
		return nil, err
	}
	if err := c.server.catalog.MayChange(name, c.session.QuotaKey()); err != nil {
		return nil, err
	}
	order := func(user string) error {
		o := room.ModerationRequest{Action: room.Remove}
		if outside {
			_, _, err := c.server.rooms.Moderate(ctx, name, user, o)
			return err
		}
		o.Target, o.Admin = c.server.rooms.FindUser(name, user).ID, c.session.Grants.Admin
		return c.session.seat.Moderate(ctx, o, func(live.Person, time.Time) {})
	}
	removed := 0
	for range closeRounds {
		people, _ := c.server.rooms.Roster(ctx, name)
		before := removed
		// Hosts usually joined first. Removing them last prevents others from being promoted.
		for _, p := range slices.Backward(people) {
			if p.ID == c.session.User.ID {
				continue
			}
			switch err := order(p.ID); {
			case err == nil:
				removed++
			case errors.Is(err, live.ErrEmptyRoom) || objects.ErrorOf(err).Code == errRoomEmpty.Code: // they have left
			default:
				return nil, err
			}
		}
		if removed == before {
			break
		}
	}
	if removed == 0 {
		if outside && !c.server.storesMessages(name) {
			return nil, errRoomEmpty
		}
		return struct{}{}, nil
	}
	c.server.catalog.Moderated(name, c.session.Identity, room.ModerationRequest{Action: roomcatalog.Closed}, live.Person{}, "", time.Now())
	c.logAction("room closed", "room", name, "by", c.session.User.ID, "people", removed)
	return struct{}{}, nil
}

// inspectRoom returns a room's participants and their connection quality. It requires a host or a token with `admin`.
func inspectRoom(ctx context.Context, c *request, in roomParams) (any, error) {
	name, _, err := c.asHost(in)
	if err != nil {
		return nil, err
	}
	inside, err := c.server.rooms.Inspect(ctx, name)
	if errors.Is(err, live.ErrEmptyRoom) && c.server.storesMessages(name) {
		return objects.Interior{People: []objects.Insider{}}, nil
	}
	if errors.Is(err, live.ErrEmptyRoom) {
		return nil, errRoomEmpty
	}
	return objects.InteriorOf(inside), err
}
