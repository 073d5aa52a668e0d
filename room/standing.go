package room

// Standing is what a room's moderation state says about a user, present or not.
type Standing struct {
	Banned, Listener, ServerMuted bool
	Deposed                       bool // see Decision
	// InvitesClosed means that a host has taken back the right of all participants to invite.
	InvitesClosed bool
}

// StandingOf returns the decisions that apply to a user.
func (r *Room) StandingOf(j JoinRequest) Standing {
	d := r.decidedFor(j)
	s := Standing{Deposed: d.Deposed, InvitesClosed: !r.inviting && !r.invitingAt.IsZero()}
	if m, here := r.byUser[j.User]; here {
		s.Listener, s.ServerMuted, s.Deposed = m.Role == Listener, m.ServerMuted, d.Deposed && m.Role != Host
	} else {
		s.Banned, s.Listener, s.ServerMuted = d.State == StateBanned, d.State == StateListenOnly, r.isServerMuted(j)
	}
	return s
}
