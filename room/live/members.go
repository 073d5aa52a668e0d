package live

import (
	"context"
	"slices"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// member is a participant connected to this node. Members are compared by pointer: a session that leaves and rejoins
// gets a new one. room and id are immutable; the other fields are guarded by the room lock.
type member struct {
	room  *liveRoom
	id    string
	seat  *Seat     // of the current session
	peer  *sfu.Peer // nil without media
	slots *slotFeed // of peer

	who     room.JoinRequest // of the last join
	blocked []string         // see Config.Blocks
	drafts  drafts

	isDeparting bool // it is about to be removed
}

// joining is a join in progress.
type joining struct {
	JoinRequest
	seat  *Seat
	media *media // nil without an offer
}

// join gives a session a participant: a new one, its own after a reconnect (possibly with the same media), or that of
// the user's other device. The client gets the response before any later room event.
func (r *liveRoom) join(ctx context.Context, j joining) error {
	return r.request(ctx, func() (*request, error) {
		m := r.memberOf(j.Who.User)
		continues := j.media == nil && m != nil && j.seat.Resumes(m.seat)
		if continues && m.peer != nil && isClosed(m.peer.Done()) {
			return nil, ConflictError("media connection is closed: join with an offer")
		}
		return &request{joining: &j, command: replica.Command{
			Kind: replica.Join, Session: j.seat.session, Join: &replica.JoinParams{
				Request: j.Who, Muted: j.Muted,
				Resumes: j.seat.ResumedSessions(), NodeLost: j.seat.isFromLostNode(),
				KeepsMedia: continues, Media: j.media != nil, Sources: j.media.sources(),
			},
		}}, nil
	})
}

// memberOf returns a user's local member, or nil.
func (r *liveRoom) memberOf(user string) *member {
	if r.replica == nil {
		return nil
	}
	p, _ := r.replica.Room().ByUser(user)
	return r.members[p.ID]
}

// deliverJoin handles the outcome of a join. q is nil if the join came from another node or its caller has given up.
func (r *liveRoom) deliverJoin(o replica.Outcome, q *request) {
	p := o.Participant
	m := r.members[p.ID]
	if o.Entry.Command.From != r.rooms.self {
		if m != nil {
			r.moveAway(m)
		}
		r.broadcastEvents(o.Events, nil)
		r.relays.reroute(p.ID)
		return
	}
	if q == nil {
		r.broadcastEvents(o.Events, nil)
		r.abandon(p.ID, o.Entry.Command.Session)
		return
	}
	seat, md := q.joining.seat, q.joining.media
	if m == nil {
		m = &member{room: r, id: p.ID, seat: seat}
	}
	if !o.Entry.Command.Join.KeepsMedia {
		r.dropPeer(m.peer)
		m.peer, m.slots = nil, nil
	}
	if old := m.seat; old != seat {
		resumes := slices.Contains(o.Entry.Command.Join.Resumes, old.session)
		if !resumes {
			r.features.deviceLeft(m)
		}
		old.vacate(m)
		if resumes && old.isMigrating() {
			time.AfterFunc(handoverTime, func() { r.rooms.cfg.Guard.Run(old.client.Replaced) })
		} else {
			old.client.Replaced()
		}
		r.afterUnlock(old.client.Ended)
		m.seat = seat
	}
	m.who = q.joining.Who
	r.addMember(m)
	seat.setMember(m)
	if err := r.attach(m, md, p); err != nil {
		r.deleteMember(m)
		seat.vacate(m)
		r.broadcastEvents(o.Events, nil)
		r.abandon(p.ID, seat.session)
		q.result <- err
		return
	}
	r.rooms.Silencings.update(m)
	r.broadcastEvents(o.Events, m)
	r.relays.reroute(p.ID)
	q.joining.Reply(r.joined(m, md))
	m.slots.release(seat)
	q.result <- nil
}

// handoverTime is how long the old connection of a client that was asked to reconnect stays open after the new one has
// joined. Until the client has the join's response, it would take the close for another device's doing.
const handoverTime = 2 * time.Second

// abandon removes a participant that the replica places on this node but that has no local member.
func (r *liveRoom) abandon(participant, session string) {
	r.later(func() { r.postFor(participant, session, replica.Leave) })
}

// moveAway removes a member whose participant joined through another node. If the client was asked to migrate, its
// media here is drained rather than closed.
func (r *liveRoom) moveAway(m *member) {
	old := m.seat
	r.deleteMember(m)
	old.vacate(m)
	if media, before := old.drain(m.peer, r); media != nil {
		r.draining++
		time.AfterFunc(drainTimeout, func() { r.rooms.cfg.Guard.Run(func() { old.stopDraining(media) }) })
		if before != nil {
			r.afterUnlock(before.end)
		}
	} else {
		old.client.Replaced()
		r.dropPeer(m.peer)
	}
	r.afterUnlock(old.client.Ended)
}

// remove removes a member whose participant has left the room or this node.
func (r *liveRoom) remove(m *member) {
	r.rooms.Silencings.update(m)
	r.deleteMember(m)
	m.seat.vacate(m)
	r.dropPeer(m.peer)
}

// rejoin handles a join from a session that is already in the room, replacing its media if it sent an offer.
func (r *liveRoom) rejoin(j joining, m *member) (err error) {
	r.do(func() {
		var p room.Participant
		if p, err = r.check(m, j.seat); err != nil {
			return
		}
		if err = r.replaceMedia(m, j.media, p); err == nil {
			m.slots.hold() // slots may change while the response is built
			j.Reply(r.joined(m, j.media))
			m.slots.release(j.seat)
		}
	})
	return err
}

func (r *liveRoom) joined(m *member, md *media) Joined {
	j := Joined{Room: r.snapshot.encode(r.replica, r.rooms.cfg.Encoder)}
	j.Participant, _ = r.replica.Room().Participant(m.id)
	if m.peer != nil {
		j.Slots = r.slots(m)
	}
	if md != nil {
		j.Answer, j.KeptMedia = md.answer, md.kept
	}
	return j
}

// check returns a member's participant if the session still holds that member. The session looked it up without the
// room lock, so another device or a moderator may have taken it since. The room must be locked.
func (r *liveRoom) check(m *member, seat *Seat) (room.Participant, error) {
	if r.replica == nil || r.members[m.id] != m || m.seat != seat {
		return room.Participant{}, replica.ErrNotSeated
	}
	p, here := r.replica.Room().Participant(m.id)
	if !here {
		return room.Participant{}, UnavailableError("room state is being recovered")
	}
	return p, nil
}
