package replica

import (
	"maps"
	"time"

	"hubbub/room"
)

// Snapshot is the full state of a replica. It is sent as JSON to nodes whose replica is missing or has diverged.
type Snapshot struct {
	Config   Config          `json:"config"`
	Model    room.Snapshot   `json:"model"`
	Seats    map[string]Seat `json:"seats"`
	Position Position        `json:"position"`
	Stamps   Stamps          `json:"stamps,omitzero"`
}

// Snapshot returns the replica's state. The two share immutable data.
func (r *Replica) Snapshot() Snapshot {
	return Snapshot{
		Config: r.cfg, Model: r.model.Export(), Seats: maps.Clone(r.seats), Position: r.position,
		Stamps: r.stamps.clone(),
	}
}

// Restore creates a replica from a snapshot, with an empty log.
func Restore(s Snapshot) *Replica {
	r := empty(s.Config)
	r.model = room.Restore(s.Model, r.modelConfig())
	r.position, r.stamps = s.Position, s.Stamps.clone()
	for id, seat := range s.Seats {
		r.assignSeat(id, seat)
	}
	return r
}

// Clone returns an independent copy.
func (r *Replica) Clone() *Replica {
	c := Restore(r.Snapshot())
	c.log = r.log.clone()
	return c
}

// NextExpiry returns when the next Expire command is due, or false if nobody is disconnected.
func (r *Replica) NextExpiry() (time.Time, bool) { return r.model.NextExpiry() }
