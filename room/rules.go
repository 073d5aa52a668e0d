package room

import (
	"maps"
	"slices"
	"time"

	"hubbub/internal/policy"
)

// ModerationState determines how a user may join a room. It lasts as long as the room.
type ModerationState string

// Moderation states. The values are stored and sent between nodes.
const (
	StateUnrestricted ModerationState = "free"     // joins with the token's role or the guest default
	StateListenOnly   ModerationState = "listener" // joins as a listener
	StateBanned       ModerationState = "banned"   // may not join
	StateUnbanned     ModerationState = "pardoned" // like StateUnrestricted, but also lifts a ban
)

// Decision is the moderation state of one user, or of all guests from one address. Either User or Origin is set. A
// user's decision takes precedence over their address's.
type Decision struct {
	User   string
	Origin string          // see JoinRequest
	State  ModerationState `json:"Standing"`
	// Granted is the token's role when the user was demoted. A later token with a different role overrides the
	// decision.
	Granted Role
	Time    time.Time
	// Deposed means that somebody has taken the host role from the user, who is otherwise unrestricted.
	Deposed bool `json:",omitempty"`
	// Rank is that of whoever imposed a restriction, or 0 if it is unknown.
	Rank policy.Rank `json:",omitempty"`
}

// clockSkewMargin is how long before an address-based decision a guest must have been first seen to be exempt from it.
// It exceeds the clock skew between nodes.
const clockSkewMargin = time.Minute

// AppliesTo reports whether an address-based decision applies to a guest first seen at since (zero if unknown). A guest
// who predates a ban cannot be the banned user under a new ID.
func (d Decision) AppliesTo(since time.Time) bool {
	return since.IsZero() || since.Add(clockSkewMargin).After(d.Time)
}

// Rules is a room's moderation state. It is sent between nodes as JSON.
type Rules struct {
	Locked   bool
	LockedAt time.Time // last change of Locked, or zero
	// Inside is the sorted list of the users present when the room was locked. They may rejoin.
	Inside []string `json:",omitempty"`
	// Inviting lets all participants invite, not only hosts.
	Inviting   bool       `json:",omitempty"`
	InvitingAt time.Time  `json:",omitzero"`  // last change of Inviting, or zero
	Quality    int        `json:",omitempty"` // the hosts' choice, see QualityOf
	QualityAt  time.Time  `json:",omitzero"`  // last change of Quality, or zero
	Speech     Speech     `json:",omitzero"`
	SpeechAt   time.Time  `json:",omitzero"` // last change of Speech, or zero
	Decisions  []Decision // ordered by each subject's first decision; at most maxDecisions
	// Mutes are the server mutes, which are independent of Decisions and ordered like them.
	Mutes []Decision `json:",omitempty"`
}

// Since returns the rules in r that are newer than those in other.
func (r Rules) Since(other Rules) Rules {
	newer := Rules{
		Decisions: decisionsSince(r.Decisions, other.Decisions),
		Mutes:     decisionsSince(r.Mutes, other.Mutes),
	}
	if r.LockedAt.After(other.LockedAt) {
		newer.Locked, newer.LockedAt, newer.Inside = r.Locked, r.LockedAt, r.Inside
	}
	if r.InvitingAt.After(other.InvitingAt) {
		newer.Inviting, newer.InvitingAt = r.Inviting, r.InvitingAt
	}
	if r.QualityAt.After(other.QualityAt) {
		newer.Quality, newer.QualityAt = r.Quality, r.QualityAt
	}
	if r.SpeechAt.After(other.SpeechAt) {
		newer.Speech, newer.SpeechAt = r.Speech, r.SpeechAt
	}
	return newer
}

// RestrictionsSince returns the lock and the decisions in r that are later than those in other, and differ from them.
func (r Rules) RestrictionsSince(other Rules) Rules {
	later := func(all, other []Decision) []Decision {
		known := newDecisions(other)
		return slices.DeleteFunc(decisionsSince(all, other),
			func(d Decision) bool { return !d.Time.After(known.of(d.subject()).Time) })
	}
	newer := Rules{Decisions: later(r.Decisions, other.Decisions), Mutes: later(r.Mutes, other.Mutes)}
	if r.Locked != other.Locked && r.LockedAt.After(other.LockedAt) {
		newer.Locked, newer.LockedAt, newer.Inside = r.Locked, r.LockedAt, r.Inside
	}
	return newer
}

