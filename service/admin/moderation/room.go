package moderation

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog"
)

// closeRounds limits closeRoom's passes over participants who joined in the meantime.
const closeRounds = 3

// closeRoom removes all other participants but those of higher rank, which ends an ephemeral room. It requires a host or a token with `admin`.
func (s *Service) closeRoom(ctx context.Context, c caller.Request, in caller.RoomParams) (any, error) {
	name, outside := in.Target(c.Caller)
	if err := s.cfg.Catalog.MayChange(name, c.QuotaKey); err != nil {
		return nil, err
	}
	var last live.Receipt // a node that has the last removal has all
	order := func(user string) error {
		o := room.ModerationRequest{Action: room.Remove, Closing: true}
		if outside {
			_, receipt, err := s.cfg.Rooms.Moderate(ctx, name, user, o)
			if err == nil {
				last = receipt
			}
			return err
		}
		o.Target, o.Admin = s.cfg.Rooms.FindUser(name, user).ID, c.RankIn(name) >= policy.Moderator
		return s.cfg.SeatOf(c.Seat).Moderate(ctx, o, func(_ live.Person, r live.Receipt) { last = r })
	}
	removed := 0
	for range closeRounds {
		people, _, err := s.cfg.Rooms.Roster(ctx, name)
		if err != nil {
			return nil, err
		}
		before, ranks := removed, s.ranksOf(ctx, people)
		// Hosts usually joined first. Removing them last prevents others from being promoted.
		for _, p := range slices.Backward(people) {
			if p.ID == c.User.ID || c.May(policy.Moderate, caller.Target{Room: name, Rank: ranks[p.ID]}) != nil {
				continue
			}
			switch err := order(p.ID); {
			case err == nil:
				removed++
			case errors.Is(err, live.ErrEmptyRoom) || objects.ErrorOf(err).Code == caller.ErrRoomEmpty.Code: // they have left
			default:
				return nil, err
			}
		}
		if removed == before {
			break
		}
	}
	if removed == 0 {
		if outside && !s.isPersistent(name) {
			return nil, caller.ErrRoomEmpty
		}
		return moderationResult{}, nil
	}
	s.cfg.Catalog.Moderated(name, c.Identity, room.ModerationRequest{Action: roomcatalog.Closed}, live.Person{}, "",
		time.Now())
	c.LogAction("room closed", "room", name, "by", c.User.ID, "users", removed)
	return moderationResult{Unsaved: last.Unsaved}, nil
}

// inspectRoom returns a room's participants and their connection quality. It requires a host or a token with `admin`.
func (s *Service) inspectRoom(ctx context.Context, c caller.Request, in caller.RoomParams) (any, error) {
	name, _ := in.Target(c.Caller)
	inside, err := s.cfg.Rooms.Inspect(ctx, name)
	if errors.Is(err, live.ErrEmptyRoom) && s.isPersistent(name) {
		return objects.Interior{People: []objects.Insider{}}, nil
	}
	if errors.Is(err, live.ErrEmptyRoom) {
		return nil, caller.ErrRoomEmpty
	}
	return objects.InteriorOf(inside), err
}
