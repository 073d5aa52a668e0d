package room

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// JoinRequest describes a joining user, from their token or the guest defaults.
type JoinRequest struct {
	User, Name string
	Role       Role
	// RoleFixed means that the role comes from a token. Such a participant is never promoted
	// automatically. Hosts may still change the role.
	RoleFixed bool
	// DefaultSince is set if Role is a persistent room's default, to when that default last changed.
	DefaultSince time.Time `json:",omitzero"`
	Muted        bool
	// Origin is an opaque identifier of the user's address. A moderation decision about a guest (without RoleFixed)
	// applies to all guests from that address. It is empty for widely shared addresses.
	Origin string
	// Since is when a guest was first seen by the server, or zero if unknown. An address-based decision applies only to
	// guests first seen after it.
	Since time.Time `json:",omitzero"`
	// Admin means that the user's token lets them moderate every room.
	Admin bool
	// Restriction is set by the user's node.
	Restriction Restriction `json:",omitempty"`
	// Silencing is that of the session that this one resumes. It needs node.GroupCalls.
	Silencing Silencing `json:",omitzero"`
	// KeyID is a one-way hash of the key of an end-to-end encrypted room, or empty without a key. It proves that the
	// client has the key, so it is never sent to clients.
	KeyID      string `json:",omitempty"`
	KeyPackage string `json:",omitempty"` // see Participant
	Agent      bool   `json:",omitempty"` // see Participant
	// Attributes are those of a new participant. The map must not be modified afterwards.
	Attributes map[string]string `json:",omitempty"`
}

// guestOrigin returns the address if address-based decisions apply to this user. It is empty for users with a role from
// a token, since only guests can get a new user ID at will.
func (j JoinRequest) guestOrigin() string {
	if j.RoleFixed {
		return ""
	}
	return j.Origin
}

// bypassesLock reports whether the user may join a locked room, which requires the right to unlock it.
func (j JoinRequest) bypassesLock() bool { return j.Admin || j.RoleFixed && j.Role == Host }

// SparesRoleIn reports whether a resume must not lower a participant's role, because the request has only a default that
// is newer than their visit. It never spares who has joined with the right to be a host.
func (j JoinRequest) SparesRoleIn(r *Room) bool {
	m, isPresent := r.byUser[j.User]
	if !isPresent || m.granted == Host || j.DefaultSince.IsZero() {
		return false
	}
	isLower := j.Role == Listener && m.Role != Listener || j.Role == Speaker && m.Role == Host
	return isLower && !m.JoinedAt.After(j.DefaultSince)
}

// Admissible checks whether a user could join now, so that the caller can skip expensive work. It fails with ErrBanned,
// ErrAddressBanned, ErrLocked or ErrFull. A user already in the room may always rejoin.
func (r *Room) Admissible(j JoinRequest) error {
	if _, here := r.byUser[j.User]; here {
		return nil
	}
	switch d := r.decidedFor(j); {
	case d.State == StateBanned && d.User != "":
		return ErrBanned
	case d.State == StateBanned:
		return ErrAddressBanned
	case r.locked && !j.bypassesLock() && !r.wasInside(j.User):
		return ErrLocked
	}
	if limit := r.limit(); limit > 0 && len(r.members) >= limit {
		return ErrFull
	}
	return nil
}

// Join adds a user with a new session. Use Reconnect for a resumed session.
//
// A user already in the room remains the same participant, keeping ID, CSRC, join order, raised hand and attributes.
// The role is kept too unless the token's role changed, so rejoining does not undo a host's decision. State, Name,
// Muted, KeyPackage and Agent come from the new connection. Camera and Screen are reset, since the old media ends.
//
// A user demoted to listener joins as a listener, unless the token's role has changed since.
//
// It fails like Admissible and CheckKey, or with ErrInvalid for an unknown role.
func (r *Room) Join(now time.Time, j JoinRequest) (Participant, []Event, error) {
	if !j.Role.Valid() {
		return Participant{}, nil, fmt.Errorf("joining %q: %w role %q", r.name, ErrInvalid, j.Role)
	}
	if err := cmp.Or(r.Admissible(j), r.CheckKey(j.KeyID)); err != nil {
		return Participant{}, nil, fmt.Errorf("joining %q: %w", r.name, err)
	}
	var granted Role
	if j.RoleFixed {
		granted = j.Role
	}
	if m, here := r.byUser[j.User]; here {
		events := r.takeOver(m, j, granted)
		return m.Participant, events, nil
	}

	j.Silencing.restoreIn(r)
	m := &member{granted: granted, origin: j.Origin, keyID: j.KeyID, Participant: Participant{
		ID: r.newID(), User: j.User, Name: j.Name, CSRC: r.newCSRC(), Role: j.Role, Muted: j.Muted,
		State: Active, JoinedAt: now, KeyPackage: j.KeyPackage, Attributes: j.Attributes, Agent: j.Agent,
	}}
	if d := r.decidedFor(j); d.State == StateListenOnly && d.Granted == granted {
		m.Role = Listener
	}
	m.ServerMuted, m.Restriction = r.isServerMuted(j), j.Restriction
	m.Participant = m.enforced()
	if r.mayBePromoted(m) && !r.hasHost() {
		m.Role = Host
	}
	r.add(m)
	return m.Participant, []Event{r.record(Joined, m.Participant, "")}, nil
}

