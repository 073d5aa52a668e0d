package live

import "hubbub/sfu"

// watching is what a session has asked for with Watch.
type watching struct {
	videos       []sfu.Watch
	mutedScreens []string
}

// Watch sets the videos that the session's participant gets, as in [sfu.Peer.Watch], and the participants whose screen
// audio it does not get. Both apply to all later media until the session leaves a room.
func (s *Seat) Watch(videos []sfu.Watch, mutedScreens []string) {
	s.watched.Store(&watching{videos, mutedScreens})
	if m := s.current(); m != nil {
		m.room.mu.Lock()
		defer m.room.mu.Unlock()
		if _, err := m.room.check(m, s); err == nil {
			m.applyWatch()
		}
	}
}

func (s *Seat) watchList() []sfu.Watch {
	if w := s.watched.Load(); w != nil {
		return w.videos
	}
	return nil
}

// applyWatch passes the session's list to the member's media. Media that a resumed session has taken over keeps its list
// until the session sets one. The room must be locked.
func (m *member) applyWatch() {
	if w := m.seat.watched.Load(); w != nil && m.peer != nil {
		m.peer.Watch(w.videos)
		m.peer.MuteScreens(w.mutedScreens)
	}
}
