package live

import (
	"cmp"

	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/room/replica"
)

// Policy holds a room's own settings and moderation state.
type Policy struct {
	Persistent bool // hosts are assigned, never promoted automatically
	Limit      int  // participants; 0: the server default
	// Rules is the stored moderation state. The room opens with it, and adopts what is newer than its own.
	Rules room.Rules
	// ListenLink is set if a persistent room has a public listen link, and ShowSpeakers if that names who is speaking.
	ListenLink, ShowSpeakers bool
	// SuspendedLink is the secret of the room's listen link while that is suspended.
	SuspendedLink string
}

// policy returns a room's effective settings and the policy they derive from.
func (rs *Rooms) policy(name string) (replica.Settings, Policy) {
	s := replica.Settings{Limit: rs.Limit(), Guests: rs.cfg.Guests}
	if rs.cfg.Policy == nil {
		return s, Policy{}
	}
	t := rs.cfg.Policy(name)
	s.Guests = s.Guests && !t.Persistent
	if t.Limit > 0 && (s.Limit == 0 || t.Limit < s.Limit) {
		s.Limit = t.Limit
	}
	return s, t
}

// Limit returns the server-wide participant limit per room, which a Policy may lower. 0 means unlimited.
func (rs *Rooms) Limit() int { return int(rs.limit.Load()) }

// SetLimit changes Limit. It removes nobody from rooms above the new limit.
func (rs *Rooms) SetLimit(participants int) {
	rs.limit.Store(int64(participants))
	for name := range rs.all() {
		rs.Configure(name)
	}
}

// Configure reapplies a room's policy if this node owns the room.
func (rs *Rooms) Configure(name string) {
	if r := rs.find(name); r != nil {
		rs.observe(func(o Observer) { o.Configured(name) })
		r.do(r.configure)
		r.do(r.applyRestrictions)
	}
}

// configure applies the current policy if this node is the owner. The room must be locked.
func (r *liveRoom) configure() {
	settings, policy := r.rooms.policy(r.name)
	wasDeleted := r.wasPersistent && !policy.Persistent
	r.wasPersistent = policy.Persistent
	latest := r.core().Latest()
	if r.ended || latest == nil {
		return
	}
	if missing := policy.Rules.RestrictionsSince(latest.Room().Rules()); !missing.Empty() {
		// They were stored on another side of a partition.
		r.post(&request{command: replica.Command{Kind: replica.Adopt, Adoption: &replica.Adoption{Rules: missing}}})
	}
	limit := r.rooms.cfg.Quality
	if limit != latest.QualityLimit() && node.AllHave(r.rooms.nodes.Others(), node.GroupCalls) {
		settings.Quality = &limit
	}
	if settings != latest.Settings() || wasDeleted {
		r.post(&request{command: replica.Command{Kind: replica.Configure, Settings: &settings, ClearChat: wasDeleted}})
	}
	r.features.broadcast.configure(latest.Room().Broadcast(), policy)
	if quality := policy.Rules.Quality; policy.Persistent && quality != latest.Room().ChosenQuality() {
		r.post(&request{command: replica.Command{Kind: replica.SetQuality, Quality: quality}})
	}
	if speech := policy.Rules.Speech; policy.Persistent && speech != latest.Room().Info().Speech {
		r.post(&request{command: replica.Command{Kind: replica.SetSpeech, Speech: speech}})
	}
}

// ApplyOverride applies a moderator's decision to a locally owned room. It returns false if the room does not exist or
// has another owner.
func (rs *Rooms) ApplyOverride(name string, override room.RoleOverride) (owned bool) {
	r := rs.find(name)
	if r == nil {
		return false
	}
	r.do(func() {
		if r.core().Owns() && !r.ended && r.replica != nil {
			owned = true
			if override.Origin == "" && override.State == room.StateUnbanned { // also unban the user's address
				rules := cmp.Or(r.core().Latest(), r.replica).Room().Rules()
				for _, d := range rules.Decisions {
					if d.User == override.User {
						override.Origin = rules.OriginWith(d)
					}
				}
			}
			r.post(&request{command: replica.Command{Kind: replica.Override, Override: &override}})
		}
	})
	return owned
}

// DecisionAbout returns the last locally known moderation decision about a user, or the zero value.
func (rs *Rooms) DecisionAbout(name, user string) (d room.Decision) {
	rs.read(name, func(state *replica.Replica) { d = state.Room().DecisionAbout(user) })
	return d
}

// Person is a participant with the details that moderators need.
type Person struct {
	room.Participant
	Origin string // see room.JoinRequest
	Guest  bool
}

// moderationTarget returns the target of a Moderate command.
func moderationTarget(o replica.Outcome) Person {
	return Person{Participant: o.Participant, Origin: o.Origin, Guest: o.Guest}
}

// FindUser returns a user in a room according to the local replica, or the zero Person.
func (rs *Rooms) FindUser(name, user string) (found Person) {
	rs.read(name, func(state *replica.Replica) {
		if p, here := state.Room().ByUser(user); here {
			found.Participant = p
			found.Origin, found.Guest = state.Room().Origin(p.ID)
		}
	})
	return found
}

// Rules returns the moderation state of the session's room.
func (s *Seat) Rules() (rules room.Rules, err error) {
	err = s.read(func(_ room.Participant, model *room.Room) { rules = model.Rules() })
	return rules, err
}

// Presence is a session's place in its room.
type Presence struct {
	room.Participant

	// JoinedAs is the role that this node has asked for in the session's join.
	JoinedAs room.Role
	// Decision is the room's last one about the user. Without one, only its User is set.
	Decision room.Decision
}

// Presence returns the session's place in its room, according to the local replica.
func (s *Seat) Presence() (found Presence, err error) {
	err = s.read(func(p room.Participant, model *room.Room) {
		found = Presence{Participant: p, Decision: model.DecisionAbout(p.User)}
		found.Decision.User = p.User
		if m := s.current(); m != nil {
			found.JoinedAs = m.who.Role
		}
	})
	return found, err
}

// StandingOf returns the decisions about a user according to the local replica. It is false without one.
func (rs *Rooms) StandingOf(name string, who room.JoinRequest) (standing room.Standing, found bool) {
	rs.read(name, func(state *replica.Replica) { standing, found = state.Room().StandingOf(who), true })
	return standing, found
}

// IsInviting reports whether all participants may invite, according to the local replica.
func (rs *Rooms) IsInviting(name string) (inviting bool) {
	rs.read(name, func(state *replica.Replica) { inviting = state.Room().Info().Inviting })
	return inviting
}
