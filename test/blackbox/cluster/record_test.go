package cluster

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"hubbub/internal/task"
	"hubbub/signaling/client"
)

// event is a notification about the room's state.
type event struct {
	method      string
	at          time.Time
	version     int
	participant client.Participant // joined, updated
	left        client.LeftEvent
}

// record is one connection's view of a room: the join snapshot with all events applied, as the protocol specifies.
type record struct {
	mu      sync.Mutex
	joined  bool
	version int
	people  map[string]client.Participant
	events  []event
	resyncs []string      // out-of-sequence events, with the reason
	gap     chan struct{} // signaled when the client needs a new snapshot
}

func newRecord() *record { return &record{gap: make(chan struct{}, 1)} }

// add applies a room state notification and ignores others.
func (r *record) add(n client.Notification) {
	e := event{method: n.Method, at: time.Now()}
	var err error
	switch n.Method {
	case "participant_joined", "participant_updated":
		var p client.ParticipantEvent
		err = n.Decode(&p)
		e.version, e.participant = p.Version, p.Participant
	case "participant_left":
		err = n.Decode(&e.left)
		e.version = e.left.Version
	case "room_updated":
		var u client.RoomEvent
		err = n.Decode(&u)
		e.version = u.Version
	default:
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.resyncs = append(r.resyncs, err.Error())
		return
	}
	r.events = append(r.events, e)
	if r.joined {
		r.apply(e)
	}
}

func (r *record) apply(e event) {
	if e.version != r.version+1 {
		r.resyncs = append(r.resyncs, fmt.Sprintf("version %d (%s) follows %d", e.version, e.method, r.version))
		task.Wake(r.gap)
	}
	r.version = e.version
	switch e.method {
	case "participant_joined", "participant_updated":
		r.people[e.participant.ID] = e.participant
	case "participant_left":
		delete(r.people, e.left.ID)
	}
}

// expect buffers events until start. Call it before sending join.
func (r *record) expect() (mark int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.joined = false
	return len(r.events)
}

// start sets the snapshot and applies any newer buffered events.
func (r *record) start(snapshot client.Room, mark int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.joined, r.version = true, snapshot.Version
	r.people = byID(snapshot)
	for _, e := range r.events[mark:] {
		if e.version > snapshot.Version {
			r.apply(e)
		}
	}
}

func byID(snapshot client.Room) map[string]client.Participant {
	all := make(map[string]client.Participant)
	for _, p := range snapshot.Participants {
		all[p.ID] = p
	}
	return all
}

// roster returns the room's participants and version.
func (r *record) roster() (all map[string]client.Participant, version int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.people), r.version
}

// saw reports whether the current connection received a matching event.
func (p *person) saw(match func(event) bool) bool {
	return slices.ContainsFunc(p.seat().record.allEvents(), match)
}

// left and reconnects match a person's leave and reconnecting events.
func (p *person) left(e event) bool { return e.left.ID == p.id() }
func (p *person) reconnects(e event) bool {
	return e.participant.ID == p.id() && e.participant.State == "reconnecting"
}

// allEvents returns all of the room's events.
func (r *record) allEvents() []event {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.events)
}

// versionGaps lists the events whose version was not consecutive.
func (r *record) versionGaps() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.resyncs)
}