// decisionsSince returns the decisions that are newer than those in other, and differ from them.
func decisionsSince(all, other []Decision) (newer []Decision) {
	known := newDecisions(other)
	for _, d := range all {
		if existing := known.of(d.subject()); d.State != existing.State && d.replaces(existing) {
			newer = append(newer, d)
		}
	}
	return newer
}

// OriginWith returns the address that was moderated together with the user in d, or "".
func (r Rules) OriginWith(d Decision) string {
	for _, other := range r.Decisions {
		if other.Origin != "" && other.State == d.State && other.Time.Equal(d.Time) {
			return other.Origin
		}
	}
	return ""
}

// Empty reports whether no decision was made.
func (r Rules) Empty() bool {
	return r.LockedAt.IsZero() && r.InvitingAt.IsZero() && r.QualityAt.IsZero() && r.SpeechAt.IsZero() &&
		len(r.Decisions)+len(r.Mutes) == 0
}

// maxDecisions limits the decisions per room. The oldest is evicted first.
const maxDecisions = 2000

// subject is the user or the address that a decision is about.
type subject struct{ user, origin string }

func (d Decision) subject() subject { return subject{d.User, d.Origin} }

// replaces reports whether d supersedes an earlier decision about the same subject. Only StateUnbanned lifts a ban.
func (d Decision) replaces(earlier Decision) bool {
	switch {
	case earlier.State == StateBanned && d.State != StateUnbanned:
		return false
	case d.State == StateBanned && earlier.State != StateUnbanned:
		return true
	}
	return !d.Time.Before(earlier.Time)
}

// decisions has the newest Decision about each subject.
type decisions struct {
	about  map[subject]Decision
	order  []subject // in the order of their first decisions
	newest time.Time
}

func newDecisions(all []Decision) decisions {
	var ds decisions
	for _, d := range all {
		ds.add(d)
	}
	return ds
}

// of returns the decision about a subject. Without one it is the zero Decision.
func (ds *decisions) of(s subject) Decision { return ds.about[s] }

func (ds *decisions) add(d Decision) {
	s := d.subject()
	before, known := ds.about[s]
	if known && !d.replaces(before) {
		return
	}
	if !known {
		if len(ds.order) >= maxDecisions {
			delete(ds.about, ds.order[0])
			ds.order = ds.order[1:]
		}
		ds.order = append(ds.order, s)
	}
	if ds.about == nil {
		ds.about = make(map[subject]Decision)
	}
	ds.about[s] = d
	if d.Time.After(ds.newest) {
		ds.newest = d.Time
	}
}

func (ds *decisions) all() []Decision {
	all := make([]Decision, len(ds.order))
	for i, s := range ds.order {
		all[i] = ds.about[s]
	}
	return all
}

func (m *member) guestOrigin() string {
	return JoinRequest{RoleFixed: m.granted != "", Origin: m.origin}.guestOrigin()
}

// Rules returns the current moderation state.
func (r *Room) Rules() Rules {
	return Rules{
		Locked:     r.locked,
		LockedAt:   r.lockedAt,
		Inside:     r.inside,
		Inviting:   r.inviting,
		InvitingAt: r.invitingAt,
		Quality:    r.quality,
		QualityAt:  r.qualityAt,
		Speech:     r.speech,
		SpeechAt:   r.speechAt,
		Decisions:  r.decisions.all(),
		Mutes:      append([]Decision(nil), r.mutes.all()...),
	}
}

// NextDecisionTime returns a strictly increasing timestamp for a new decision, even with clock skew between nodes or
// several decisions in one millisecond.
func (r *Room) NextDecisionTime(now time.Time) time.Time {
	for _, earlier := range []time.Time{r.decisions.newest, r.mutes.newest, r.lockedAt, r.invitingAt} {
		if !now.After(earlier) {
			now = earlier.Add(time.Millisecond)
		}
	}
	return now
}

// DecisionAbout returns the last decision about a user, or the zero value.
func (r *Room) DecisionAbout(user string) Decision { return r.decisions.of(subject{user: user}) }

// decided returns the decision for a user at an address, or the zero Decision.
func (r *Room) decided(user, origin string) Decision {
	if d := r.decisions.of(subject{user: user}); d.State != "" {
		return d
	}
	if origin == "" {
		return Decision{}
	}
	return r.decisions.of(subject{origin: origin})
}

