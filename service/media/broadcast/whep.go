package broadcast

import "net/http"

// play plays the room by WHEP: its mix, and the shared screen or else the active speaker's camera.
func (s *Service) play(w http.ResponseWriter, r *http.Request) error {
	g, err := s.admitListener(r.Context(), s.credentialOf(r, false))
	if err != nil {
		return err
	}
	offer, err := s.readOffer(w, r)
	if err != nil {
		return err
	}
	st, leave, err := s.tuneIn(g)
	if err != nil {
		return err
	}
	viewer, answer, err := st.viewers.NewViewer(r.Context(), offer, r.Header.Get("Origin") != "")
	if err != nil {
		leave()
		return err
	}
	ss := newSession(st.ctx, g)
	ss.peer = viewer.Peer
	err = s.start(ss, func(reason error) {
		err := viewer.Close()
		leave()
		s.cfg.Log.Debug("viewer left", "room", g.room, "user", g.who.User.ID, "reason", reason, "err", err)
	})
	if err != nil {
		return err
	}
	s.respondCreated(w, r, ss, answer)
	return nil
}
