package roomsim

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
)

// checkConverged checks a healed cluster: one owner, equal replicas, each client's view, and the ledger.
func (w *world) checkConverged() {
	if w.isReplicating() { // such as the end of a grace period
		w.sleep(20 * time.Millisecond)
	}
	var state *replica.Replica
	owner, owners, replicas := 0, 0, 0
	for _, n := range w.running() {
		node := w.Inspect(n)
		if node.Replica == nil || !node.Owns {
			continue
		}
		state, owner, owners = node.Replica.Clone(), n, owners+1
	}
	live := slices.DeleteFunc(slices.Clone(w.sessions), func(s *Session) bool { return !s.isLive() })
	if owners > 1 || owners == 0 && len(live) > 0 {
		w.fail("the room has %d owners", owners)
	}
	if owners != 1 {
		return
	}
	for _, n := range w.running() {
		if other := w.Inspect(n).Replica; other != nil {
			replicas++
			if other.Position() != state.Position() || !maps.Equal(facts(other.Room()), facts(state.Room())) {
				w.fail("node %d has %v at %v, the owner %v at %v", n, facts(other.Room()), other.Position(),
					facts(state.Room()), state.Position())
			}
		}
	}
	w.checkSeats(state, live)
	w.checkRelays(owner, live)
	for _, s := range live {
		w.checkView(s, state.Room())
	}
	if err := w.check(state.Room()); err != nil && state.Room().Len() > 0 {
		w.fail("%w", err)
	}
	if replicas < 2 && len(live) > 0 {
		w.fail("the room has no second replica")
	}
}

func (w *world) isReplicating() bool {
	positions := make(map[replica.Position]bool)
	for _, n := range w.running() {
		if state := w.Inspect(n).Replica; state != nil {
			positions[state.Position()] = true
		}
	}
	return len(positions) > 1
}

// checkSeats checks that the connected sessions are the active participants, and that join would admit each.
func (w *world) checkSeats(state *replica.Replica, live []*Session) {
	model := state.Room()
	for _, s := range live {
		if p, seated := state.BySession(s.ID); !seated || p.ID != s.Participant || p.State != room.Active {
			w.fail("%s is connected, but its participant is %+v", s.ID, p)
		}
	}
	door := room.Restore(room.Snapshot{Rules: model.Rules()}, room.Config{})
	for _, p := range model.Participants() {
		seat, _ := state.Seat(p.ID)
		s := w.sessions[slices.IndexFunc(w.sessions, func(s *Session) bool { return s.ID == seat.Session })]
		if p.State == room.Active && !s.isLive() {
			w.fail("%s is gone, but its participant is active", s.ID)
		}
		if s.Participant == "" { // a join that has timed out may take effect at any time
			w.begin(s, []string{"participant " + p.ID}, "on")
		}
		who := s.Who
		who.Origin = ""
		if err := door.Admissible(who); err != nil {
			w.fail("%s is seated, but join would fail: %w", s.ID, err)
		}
		if standing := door.StandingOf(who); standing.ServerMuted && p.MayPublish() {
			w.fail("%s can be heard despite a server mute", s.ID)
		}
	}
}

func (w *world) checkView(s *Session, model *room.Room) {
	want := make(map[string]room.Participant)
	for _, p := range model.Participants() {
		want[p.ID] = p
	}
	if !maps.EqualFunc(s.roster, want, room.Participant.Equal) {
		w.fail("%s shows %+v, the room has %+v", s.ID, s.roster, want)
	}
	if ids := messageIDs(model); !reflect.DeepEqual(s.messages, ids) {
		w.fail("%s shows the messages %v, the room has %v", s.ID, s.messages, ids)
	}
}

