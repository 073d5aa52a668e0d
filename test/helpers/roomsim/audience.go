package roomsim

import (
	"slices"

	"hubbub/room/replica"
)

// Hears reports that the session's node gets the audio of an owner with the given state. Nobody may hear a side of a
// partition that has never known of them.
func (s *Session) Hears(owner *replica.Replica) {
	_, isSeated := owner.Room().ByUser(s.Who.User)
	if !isSeated && owner.DepartureOf(s.Who.User) == nil {
		s.world.fail("%s hears participants whose room does not know of %s", s.ID, s.Who.User)
	}
}

// checkAudience checks each node's replica, which decides who hears and is heard there.
func (w *world) checkAudience() {
	for _, n := range w.running() {
		state := w.Inspect(n).Replica
		if state == nil {
			continue
		}
		w.checkKeys(n, state)
		for _, s := range w.sessions {
			if s.Node == n && s.isLive() {
				w.checkMicrophone(s, state)
			}
		}
	}
}

func (w *world) checkKeys(node int, state *replica.Replica) {
	model := state.Room().Export()
	for _, m := range model.Members {
		isReplaced := model.KeyChange != nil && slices.Contains(model.KeyChange.Retired, m.KeyID)
		if isReplaced || m.KeyID != model.Members[0].KeyID {
			w.fail("%s seats %s with the key %q, which is not the room's", NodeName(node), m.Participant.User, m.KeyID)
		}
	}
}

// checkMicrophone checks that a device which has seen itself muted is unmuted only by itself.
func (w *world) checkMicrophone(s *Session, state *replica.Replica) {
	p, isSeated := state.BySession(s.ID)
	// A join unmutes too, and across a partition it may take effect late.
	mayUnmute := func(other *Session) bool {
		isSameDevice := slices.Contains(s.Resumes, other.ID) || slices.Contains(other.Resumes, s.ID)
		return isSameDevice || other == s && s.askedToUnmute
	}
	if isSeated && s.wasMuted && !p.Muted && !slices.ContainsFunc(w.sessions, mayUnmute) {
		w.fail("%s was unmuted without asking", s.ID)
	}
	s.wasMuted = isSeated && p.Muted
}

// checkRelays checks that audio flows between the owner and every other node with a participant.
func (w *world) checkRelays(owner int, live []*Session) {
	for _, s := range live {
		flows := slices.Contains(w.Inspect(owner).Relays, s.Node) && slices.Contains(w.Inspect(s.Node).Relays, owner)
		if s.Node != owner && !flows {
			w.fail("%s and the owner %s exchange no audio", s.ID, NodeName(owner))
		}
	}
}
