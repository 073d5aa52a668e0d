package live

import (
	"slices"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
)

// installed brings members, media and clients in line with a replica that has replaced another one. before may be nil.
func (r *liveRoom) installed(before *replica.Replica) {
	r.indexAll()
	for id, m := range r.members {
		seat, _ := r.replica.Seat(id)
		p, here := r.replica.Room().Participant(id)
		if here && (seat.Session == m.seat.session || r.requests.isJoining(seat.Session)) {
			m.updated(p)
			r.ignoreBlocked(m)
		} else {
			r.unseat(m)
		}
	}
	r.relays.rerouteAll()
	r.later(r.reconcileMembers)
	r.later(r.configure)
	if before != nil {
		r.announceMerge(before)
	}
}

// unseat removes a member whose session has lost its participant on the other side of a partition.
func (r *liveRoom) unseat(m *member) {
	_, here := r.replica.Room().ByUser(m.who.User)
	switch gone := r.replica.DepartureOf(m.who.User); {
	case here || gone != nil && gone.Reason == room.Departed && gone.Seat.Session != m.seat.session:
		r.moveAway(m)
	case gone != nil:
		r.dismiss(m, room.Event{Reason: gone.Reason, KeyChanged: gone.KeyChanged}, nil)
	default:
		r.dismiss(m, room.Event{Reason: room.TimedOut}, nil)
	}
}

// announceMerge reports what a merge has changed. Clients refetch the room, and its history if Merges has changed.
func (r *liveRoom) announceMerge(before *replica.Replica) {
	model := r.replica.Room()
	for _, p := range before.Room().Participants() {
		if _, here := model.ByUser(p.User); !here && r.rooms.cfg.Left != nil {
			r.rooms.cfg.Left(r.name, p.User)
		}
	}
	for _, p := range model.Participants() {
		now, _ := r.replica.Seat(p.ID)
		if was, _ := before.Seat(p.ID); was.Session != now.Session {
			r.rooms.observe(func(o Observer) { o.Joined(r.name, p.User) })
		}
	}
	known := make(map[string]bool)
	for _, m := range before.Room().History(0, 0, 0) {
		known[m.ID] = true
	}
	added := slices.DeleteFunc(model.History(0, 0, 0), func(m room.Message) bool { return known[m.ID] })
	r.forceResync()
	r.broadcastMessages(added[max(0, len(added)-maxChanges):], "")
	r.emit(replica.Outcome{
		Entry: replica.Entry{
			Time:    time.Now().UnixMilli(),
			Command: replica.Command{Kind: replica.Adopt},
		},
		Messages: added,
	})
}

// reconcileMembers corrects the owner's view of which participants are on this node and whether they are connected.
func (r *liveRoom) reconcileMembers() {
	if r.ended {
		return
	}
	r.watchStalls()
	for id, m := range r.members {
		seat, seated := r.replica.Seat(id)
		p, _ := r.replica.Room().Participant(id)
		if !seated || seat.Session != m.seat.session {
			continue
		}
		switch connected := m.seat.client.Connected(); {
		case connected && p.State == room.Reconnecting:
			r.postFor(id, seat.Session, replica.Return)
		case !connected && p.State == room.Active:
			r.postFor(id, seat.Session, replica.Disconnect)
		}
	}
	for id, seat := range r.replica.Seats() {
		if seat.Process == r.rooms.self && r.members[id] == nil && !r.requests.isJoining(seat.Session) {
			r.abandon(id, seat.Session)
		}
	}
}
