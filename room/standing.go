package room

// Standing is what a room's moderation state says about a user, present or not.
type Standing struct {
	Banned, Demoted, ServerMuted bool
	// Role is theirs while they are in the room, and otherwise "".
	Role Role
}

// StandingOf returns the decisions that apply to a user.
func (r *Room) StandingOf(j JoinRequest) Standing {
	state := r.decidedFor(j).State
	if m, here := r.byUser[j.User]; here {
		return Standing{Demoted: m.Role == Listener, ServerMuted: m.ServerMuted, Role: m.Role}
	}
	return Standing{Banned: state == StateBanned, Demoted: state == StateListenOnly, ServerMuted: r.isServerMuted(j)}
}
