package replica

import (
	"iter"
	"maps"
	"slices"
	"time"

	"hubbub/room"
)

// Stamp is when an entry was applied, on a hybrid logical clock (Kulkarni et al., 2014) in Unix microseconds. It is
// greater than the stamps of all entries that the replica had, whatever the clocks of earlier owners said.
type Stamp int64

func stampOf(t time.Time) Stamp {
	if t.IsZero() {
		return 0
	}
	return Stamp(t.UnixMicro())
}

// Stamps is the log, compacted to the time of the last write of each field; the model has the values. Its size does not
// depend on how long replicas were apart. Only [Merge] reads it, so replicas need not agree on it. It is
// sent between nodes as JSON.
type Stamps struct {
	Clock Stamp
	Users map[string]Trail
	Room  map[string]Stamp // by the keys below
}

// Keys of Stamps.Room. A prefix is followed by an ID.
const (
	lockKey        = "lock"
	unlockKey      = "unlock"
	invitingKey    = "inviting"
	qualityKey     = "quality"
	speechKey      = "speech"
	speakersKey    = "speakers"
	pausedKey      = "paused"
	severedKey     = "severed" // a node with a replica was lost, and may continue the room by itself
	unbannedPrefix = "unbanned:"
	stoppedPrefix  = "stopped:"
	addedPrefix    = "added:"
	revokedPrefix  = "revoked:" // also by a secret
)

// field indexes Trail.Written. New ones are appended.
type field int

const (
	fieldSeat       field = iota // a session joined
	fieldConnection              // what only the session's node reports: its state, media, token and key package
	fieldExpelled
	fieldRole
	fieldMadeHost // by a moderator, rather than automatically
	fieldMuted
	fieldHand
	fieldName
	fieldCamera
	fieldScreen
	fieldAttributes
	fieldRestriction
	fieldModerated // by this user, as a host
	fieldCount
)

// Trail is what a merge needs to know about a user who is or was in the room.
type Trail struct {
	Written [fieldCount]Stamp
	Admin   bool       `json:",omitempty"` // see room.JoinRequest
	Since   time.Time  `json:",omitzero"`  // see room.JoinRequest
	Gone    *Departure `json:",omitempty"`
}

// Departure is the last state of a participant who has left. It is immutable.
type Departure struct {
	At          Stamp
	Reason      room.LeaveReason
	KeyChanged  bool `json:",omitempty"` // see room.Event
	Participant room.Participant
	Seat        Seat
}

// Expels reports whether the departure, which may be nil, is the removal or the ban of one of the sessions.
func (d *Departure) Expels(sessions ...string) bool {
	return d != nil && (d.Reason == room.Removed || d.Reason == room.Banned) &&
		slices.Contains(sessions, d.Seat.Session)
}

// MaxTombstones limits both the departures and Stamps.Room. Beyond it, the older half is forgotten.
const MaxTombstones = 512

func (s Stamps) clone() Stamps {
	return Stamps{Clock: s.Clock, Users: maps.Clone(s.Users), Room: maps.Clone(s.Room)}
}

func (s *Stamps) trim(seated int) {
	if len(s.Users)-seated > MaxTombstones {
		var times []Stamp
		for _, t := range s.Users {
			if t.Gone != nil {
				times = append(times, t.Gone.At)
			}
		}
		limit := median(times)
		maps.DeleteFunc(s.Users, func(_ string, t Trail) bool { return t.Gone != nil && t.Gone.At <= limit })
	}
	if len(s.Room) > MaxTombstones {
		limit := median(slices.Collect(maps.Values(s.Room)))
		maps.DeleteFunc(s.Room, func(_ string, at Stamp) bool { return at <= limit })
	}
}

func median(stamps []Stamp) Stamp {
	if len(stamps) == 0 {
		return 0
	}
	slices.Sort(stamps)
	return stamps[len(stamps)/2]
}

// writer stamps the writes of one command.
type writer struct {
	*Replica

	before  room.Participant // the command's own participant, if it was in the room
	resumes bool             // a join continues that participant's session
	keys    []room.BroadcastKey
}

func (r *Replica) beginWrite(c *Command) writer {
	w := writer{Replica: r, keys: r.model.Broadcast().Keys}
	if c.Kind != Join || c.Join == nil {
		w.before, _ = r.model.Participant(c.Participant)
		return w
	}
	w.before, _ = r.model.ByUser(c.Join.Request.User)
	session := r.seats[w.before.ID].Session
	w.resumes = session == c.Session || slices.Contains(c.Join.Resumes, session)
	return w
}

// finish stamps an entry that has been applied.
func (w writer) finish(o *Outcome, declared declaration) {
	s := &w.stamps
	if s.Users == nil {
		s.Users = make(map[string]Trail)
	}
	s.Clock = max(s.Clock+1, stampOf(o.Entry.now()))
	if declared.writes != nil {
		declared.writes(w, &o.Entry.Command, o)
	}
	for _, e := range o.Events {
		if e.Kind != room.Left {
			continue
		}
		t := s.Users[e.Participant.User]
		t.Gone = &Departure{s.Clock, e.Reason, e.KeyChanged, e.Participant, o.Vacated[e.Participant.ID]}
		if o.Entry.Command.Kind != Leave && e.Reason != room.TimedOut {
			t.Written[fieldExpelled] = s.Clock
		}
		s.Users[e.Participant.User] = t
	}
	s.trim(w.model.Len())
}

func (w writer) user(id string, fields ...field) {
	t := w.stamps.Users[id]
	for _, f := range fields {
		t.Written[f] = w.stamps.Clock
	}
	w.stamps.Users[id] = t
}

func (w writer) room(key string) {
	if w.stamps.Room == nil {
		w.stamps.Room = make(map[string]Stamp)
	}
	w.stamps.Room[key] = w.stamps.Clock
}

// DepartureOf returns how a user has left, or nil if they are in the room or that is no longer known.
func (r *Replica) DepartureOf(user string) *Departure {
	if _, here := r.model.ByUser(user); here {
		return nil
	}
	return r.stamps.Users[user].Gone
}

// KnownUsers yields the users who are in the room, and those whose departure is known.
func (r *Replica) KnownUsers() iter.Seq[string] { return maps.Keys(r.stamps.Users) }

// SeveredAt returns when the room last lost a node with a replica.
func (r *Replica) SeveredAt() time.Time { return time.UnixMicro(int64(r.stamps.Room[severedKey])) }