// checkEnd checks that a session ends only for a cause.
func (w *world) checkEnd(s *Session, reason room.LeaveReason) {
	caused := true
	switch reason {
	case Replaced, room.Departed:
		// Of two joins that overlap, either may be the later one.
		caused = slices.ContainsFunc(w.sessions, func(other *Session) bool {
			return other != s && other.User == s.User && !slices.Contains(s.Resumes, other.ID) &&
				(other.joined.IsZero() || other.joined.Add(clockSkew).After(s.began))
		})
	case room.Banned:
		caused = len(w.writes["ban of "+s.Who.User]) > 0
	case room.Removed:
		caused = len(w.writes["removals"]) > 0 || w.script.Encrypted
	case room.TimedOut:
		caused = s.disconnected || w.Now().Sub(s.began) >= Grace
	}
	if !caused {
		w.fail("%s has ended without a cause, as %q", s.ID, reason)
	}
}

// checkResumed checks that a user of a node that has stopped in a calm cluster is still the same participant.
func (w *world) checkResumed(before, after *Session) {
	contested := len(w.writes["removals"])+len(w.writes["ban of "+before.Who.User]) > 0 ||
		after.began.Sub(before.joined) < 500*time.Millisecond
	if !contested && after.Participant != before.Participant {
		w.fail("%s was the participant %q, and has resumed as %q", before.ID, before.Participant, after.Participant)
	}
}

// checkStranger checks that a fault does not open a second room for a newcomer, early in the grace period.
func (w *world) checkStranger(s *Session) {
	// A new process may not know of the room. It may also have ended on one side,
	// or a user of it may have opened it again.
	excuses := func(other *Session) bool {
		return len(w.writes["removals"])+len(w.writes["ban of "+other.Who.User]) > 0 ||
			other.endedAt.After(w.troubleFrom) || len(other.Resumes) > 0 &&
			(other.joined.IsZero() || !other.joined.Before(w.troubleFrom))
	}
	if len(s.Resumes) > 0 || w.Now().Sub(w.troubleFrom) > Grace/2 || !w.stoppedAt.Before(w.troubleFrom) ||
		slices.ContainsFunc(w.sessions, excuses) {
		return
	}
	for _, other := range w.sessions {
		if other.isLive() && other.created.Before(s.created) && other.joined.Add(time.Second).Before(w.troubleFrom) {
			w.fail("%s has opened a second room beside that of %s", s.ID, other.ID)
		}
	}
}

// checkSettles leaves the faults as they are, and checks that ownership stops changing and that everybody can chat.
func (w *world) checkSettles() {
	if w.degraded || w.hasDistantNodes() {
		return
	}
	epochs := func() (all []uint64) {
		for _, n := range w.running() {
			all = append(all, w.Inspect(n).Epoch)
		}
		return all
	}
	w.sleep(max(0, w.calmFrom.Sub(w.Now())) + Grace + calmPeriod)
	before := epochs()
	w.sleep(10 * time.Second)
	for i, epoch := range epochs() {
		if epoch > before[i] && epoch > slices.Max(before) {
			w.fail("ownership does not settle: the epochs went from %v to %v", before, epochs())
		}
	}
	for _, s := range w.current {
		if s == nil || !s.isLive() {
			continue
		}
		done := false
		w.Execute(s, replica.Command{Kind: replica.Return},
			func(_ *replica.Replica, _ replica.Outcome, err error) { done = err == nil })
		if w.sleep(3 * time.Second); !done && s.isLive() {
			w.fail("the room has stopped for %s", s.ID)
		}
	}
}

// hasDistantNodes reports whether gossip connects two nodes that have no neighbor in common. The failure detector
// never settles then, so takeovers are only damped.
func (w *world) hasDistantNodes() bool {
	nodes := w.running()
	linked := func(a, b int) bool { return !w.cuts[[2]int{a, b}] && !w.cuts[[2]int{b, a}] }
	for _, a := range nodes {
		for _, b := range nodes {
			near := slices.ContainsFunc(nodes, func(via int) bool { return linked(a, via) && linked(via, b) })
			heard := !w.cuts[[2]int{a, b}] || slices.ContainsFunc(nodes, func(via int) bool {
				return via != a && via != b && !w.cuts[[2]int{a, via}] && !w.isCutOff(b)
			})
			if !near && heard {
				return true
			}
		}
	}
	return false
}

func (w *world) isCutOff(node int) bool {
	return !slices.ContainsFunc(w.running(), func(from int) bool { return from != node && !w.cuts[[2]int{from, node}] })
}
