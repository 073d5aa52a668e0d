package replica

import (
	"hubbub/cluster/node"
	"hubbub/room"
)

// Diverged is the payload of Adopt: one node's participants, messages and moderation decisions that the room lacks. It
// carries stored decisions into a live room. Nodes before node.Merging also merge partitions with it.
type Diverged struct {
	Members  []DivergedMember       `json:"members"`
	Messages []room.MessageSnapshot `json:"messages"`
	Rules    room.Rules             `json:"rules"`
	Version  int                    `json:"version"`
	// KeyChange is this side's last one, if the other side has another key.
	KeyChange *room.KeyChange `json:"keyChange,omitempty"`
}

// DivergedMember is a participant with their seat.
type DivergedMember struct {
	Member room.MemberSnapshot `json:"member"`
	Seat   Seat                `json:"seat"`
}

// Empty reports whether there is nothing to merge into a replica at the given version.
func (m *Diverged) Empty(version int) bool {
	return len(m.Members) == 0 && len(m.Messages) == 0 && m.Rules.Empty() && m.KeyChange == nil &&
		m.Version <= version
}

// DivergedFrom returns the state that r has and other lacks. It includes only the participants of one node, even those
// that differ just in connection state.
func (r *Replica) DivergedFrom(of node.Process, other *Replica) Diverged {
	mine, theirs := r.model.Export(), other.model.Export()
	diverged := Diverged{Version: mine.Version}
	for _, m := range mine.Members {
		seat := r.seats[m.Participant.ID]
		if seat.Process != of {
			continue
		}
		known, here := other.model.Participant(m.Participant.ID)
		if !here || !other.seats[m.Participant.ID].equal(seat) || known.State != m.Participant.State {
			diverged.Members = append(diverged.Members, DivergedMember{Member: m, Seat: seat})
		}
	}
	seen := make(map[string]struct{}, len(theirs.Messages))
	for _, m := range theirs.Messages {
		seen[m.Message.ID] = struct{}{}
	}
	for _, m := range mine.Messages {
		// Messages older than all of the other side's were evicted there, not missed.
		old := len(theirs.Messages) > 0 && m.Message.Seq < theirs.Messages[0].Message.Seq
		if _, known := seen[m.Message.ID]; !known && !old {
			diverged.Messages = append(diverged.Messages, m)
		}
	}
	diverged.Rules = mine.Rules.Since(theirs.Rules)
	if c := mine.KeyChange; c != nil && other.model.CheckKey(c.KeyID) != nil {
		diverged.KeyChange = c
	}
	return diverged
}

// adopt merges diverged state. A participant with a newer connection here keeps that seat, and the other seat is
// reported as vacated.
func (r *Replica) adopt(e *Entry) Outcome {
	var o Outcome
	diverged := e.Command.Diverged
	if diverged == nil {
		return o
	}
	// Skip a version so that all clients see a gap: both sides may have reached the same version through different
	// events.
	r.model.BumpVersion(diverged.Version + 2)
	o.Events = append(o.Events, r.model.AdoptRules(e.now(), diverged.Rules)...)
	o.Events = append(o.Events, r.model.AdoptKeyChange(diverged.KeyChange)...)
	e.KeyChanged = r.model.Info().KeyChange != nil
	r.unseat(&o)
	for _, m := range diverged.Members {
		if seatedAs, ok := r.sessions[m.Seat.Session]; ok && seatedAs != m.Member.Participant.ID {
			continue
		}
		if r.isNewer(m.Member.Participant.ID, m.Seat) {
			o.vacate(m.Member.Participant.ID, m.Seat)
			continue
		}
		p, taken, events := r.model.Adopt(e.now(), m.Member)
		if !taken {
			o.vacate(m.Member.Participant.ID, m.Seat)
			continue
		}
		o.Events = append(o.Events, events...)
		r.assignSeat(p.ID, m.Seat)
	}
	for _, m := range diverged.Messages {
		if message, added := r.model.AdoptMessage(m); added {
			o.Messages = append(o.Messages, message)
		}
	}
	if len(diverged.Messages) > 0 {
		r.model.CountMerge()
	}
	return o
}

// isNewer reports whether a participant resumed elsewhere while their node was partitioned, and so is active under a
// session other than the offered one.
func (r *Replica) isNewer(participant string, offered Seat) bool {
	seat, seated := r.seats[participant]
	p, _ := r.model.Participant(participant)
	return seated && seat.Session != offered.Session && p.State == room.Active
}
