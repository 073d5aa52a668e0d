package room

import "time"

// Snapshot is the full state of a room. It is sent between nodes as JSON.
type Snapshot struct {
	Name      string
	CreatedAt time.Time
	Version   int
	Merges    int              `json:",omitempty"`
	Members   []MemberSnapshot // in order of joining
	Seq       int              // of the newest message ever; messages may be fewer
	Messages  []MessageSnapshot
	Rules     Rules
	Recording Recording  `json:",omitzero"`
	Broadcast Broadcast  `json:",omitzero"`
	Keys      Keys       `json:",omitzero"`
	KeyChange *KeyChange `json:",omitempty"`

	CaptionDemands []CaptionDemand `json:",omitempty"`
}

// MemberSnapshot is a participant with its private state.
type MemberSnapshot struct {
	Participant Participant
	Granted     Role      // the role in their token, "" if it had none
	Origin      string    // see JoinRequest
	KeyID       string    `json:",omitempty"` // see JoinRequest
	Deadline    time.Time // end of the grace period, while reconnecting
}

// MessageSnapshot is a retained message with its nonce.
type MessageSnapshot struct {
	Message Message
	Nonce   string
}

// Export returns the room's full state. The two share immutable data.
func (r *Room) Export() Snapshot {
	s := Snapshot{
		Name: r.name, CreatedAt: r.createdAt, Version: r.version, Merges: r.merges,
		Members:  make([]MemberSnapshot, 0, len(r.members)),
		Seq:      r.chat.seq,
		Messages: make([]MessageSnapshot, 0, len(r.chat.entries)),
		Rules:    r.Rules(), Recording: r.recording, Broadcast: r.broadcast, Keys: r.keys,
		CaptionDemands: r.captionDemands, KeyChange: r.keyChange,
	}
	for _, m := range r.members {
		s.Members = append(s.Members, MemberSnapshot{
			Participant: m.Participant, Granted: m.granted, Origin: m.origin, KeyID: m.keyID, Deadline: m.deadline,
		})
	}
	for seq := r.chat.oldest(); seq <= r.chat.seq; seq++ {
		e := r.chat.at(seq)
		s.Messages = append(s.Messages, MessageSnapshot{Message: e.message, Nonce: e.nonce})
	}
	return s
}

// Restore creates a room from a snapshot. A lower limit in cfg removes nobody; a shorter history evicts the oldest
// messages.
func Restore(s Snapshot, cfg Config) *Room {
	r := New(s.Name, s.CreatedAt, cfg)
	r.version, r.merges = s.Version, s.Merges
	for _, m := range s.Members {
		r.add(
			&member{
				Participant: m.Participant,
				granted:     m.Granted,
				origin:      m.Origin,
				keyID:       m.KeyID,
				deadline:    m.Deadline,
			},
		)
	}
	for _, m := range s.Messages {
		r.chat.add(m.Message, m.Nonce)
	}
	r.chat.seq = s.Seq // differs if the exporting node kept no messages
	r.decisions, r.mutes = newDecisions(s.Rules.Decisions), newDecisions(s.Rules.Mutes)
	r.locked, r.lockedAt, r.inside = s.Rules.Locked, s.Rules.LockedAt, s.Rules.Inside
	r.inviting, r.invitingAt = s.Rules.Inviting, s.Rules.InvitingAt
	r.quality, r.qualityAt = s.Rules.Quality, s.Rules.QualityAt
	r.speech, r.speechAt = s.Rules.Speech, s.Rules.SpeechAt
	r.recording, r.keys, r.keyChange = s.Recording, s.Keys, s.KeyChange
	r.broadcast = s.Broadcast
	r.captionDemands = s.CaptionDemands
	return r
}
