package room

import "time"

// Limits are Config.Limit and Config.Quality.
type Limits struct{ Participants, Quality int }

// Configure updates Config.Limit and Config.Guests. A lower limit removes nobody, and hosts stay hosts.
func (r *Room) Configure(limits Limits, guests bool) []Event {
	var events []Event
	if limits != (Limits{r.cfg.Limit, r.cfg.Quality}) {
		r.cfg.Limit, r.cfg.Quality = limits.Participants, limits.Quality
		r.version++
		events = []Event{{Kind: Changed, Version: r.version, Room: r.Info()}}
	}
	r.cfg.Guests = guests
	return append(events, r.ensureHost(nil)...)
}

// RoleOverride is a decision about a user by a moderator who need not be in the room.
type RoleOverride struct {
	Decision      // for User, and for Origin if set
	Role     Role // new role if the user is in the room; "" leaves it unchanged
}

// ApplyOverride applies an override, unless there is a newer decision about the user.
func (r *Room) ApplyOverride(_ time.Time, override RoleOverride) []Event {
	d := override.Decision
	d.Origin = ""
	if known := r.decisions.of(d.subject()); !d.replaces(known) {
		return nil
	}
	r.decisions.add(d)
	if override.Origin != "" {
		d.User, d.Origin = "", override.Origin
		r.decisions.add(d)
	}
	m, here := r.byUser[override.User]
	switch {
	case !here:
		return nil
	case override.State == StateBanned:
		return append(r.remove(m, Banned), r.ensureHost(nil)...)
	case !override.Role.Valid():
		return nil
	}
	next := m.Participant
	next.Role = override.Role
	return append(r.update(m, next), r.ensureHost(m)...)
}

// Origin returns a participant's address as in JoinRequest.Origin, and whether they are a guest.
func (r *Room) Origin(id string) (origin string, guest bool) {
	m, here := r.byID[id]
	if !here {
		return "", false
	}
	return m.origin, m.granted == ""
}

// First returns up to n participants in join order.
func (r *Room) First(n int) []Participant {
	first := make([]Participant, min(n, len(r.members)))
	for i := range first {
		first[i] = r.members[i].Participant
	}
	return first
}
