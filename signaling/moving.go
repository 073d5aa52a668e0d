package signaling

import (
	"context"
	"net/netip"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/service/voice/moves"
)

func (s *Server) newMoves() *moves.Moves {
	return moves.New(moves.Config{
		Nodes: s.cfg.Nodes, PersistentRooms: s.catalog, In: s.sessions.membersOf, Grace: s.cfg.Grace, Log: s.log,
		Admit: func(ctx context.Context, who identity.Identity, network netip.Prefix, room string) error {
			inside, err := s.inside(ctx, visitor{who, network}, room)
			if inside.Encrypted {
				return caller.NeedsPlaintext("moving users")
			}
			return err
		},
		Gateways:    func(room string) []moves.Gateway { return s.phone.In(room) },
		IsEncrypted: s.rooms.Encrypted,
		IsFree: func(ctx context.Context, room string) bool {
			_, lasts := s.catalog.Find(room)
			people, _ := s.rooms.Roster(ctx, room)
			return !lasts && len(people) == 0
		},
		Extend: func(c *online.Client, who identity.Identity) (string, error) {
			of := sessionOf(c.Seat)
			of.change(who)
			return of.resumeTokenFor(who)
		},
	})
}
