package live

import (
	"context"
	"fmt"

	"hubbub/room"
	"hubbub/room/replica"
)

// SetQuality sets the audio bitrate of the session's room; see [room.QualityOf]. It requires a host or an admin.
func (s *Seat) SetQuality(ctx context.Context, quality int, admin bool) error {
	p, err := s.Participant()
	if err != nil {
		return err
	}
	if p.Role != room.Host && !admin {
		return fmt.Errorf("%w: only hosts can set the audio quality", room.ErrForbidden)
	}
	return s.execute(ctx, replica.Command{Kind: replica.SetQuality, Quality: quality}, nil)
}

// qualityOf returns a room's audio bitrate as known locally. The room may be empty.
func (rs *Rooms) qualityOf(name string) (quality int) {
	rs.read(name, func(state *replica.Replica) { quality = state.Room().Quality() })
	if quality == 0 {
		_, terms := rs.policy(name)
		quality = room.QualityOf(terms.Rules.Quality, rs.cfg.Quality)
	}
	return quality
}
