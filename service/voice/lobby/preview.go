package lobby

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room"
)

type previewParams struct {
	// The room's name.
	Room string `json:"room"`
	// An invitation to the room, or its code.
	Token string `json:"token,omitempty"`
}

// previewRoom shows a room as the caller would find it after opening a link to it, or fails as joining would. It
// neither accepts the invitation nor counts as a use.
func (s *Service) previewRoom(ctx context.Context, c caller.Caller, in previewParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("room", in.Room); err != nil {
		return nil, err
	}
	if room.IsCall(in.Room) {
		return nil, wire.NotFound("no such room")
	}
	return func() (any, error) {
		who, err := s.bearerOf(ctx, c, in)
		if err != nil {
			return nil, err
		}
		return s.preJoinView(ctx, who, in.Room)
	}, nil
}

// bearerOf returns the caller with the access that a link gives them. They keep their identity, so their bans apply.
func (s *Service) bearerOf(ctx context.Context, c caller.Caller, link previewParams) (caller.Viewer, error) {
	who := c.Viewer()
	if link.Token == "" {
		return who, nil
	}
	t, err := s.cfg.Invitation(ctx, link.Token, c.QuotaKey.Network)
	if err != nil {
		return who, err
	}
	if t.Grants.Room != link.Room {
		return who, wire.Unauthorized("the invitation is not valid: it is for another room")
	}
	hasAccess := s.cfg.Catalog.Admit(link.Room, who.Identity, who.Network) == nil
	if !hasAccess && !s.cfg.Catalog.WasRemovedSince(who.User.ID, t.Grants) {
		who.Grants = t.Grants
	}
	return who, nil
}
