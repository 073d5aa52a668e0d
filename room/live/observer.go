package live

import (
	"hubbub/room"
	"hubbub/room/replica"
)

// Observer follows changes that affect what local sessions may send and receive. Unlike an [EventSink], it is called on
// every node, and before the request that caused the change gets its response. Its methods must not block or call into
// a room: all but Configured run under the room lock.
type Observer interface {
	// Joined reports that a user has joined a room or resumed there, on any node.
	Joined(room, user string)
	// Updated reports the current participant of a session of this node.
	Updated(*Seat, room.Participant)
	// MutedByModerator reports a moderator's mute, even if the participant was already muted.
	MutedByModerator(*Seat)
	// Vacated reports that a session of this node has lost its participant.
	Vacated(*Seat)
	// Configured reports that the settings of a room may have changed.
	Configured(room string)
}

// Observe sets the observer. It must be called before the first session joins and before
// Config.Nodes starts.
func (rs *Rooms) Observe(o Observer) { rs.observer.Store(&o) }

func (rs *Rooms) observe(f func(Observer)) {
	if o := rs.observer.Load(); o != nil {
		f(*o)
	}
}

// updated applies a participant's new state to the member's media and reports it.
func (m *member) updated(p room.Participant) {
	m.applyPermissions(p)
	m.room.rooms.Silencings.update(m)
	m.room.rooms.observe(func(o Observer) { o.Updated(m.seat, p) })
	m.changed()
}

func (m *member) changed() {
	if report := m.room.rooms.cfg.SeatChanged; report != nil {
		report(m.seat)
	}
}

// invitingChanged reports all local members, since the room's `inviting` may have changed what they may do.
func (r *liveRoom) invitingChanged() {
	for _, m := range r.members {
		m.changed()
	}
}

// observeMute reports the local members muted by a moderator. Events are not enough: they look like a self-mute, and
// there is none for a participant who was already muted.
func (r *liveRoom) observeMute(c *replica.Command) {
	if c.Kind != replica.Moderate || c.Moderation == nil {
		return
	}
	report := func(m *member) {
		r.rooms.observe(func(o Observer) { o.MutedByModerator(m.seat) })
		if muted := r.rooms.cfg.SeatMuted; muted != nil {
			muted(m.seat, r.name)
		}
	}
	switch c.Moderation.Action {
	case room.Mute, room.ServerMute:
		if m := r.members[c.Moderation.Target]; m != nil {
			report(m)
		}
	case room.MuteEveryone:
		for id, m := range r.members {
			if p, _ := r.replica.Room().Participant(id); p.Role != room.Host && id != c.Moderation.By {
				report(m)
			}
		}
	default:
	}
}
