package client

import (
	"maps"
	"slices"
	"sync"

	"hubbub/signaling/client/e2ee"
)

// keyedRoom follows the participants and the commit of an encrypted room on one connection.
type keyedRoom struct {
	encryption *Encryption
	changed    chan struct{} // signaled after each change
	ended      chan struct{} // closed when the connection leaves the room or rejoins

	mu    sync.Mutex
	room  *Room          // nil until the join's result has been read
	early []Notification // those that were read before
}

func (k *keyedRoom) start(snapshot Room) {
	k.mu.Lock()
	defer k.mu.Unlock()
	snapshot.Participants = slices.Clone(snapshot.Participants)
	for i := range snapshot.Participants { // the caller of Join may change its result
		snapshot.Participants[i].Attributes = maps.Clone(snapshot.Participants[i].Attributes)
	}
	snapshot.Keys, snapshot.KeyChange = copyOf(snapshot.Keys), copyOf(snapshot.KeyChange)
	k.room = &snapshot
	for _, n := range k.early {
		k.merge(n)
	}
	k.early = nil
}

func copyOf[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

func (k *keyedRoom) apply(n Notification) {
	switch n.Method {
	case "participant_joined", "participant_updated", "participant_left", "participants", "room_updated":
	default:
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.room == nil {
		k.early = append(k.early, n)
		return
	}
	k.merge(n)
	k.signal()
}

func (k *keyedRoom) signal() {
	select {
	case k.changed <- struct{}{}:
	default:
	}
}

// snapshot returns the room's state, which is zero until the join's result has been read.
func (k *keyedRoom) snapshot() (room Room) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.room != nil {
		room = *k.room
		room.Participants = slices.Clone(room.Participants)
	}
	return room
}

// merge applies an event unless the snapshot includes it.
func (k *keyedRoom) merge(n Notification) {
	var e struct { // the fields of all five events
		ParticipantsEvent

		Participant *Participant `json:"participant"`
		ID          string       `json:"id"`
		Room        *RoomInfo    `json:"room"`
	}
	if n.Decode(&e) != nil || e.Version <= k.room.Version {
		return
	}
	k.room.Version = e.Version
	if e.Room != nil {
		k.room.Keys, k.room.KeyChange = e.Room.Keys, e.Room.KeyChange
	}
	present := slices.Concat(e.Joined, e.Updated)
	if e.Participant != nil {
		present = append(present, *e.Participant)
	}
	for _, p := range present {
		if i := slices.IndexFunc(
			k.room.Participants, func(known Participant) bool { return known.ID == p.ID },
		); i >= 0 {
			k.room.Participants[i] = p
		} else {
			k.room.Participants = append(k.room.Participants, p)
		}
	}
	k.room.Participants = slices.DeleteFunc(k.room.Participants, func(p Participant) bool {
		return p.ID == e.ID || slices.ContainsFunc(e.Left, func(d Departure) bool { return d.ID == p.ID })
	})
}

func (k *keyedRoom) state() (room e2ee.Room) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, p := range k.room.Participants {
		room.Participants = append(room.Participants, e2ee.Participant{
			User: p.User, KeyPackage: p.KeyPackage, Active: p.State == "active",
			Name: p.Name, Declaration: p.Attributes[e2ee.DeclarationAttribute], CSRC: p.CSRC,
		})
	}
	if keys := k.room.Keys; keys != nil {
		room.Epoch, room.Commit = keys.Epoch, keys.Commit
	}
	return room
}
