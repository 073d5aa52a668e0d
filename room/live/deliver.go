package live

import (
	"slices"

	"hubbub/room"
	"hubbub/room/replica"
)

// deliver notifies local participants of a command's outcome and updates their media. The replica has already applied
// the command. The room must be locked.
func (r *liveRoom) deliver(o replica.Outcome) {
	r.indexEvents(o.Events)
	r.emit(o)
	c := &o.Entry.Command
	var q *request
	if c.From == r.rooms.self {
		q = r.requests.take(c.Request)
	}
	if c.Kind == replica.Join {
		r.deliverJoin(o, q)
		r.rooms.observe(func(observer Observer) { observer.Joined(r.name, o.Participant.User) })
		return
	}
	r.observeMute(c)
	r.broadcastEvents(o.Events, nil)
	r.apply(o)
	r.broadcastMessages(o.Messages, c.Session)
	if q != nil {
		if q.then != nil {
			q.then(o)
		}
		q.result <- nil
	}
}

// maxChanges is the most updates from one command that are sent individually. Muting everyone produces more than client
// queues can hold.
const maxChanges = 100

// broadcastEvents notifies local participants of events. except, if not nil, gets them in a response instead.
func (r *liveRoom) broadcastEvents(events []room.Event, except *member) {
	tooMany := len(events) > maxChanges &&
		!slices.ContainsFunc(events, func(e room.Event) bool { return e.Kind != room.Updated })
	if tooMany {
		r.snapshot = snapshot{} // rebuilding is cheaper than applying so many changes
	}
	for _, e := range events {
		if e.Kind == room.Joined {
			r.ignoreNewcomer(e.Participant.User)
		}
		// Stop forwarding before announcing the leave, because closing the media takes longer.
		if gone := r.members[e.Participant.ID]; e.Kind == room.Left && gone != nil {
			gone.depart()
		}
		if r.snapshot.replica == r.replica {
			r.snapshot.apply(e, r.rooms.cfg.Encoder)
		}
		r.broadcastEvent(e, except, !tooMany)
	}
	if tooMany && len(r.unbatched) > 0 {
		frame := r.gap()
		for _, m := range r.unbatched {
			m.seat.client.Notify(frame)
		}
	}
}

// gap returns a notification with the room's current version. Clients that missed an earlier version refetch the room.
func (r *liveRoom) gap() []byte {
	info := r.replica.Room().Info()
	return r.rooms.cfg.Encoder.Event(room.Event{Kind: room.Changed, Version: info.Version, Room: info})
}

func (r *liveRoom) notify(frame []byte, except *member) {
	for _, m := range r.members {
		if m != except {
			m.seat.client.Notify(frame)
		}
	}
}

// broadcastMessages sends messages to everyone but the sending session.
func (r *liveRoom) broadcastMessages(messages []room.Message, from string) {
	var sender *member
	for _, m := range r.members {
		if m.seat.session == from {
			sender = m
		}
	}
	for _, message := range messages {
		r.notify(r.rooms.cfg.Encoder.Message(message), sender)
	}
}

// forceResync makes all clients refetch the room by exposing a version gap.
func (r *liveRoom) forceResync() {
	r.flushAll()
	r.notify(r.gap(), nil)
}

// apply updates media and sessions according to a command's outcome.
func (r *liveRoom) apply(o replica.Outcome) {
	for _, e := range o.Events {
		if e.Kind == room.Changed {
			continue
		}
		m := r.members[e.Participant.ID]
		if e.Kind == room.Left && r.rooms.cfg.Left != nil {
			r.rooms.cfg.Left(r.name, e.Participant.User)
		}
		switch {
		case m == nil:
		case e.Kind == room.Left && o.Entry.Command.Kind == replica.Leave: // the session itself has asked
			m.seat.client.LeftRoom(r.name, e.Reason)
			r.remove(m)
		case e.Kind == room.Left:
			r.dismiss(m, e, o.Entry.Command.Moderation)
		default:
			m.updated(e.Participant)
		}
		r.relays.reroute(e.Participant.ID)
	}
	switch o.Entry.Command.Kind {
	case replica.Publish:
		r.relays.reroute(o.Entry.Command.Participant)
	case replica.Adopt:
		if len(o.Events) == 0 { // the version has increased all the same
			r.forceResync()
		}
		r.invitingChanged()
	case replica.Moderate:
		if action := o.Entry.Command.Moderation.Action; action == room.OpenInvites || action == room.CloseInvites {
			r.invitingChanged()
		}
	default:
	}
}

// dismiss removes a member who has not asked to leave. order is nil unless a moderation request is the cause.
func (r *liveRoom) dismiss(m *member, left room.Event, order *room.ModerationRequest) {
	m.seat.client.LeftRoom(r.name, left.Reason)
	if left.KeyChanged {
		endForKeyChange(m.seat.client)
	} else if left.Reason == room.Removed || left.Reason == room.Banned {
		endForRemoval(m.seat.client, order)
	}
	r.remove(m)
	if left.Reason != room.Departed {
		r.afterUnlock(m.seat.client.Ended)
	}
}
