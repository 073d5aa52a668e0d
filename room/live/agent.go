package live

import "hubbub/sfu"

const errAgent = ConflictError("this connection carries its audio as PCM, so it can use neither WebRTC nor encryption")

// BecomeAgent makes the session join rooms with an [sfu.Gateway] peer, and marked as [room.Participant.Agent]. It cannot
// be undone.
func (s *Seat) BecomeAgent() error {
	if s.current() != nil {
		return ConflictError("open_audio must come before join: leave the room first")
	}
	if s.agent.Swap(true) {
		return ConflictError("this connection has opened its audio already")
	}
	return nil
}

// IsStaying reports whether the session has a participant that is not about to be removed.
func (s *Seat) IsStaying() bool {
	m := s.current()
	if m == nil {
		return false
	}
	m.room.mu.Lock()
	defer m.room.mu.Unlock()
	_, err := m.room.check(m, s)
	return err == nil && !m.isDeparting
}

// adapt gives the join of an agent its media and its mark.
func (s *Seat) adapt(j *JoinRequest) error {
	if !s.agent.Load() {
		return nil
	}
	if j.Offer != nil || j.KeepMedia || j.Who.KeyID != "" || j.Who.KeyPackage != "" {
		return errAgent
	}
	if j.Who.Agent = true; s.current() == nil {
		j.Offer = &sfu.Offer{Endpoint: sfu.Gateway}
	}
	return nil
}
