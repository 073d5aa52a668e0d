package live

import "hubbub/room"

// AcceptMix sets whether the session's participant may get the room's mix in place of separate streams.
func (s *Seat) AcceptMix(accepts bool) {
	s.acceptsMix.Store(accepts)
	if m := s.current(); m != nil {
		m.room.mu.Lock()
		defer m.room.mu.Unlock()
		if _, err := m.room.check(m, s); err == nil {
			m.room.applyMix(m)
		}
	}
}

// applyMix passes a member's choice to its media. The server cannot decode an encrypted room. The room must be locked.
func (r *liveRoom) applyMix(m *member) {
	if m.peer != nil {
		m.peer.AcceptMix(
			m.seat.acceptsMix.Load() && m.seat.gate == nil && !r.replica.Room().Encrypted() && !room.IsCall(r.name),
		)
	}
}
