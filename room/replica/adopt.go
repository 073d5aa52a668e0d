package replica

import "hubbub/room"

// Adoption is the payload of Adopt: stored decisions that the room lacks.
type Adoption struct {
	Rules room.Rules `json:"rules"`
	// Version, unless 0, is one that clients may have seen with another content.
	Version int `json:"version"`
}

func (r *Replica) adopt(e *Entry) Outcome {
	adoption := e.Command.Adoption
	if adoption == nil {
		return Outcome{}
	}
	r.model.BumpVersion(adoption.Version + 2) // a gap makes all clients refetch the room
	return Outcome{Events: r.model.AdoptRules(e.now(), adoption.Rules)}
}
