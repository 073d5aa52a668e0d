package live

import (
	"time"

	"hubbub/room"
)

const (
	// smallRoom is the room size up to which events are never batched.
	smallRoom = 20
	// The batch interval is 1 ms per participant, clamped to this range, since a batch costs one system call per
	// participant. The first change after an idle period is sent immediately.
	minBatchInterval = 500 * time.Millisecond
	maxBatchInterval = 2 * time.Second
)

func batchInterval(participants int) time.Duration {
	return min(max(time.Duration(participants)*time.Millisecond, minBatchInterval), maxBatchInterval)
}

// Changes summarizes the participant events between two versions. Each participant appears once.
type Changes struct {
	After, Version  int // the versions before the first event and after the last
	Joined, Updated []room.Participant
	Left            []room.Event
}

// batch coalesces events for clients that accept batches. Without it, n joins would cost O(n²) notifications. Guarded
// by the room lock.
type batch struct {
	after, version int
	events         []room.Event   // latest per participant, in order of first occurrence
	byID           map[string]int // index in events, by participant
	sentAt         time.Time      // of the last batch
	scheduled      bool           // a flush is pending
}

// add adds an event. It returns false on a version gap, in which case the batch must be flushed first.
func (g *batch) add(e room.Event) bool {
	if len(g.events) == 0 {
		g.after, g.version, g.byID = e.Version-1, e.Version-1, make(map[string]int)
	}
	if e.Version != g.version+1 {
		return false
	}
	g.version = e.Version
	i, known := g.byID[e.Participant.ID]
	if !known {
		g.byID[e.Participant.ID] = len(g.events)
		g.events = append(g.events, e)
		return true
	}
	if e.Kind == room.Updated && g.events[i].Kind == room.Joined {
		e.Kind = room.Joined
	}
	g.events[i] = e
	return true
}

// take returns the collected events and resets the batch.
func (g *batch) take() Changes {
	c := Changes{After: g.after, Version: g.version}
	for _, e := range g.events {
		c.add(e)
	}
	g.events, g.byID = nil, nil
	return c
}

func (c *Changes) add(e room.Event) {
	switch e.Kind {
	case room.Joined:
		c.Joined = append(c.Joined, e.Participant)
	case room.Left:
		c.Left = append(c.Left, e)
	default:
		c.Updated = append(c.Updated, e.Participant)
	}
}

// broadcastEvent notifies local participants of an event. In a large room it is batched for clients that accept
// batches, and sent immediately to the others only if unbatched is set. The room must be locked.
func (r *liveRoom) broadcastEvent(e room.Event, except *member, unbatched bool) {
	if e.Kind == room.Changed || len(r.batch.events) == 0 && r.replica.Room().Len() <= smallRoom {
		r.flushAll()
		r.notify(r.rooms.cfg.Encoder.Event(e), except)
		return
	}
	if unbatched && len(r.unbatched) > 0 {
		frame := r.rooms.cfg.Encoder.Event(e)
		for _, m := range r.unbatched {
			if m != except {
				m.seat.client.Notify(frame)
			}
		}
	}
	if !r.batch.add(e) {
		r.flushBatch()
		r.batch.add(e)
	}
	if gone := r.members[e.Participant.ID]; e.Kind == room.Left && gone != nil && r.unbatched[gone.id] == nil {
		// The connection may close right after this, and a participant who left needs no other events.
		r.sendBatchNow(gone)
		gone.seat.client.Notify(
			r.rooms.cfg.Encoder.Changes(Changes{After: r.batch.after, Version: e.Version, Left: []room.Event{e}}),
		)
	}
	if r.batch.scheduled {
		return
	}
	r.batch.scheduled = true
	flush := func() {
		r.batch.scheduled = false
		r.flushBatch()
	}
	if wait := batchInterval(r.replica.Room().Len()) - time.Since(r.batch.sentAt); wait > 0 {
		r.after(wait, flush)
	} else {
		r.later(flush)
	}
}

// flushBatch starts sending the collected events as one shared frame.
func (r *liveRoom) flushBatch() {
	if len(r.batch.events) == 0 {
		return
	}
	r.finishFanout()
	r.batch.sentAt = time.Now()
	r.startFanout(r.rooms.cfg.Encoder.Changes(r.batch.take()))
}

// addMember registers a local member and whether its current client accepts batches.
func (r *liveRoom) addMember(m *member) {
	r.members[m.id] = m
	if m.seat.client.AcceptsBatches() {
		delete(r.unbatched, m.id)
	} else {
		r.unbatched[m.id] = m
	}
}

func (r *liveRoom) deleteMember(m *member) {
	delete(r.members, m.id)
	r.features.deviceLeft(m)
	delete(r.unbatched, m.id)
}
