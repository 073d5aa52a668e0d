package live

import (
	"slices"
	"sync"

	"hubbub/room"
	"hubbub/room/replica"
)

// userIndex lists the rooms whose replica seats a user, or remembers their removal. A resume asks for both, and thousands
// arrive at once when a node stops. It is safe for concurrent use, and stays empty on a standalone node.
type userIndex struct {
	mu     sync.Mutex
	byUser map[string][]*liveRoom
}

func (x *userIndex) add(user string, r *liveRoom) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byUser == nil {
		x.byUser = make(map[string][]*liveRoom)
	}
	x.byUser[user] = append(x.byUser[user], r)
}

func (x *userIndex) remove(user string, r *liveRoom) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.byUser[user] = slices.DeleteFunc(x.byUser[user], func(other *liveRoom) bool { return other == r })
	if len(x.byUser[user]) == 0 {
		delete(x.byUser, user)
	}
}

func (x *userIndex) roomsOf(user string) []*liveRoom {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Clone(x.byUser[user])
}

// indexUser brings a user's entry for this room up to date. The room must be locked.
func (r *liveRoom) indexUser(user string) {
	_, isListed := r.indexed[user]
	belongs := !r.ended && !r.rooms.nodes.IsStandalone() && isKnownTo(r.replica, user)
	switch {
	case belongs && !isListed:
		r.indexed[user] = struct{}{}
		r.rooms.users.add(user, r)
	case isListed && !belongs:
		delete(r.indexed, user)
		r.rooms.users.remove(user, r)
	}
}

func isKnownTo(state *replica.Replica, user string) bool {
	_, isSeated := state.Room().ByUser(user)
	gone := state.DepartureOf(user)
	return isSeated || gone != nil && gone.Reason == room.Removed
}

// indexEvents indexes the users who have joined or left.
func (r *liveRoom) indexEvents(events []room.Event) {
	for _, e := range events {
		if e.Kind == room.Joined || e.Kind == room.Left {
			r.indexUser(e.Participant.User)
		}
	}
	// A replica forgets old departures without an event.
	if len(r.indexed) > r.replica.Room().Len()+2*replica.MaxTombstones {
		r.indexAll()
	}
}

// indexAll follows a replaced replica, or the end of the room.
func (r *liveRoom) indexAll() {
	for user := range r.indexed {
		r.indexUser(user)
	}
	if r.replica == nil {
		return
	}
	for user := range r.replica.KnownUsers() {
		r.indexUser(user)
	}
}

// IsSeated reports whether one of a user's sessions, on any node, has a participant in a room replicated here. It is
// false on a standalone node.
func (rs *Rooms) IsSeated(user string, sessions []string) (found bool) {
	for _, r := range rs.users.roomsOf(user) {
		r.read(func(state *replica.Replica) {
			for _, id := range sessions {
				_, seated := state.BySession(id)
				found = found || seated
			}
		})
	}
	return found
}

// HasRemoved reports whether a room that is replicated here has removed a user's session, other than by a ban or a
// key change. A standalone node does not remember that.
func (rs *Rooms) HasRemoved(user, session string) (found bool) {
	for _, r := range rs.users.roomsOf(user) {
		r.read(func(state *replica.Replica) {
			gone := state.DepartureOf(user)
			found = found || gone.Expels(session) && gone.Reason == room.Removed && !gone.KeyChanged
		})
	}
	return found
}