func (r *Room) takeOver(m *member, j JoinRequest, granted Role) []Event {
	next := m.Participant
	next.State, next.Name, next.Muted, next.KeyPackage = Active, j.Name, j.Muted, j.KeyPackage
	next.Camera, next.Screen, next.Restriction, next.Agent = false, false, j.Restriction, j.Agent
	m.origin = j.Origin
	if granted != "" && granted != m.granted {
		next.Role, m.granted = granted, granted
	}
	return append(r.update(m, next), r.ensureHost(nil)...)
}

// Renew updates the address of a participant who resumed or refreshed their token, and the role if the token's role
// changed. It fails with ErrNotFound.
func (r *Room) Renew(_ time.Time, id string, j JoinRequest) ([]Event, error) {
	m, ok := r.byID[id]
	if !ok {
		return nil, fmt.Errorf("renewing %q: %w", id, ErrNotFound)
	}
	m.origin = j.Origin
	if !j.RoleFixed || j.Role == m.granted {
		return nil, nil
	}
	next := m.Participant
	next.Role, m.granted = j.Role, j.Role
	return append(r.update(m, next), r.ensureHost(nil)...), nil
}

// Leave removes a participant who leaves voluntarily. It fails with ErrNotFound.
func (r *Room) Leave(now time.Time, id string) ([]Event, error) { return r.LeaveFor(now, id, Departed) }

// LeaveFor is Leave with the reason to report. It records no ban: the cause lies outside the room.
func (r *Room) LeaveFor(now time.Time, id string, reason LeaveReason) ([]Event, error) {
	m, ok := r.byID[id]
	if !ok {
		return nil, fmt.Errorf("leaving: %q: %w", id, ErrNotFound)
	}
	r.exempt(now, m)
	return append(r.remove(m, reason), r.ensureHost(nil)...), nil
}

// Disconnect starts a participant's grace period, unless it is already running. It fails with ErrNotFound.
func (r *Room) Disconnect(now time.Time, id string) ([]Event, error) {
	m, ok := r.byID[id]
	if !ok {
		return nil, fmt.Errorf("disconnecting %q: %w", id, ErrNotFound)
	}
	if m.State == Reconnecting {
		return nil, nil
	}
	m.deadline = now.Add(r.cfg.Grace)
	next := m.Participant
	next.State = Reconnecting
	return r.update(m, next), nil
}

// Reconnect resumes a participant with their state intact. It succeeds until Expire has removed them, and then fails
// with ErrNotFound.
func (r *Room) Reconnect(_ time.Time, id string) (Participant, []Event, error) {
	m, ok := r.byID[id]
	if !ok {
		return Participant{}, nil, fmt.Errorf("reconnecting %q: %w", id, ErrNotFound)
	}
	next := m.Participant
	next.State = Active
	events := r.update(m, next)
	return m.Participant, events, nil
}

// SetStalled sets Participant.Stalled, by participant ID, and ignores unknown IDs. No other command changes that field,
// so that a node that does not know it counts the same versions.
func (r *Room) SetStalled(stalled map[string]bool) (events []Event) {
	for _, m := range r.members {
		if now, listed := stalled[m.ID]; listed {
			next := m.Participant
			next.Stalled = now
			events = append(events, r.update(m, next)...)
		}
	}
	return events
}

// Expire removes the participants whose grace period has ended, in join order.
func (r *Room) Expire(now time.Time) []Event {
	var events []Event
	// Iterate over a copy, since remove modifies the slice. Choose a host afterwards, so that it is not one who expires
	// too.
	for _, m := range slices.Clone(r.members) {
		if m.State == Reconnecting && !now.Before(m.deadline) {
			r.exempt(now, m)
			events = append(events, r.remove(m, TimedOut)...)
		}
	}
	return append(events, r.ensureHost(nil)...)
}

// NextExpiry returns when the next grace period ends, or false if none is running.
func (r *Room) NextExpiry() (time.Time, bool) {
	var next time.Time
	var found bool
	for _, m := range r.members {
		if m.State == Reconnecting && (!found || m.deadline.Before(next)) {
			next, found = m.deadline, true
		}
	}
	return next, found
}

func (r *Room) add(m *member) {
	if r.keyChange != nil && r.keyChange.KeyID != m.keyID {
		r.keyChange = nil // the room was empty, and reopens with another key
	}
	if m.keyID != "" {
		r.recording = Recording{} // it has outlasted the last participant, and the room reopens encrypted
	}
	r.members = append(r.members, m)
	r.byID[m.ID] = m
	r.byUser[m.User] = m
	r.csrcs[m.CSRC] = struct{}{}
}

func (r *Room) remove(m *member, reason LeaveReason) []Event {
	i := slices.Index(r.members, m)
	r.members = slices.Delete(r.members, i, i+1)
	delete(r.byID, m.ID)
	delete(r.byUser, m.User)
	delete(r.csrcs, m.CSRC)
	if len(r.members) == 0 {
		r.keys = Keys{} // a join can arrive before the room is discarded
		r.broadcast.Keys = nil
	}
	return []Event{r.record(Left, m.Participant, reason)}
}

func (r *Room) newID() string {
	for {
		id := r.cfg.NewID()
		if _, taken := r.byID[id]; !taken {
			return id
		}
	}
}

func (r *Room) newCSRC() uint32 {
	for {
		csrc := r.cfg.NewCSRC()
		if _, taken := r.csrcs[csrc]; !taken && csrc != 0 {
			return csrc
		}
	}
}
