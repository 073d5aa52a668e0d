package live

import "hubbub/sfu"

// Watch sets the videos that the session's participant gets, as in [sfu.Peer.Watch]. The list applies to all later media
// until the session leaves a room.
func (s *Seat) Watch(list []sfu.Watch) {
	s.watched.Store(&list)
	if m := s.current(); m != nil {
		m.room.mu.Lock()
		defer m.room.mu.Unlock()
		if _, err := m.room.check(m, s); err == nil {
			m.applyWatch()
		}
	}
}

func (s *Seat) watchList() []sfu.Watch {
	if list := s.watched.Load(); list != nil {
		return *list
	}
	return nil
}

// applyWatch passes the session's list to the member's media. Media that a resumed session has taken over keeps its list
// until the session sets one. The room must be locked.
func (m *member) applyWatch() {
	if list := m.seat.watched.Load(); list != nil && m.peer != nil {
		m.peer.Watch(*list)
	}
}