// decidedFor returns the decision for a joining user. Address-based decisions do not apply to guests who predate them.
func (r *Room) decidedFor(j JoinRequest) Decision {
	d := r.decided(j.User, j.guestOrigin())
	if d.Origin != "" && !d.AppliesTo(j.Since) {
		return Decision{}
	}
	return d
}

// decide records a decision for a participant and their address, since a guest can get a new user ID by reconnecting.
func (r *Room) decide(now time.Time, m *member, state ModerationState, by policy.Rank) {
	if state == StateUnrestricted {
		by = 0
	} else { // a restriction that is only tightened keeps the higher rank
		by = max(by, r.decided(m.User, m.guestOrigin()).Rank)
	}
	r.decisions.add(Decision{User: m.User, State: state, Granted: m.granted, Time: now, Rank: by})
	if m.origin != "" {
		r.decisions.add(Decision{Origin: m.origin, State: state, Time: now, Rank: by})
	}
}

// exempt lets a leaving participant rejoin despite a decision about their address, which was made while they were
// already in the room.
func (r *Room) exempt(now time.Time, m *member) {
	r.exemptFromMute(now, m)
	if d := r.decided(m.User, m.guestOrigin()); d.Origin != "" && d.State != StateUnrestricted && m.Role != Listener {
		r.decisions.add(Decision{User: m.User, State: StateUnrestricted, Time: now})
	}
}

// setLocked locks or unlocks the room for newcomers.
func (r *Room) setLocked(now time.Time, locked bool) []Event {
	if r.locked == locked {
		return nil
	}
	r.locked, r.lockedAt, r.inside = locked, now, nil
	if locked {
		r.inside = slices.Sorted(maps.Keys(r.byUser))
	}
	return r.changed()
}

// wasInside reports whether a user was present when the room was locked.
func (r *Room) wasInside(user string) bool {
	_, was := slices.BinarySearch(r.inside, user)
	return was
}

// keepOut revokes a user's right to rejoin a locked room.
func (r *Room) keepOut(user string) {
	if i, was := slices.BinarySearch(r.inside, user); was {
		r.inside = slices.Concat(r.inside[:i], r.inside[i+1:]) // copy, since snapshots share the slice
	}
}

func (r *Room) setInviting(now time.Time, inviting bool) []Event {
	if r.inviting == inviting {
		return nil
	}
	r.inviting, r.invitingAt = inviting, now
	return r.changed()
}

func (r *Room) changed() []Event {
	r.version++
	return []Event{{Kind: Changed, Version: r.version, Room: r.Info()}}
}

// AdoptRules merges the rules of a diverged replica. The newer decision about a subject wins.
func (r *Room) AdoptRules(_ time.Time, rules Rules) []Event {
	var events []Event
	if rules.LockedAt.After(r.lockedAt) {
		events = r.setLocked(rules.LockedAt, rules.Locked)
		r.lockedAt = rules.LockedAt
		if rules.Locked {
			r.inside = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.inside, rules.Inside))))
		}
	}
	if rules.InvitingAt.After(r.invitingAt) {
		events = append(events, r.setInviting(rules.InvitingAt, rules.Inviting)...)
		r.invitingAt = rules.InvitingAt
	}
	if rules.QualityAt.After(r.qualityAt) {
		events = append(events, r.ChooseQuality(rules.QualityAt, rules.Quality)...)
		r.qualityAt = rules.QualityAt
	}
	if rules.SpeechAt.After(r.speechAt) {
		events = append(events, r.SetSpeech(rules.SpeechAt, rules.Speech)...)
		r.speechAt = rules.SpeechAt
	}
	for _, d := range rules.Decisions {
		if !d.replaces(r.decisions.of(d.subject())) {
			continue
		}
		r.decisions.add(d)
		m, here := r.byUser[d.User]
		switch {
		case !here:
		case d.State == StateBanned:
			events = append(events, r.remove(m, Banned)...)
		case d.State == StateListenOnly:
			next := m.Participant
			next.Role = Listener
			events = append(events, r.update(m, next)...)
		}
	}
	events = append(events, r.adoptMutes(rules.Mutes)...)
	return append(events, r.ensureHost(nil)...)
}
