package room

// Silencing is what hosts have decided against one participant's voice. A resumed session carries it into a room whose
// replicas were all lost. It is sent between nodes as JSON.
type Silencing struct {
	Demotion Decision `json:",omitzero"`
	Mute     Decision `json:",omitzero"`
}

// SilencingOf returns the decisions that silence a participant now. Those about their address become their own.
func SilencingOf(r *Room, user string) (s Silencing) {
	m, here := r.byUser[user]
	if !here {
		return s
	}
	if d := r.decided(user, m.guestOrigin()); m.Role == Listener && d.State == StateListenOnly {
		s.Demotion = Decision{User: user, State: d.State, Granted: m.granted, Time: d.Time, Rank: d.Rank}
	}
	if m.ServerMuted {
		d := r.mutes.of(subject{user: user})
		if d.State != StateServerMuted {
			d = r.mutes.of(subject{origin: m.guestOrigin()})
		}
		s.Mute = Decision{User: user, State: StateServerMuted, Time: d.Time, Rank: d.Rank}
	}
	return s
}

// IsZero reports whether nothing silences the participant.
func (s Silencing) IsZero() bool { return s.Demotion.State == "" && s.Mute.State == "" }

// restoreIn gives a room the decisions, unless it has later ones.
func (s Silencing) restoreIn(r *Room) {
	if s.Demotion.State != "" {
		r.decisions.add(s.Demotion)
	}
	if s.Mute.State != "" {
		r.mutes.add(s.Mute)
	}
}
