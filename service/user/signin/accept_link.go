package signin

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

type acceptLinkParams struct {
	// The secret of a sign-up link.
	Link string `json:"link"`
}

type acceptLinkResult struct {
	// The private rooms that the caller was added to.
	Rooms []string `json:"rooms"`
}

// acceptLink adds the caller's account to the private rooms of a sign-up link, except those that it has left or was
// removed from since the link was created. If it adds any, it takes one of the link's uses.
func (s *Service) acceptLink(ctx context.Context, c caller.Caller, in acceptLinkParams) (caller.Continuation, error) {
	return func() (any, error) {
		rooms, err := s.addToRooms(ctx, c.Identity, in.Link)
		if errors.Is(err, accountdb.ErrNotFound) {
			return nil, wire.NotFound("this link is not valid: it is unknown, used up or has expired")
		}
		return acceptLinkResult{Rooms: append([]string{}, rooms...)}, err
	}, nil
}

func (s *Service) addToRooms(ctx context.Context, who identity.Identity, secret string) ([]string, error) {
	l, err := s.findLink(ctx, secret)
	if err != nil {
		return nil, err
	}
	rooms := slices.DeleteFunc(l.Rooms, func(name string) bool {
		return !s.cfg.WouldAdd(who.User.ID, name) || s.cfg.WasRemovedAfter(who.User.ID, name, l.CreatedAt)
	})
	if l.Kind != accountdb.InviteLink || len(rooms) == 0 {
		return nil, nil
	}
	if err := s.store.UseLink(ctx, secret, time.Now()); err != nil {
		return nil, err
	}
	s.cfg.Grants.Use(grantOf(l, ""), who)
	return rooms, s.cfg.Invited(ctx, who.User, rooms)
}
