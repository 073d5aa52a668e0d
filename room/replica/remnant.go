package replica

import (
	"maps"
	"slices"

	"hubbub/room"
)

// Remnant returns the replica's state with all participants timed out. Merging it seats nobody.
func (r *Replica) Remnant() Snapshot {
	s := r.Snapshot()
	users := make(map[string]Trail)
	maps.Copy(users, s.Stamps.Users)
	for _, m := range s.Model.Members {
		p, t := m.Participant, users[m.Participant.User]
		t.Gone = &Departure{At: s.Stamps.Clock, Reason: room.TimedOut, Participant: p, Seat: s.Seats[p.ID]}
		users[p.User] = t
	}
	s.Stamps.Users, s.Model.Members, s.Seats = users, nil, nil
	return s
}

// Lineage identifies the rooms that continue a remnant. It is sent between nodes as JSON.
type Lineage struct {
	Created  int64    `json:"created"`  // Unix milliseconds
	TimedOut []string `json:"timedOut"` // sessions, since the room last lost a node
}

// Lineage returns that of a remnant.
func (s *Snapshot) Lineage() Lineage {
	l := Lineage{Created: s.Model.CreatedAt.UnixMilli()}
	for _, t := range s.Stamps.Users {
		if t.Gone != nil && t.Gone.Reason == room.TimedOut && t.Gone.At >= s.Stamps.Room[severedKey] {
			l.TimedOut = append(l.TimedOut, t.Gone.Seat.Session)
		}
	}
	slices.Sort(l.TimedOut)
	return l
}

// Continues reports whether this is the remnant's room, or a later one in which one of its sessions has resumed. That
// session had only been cut off, so the room had not ended.
func (r *Replica) Continues(l Lineage) bool {
	created := r.model.Info().CreatedAt.UnixMilli()
	return created == l.Created || created > l.Created && l.isResumedIn(r.seats)
}

func (l Lineage) isResumedIn(seats map[string]Seat) bool {
	for _, seat := range seats {
		if slices.ContainsFunc(
			seat.Earlier,
			func(session string) bool { return slices.Contains(l.TimedOut, session) },
		) {
			return true
		}
	}
	return false
}
