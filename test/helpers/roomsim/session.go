package roomsim

import (
	"slices"
	"time"

	"hubbub/room"
)

// Replaced is the reason of a session whose participant another one has taken over.
const Replaced room.LeaveReason = "replaced"

// Session is one connection of a user. It keeps a view of the room as the protocol tells clients to.
type Session struct {
	ID          string
	User, Node  int
	Who         room.JoinRequest
	Resumes     []string
	NodeLost    bool
	Participant string // once it has joined

	world                  *world
	began, joined, endedAt time.Time
	created                time.Time // of the room that it joined
	lost                   bool      // its node has stopped
	disconnected           bool
	ended                  bool
	wasMuted               bool // at the last check
	askedToUnmute          bool

	version, merges int
	roster          map[string]room.Participant
	messages        []string // IDs
	stale           bool     // it has seen a gap
}

// Connected reports whether the session has its connection.
func (s *Session) Connected() bool { return !s.disconnected }

func (s *Session) isLive() bool { return s.Participant != "" && !s.lost && !s.ended && !s.disconnected }

// Event delivers a notification about the room or a participant.
func (s *Session) Event(e room.Event) {
	if s.stale = s.stale || e.Version > s.version+1; s.stale || e.Version <= s.version {
		return
	}
	s.version = e.Version
	switch e.Kind {
	case room.Joined, room.Updated:
		s.roster[e.Participant.ID] = e.Participant
	case room.Left:
		delete(s.roster, e.Participant.ID)
	case room.Changed:
		s.stale = e.Room.Merges != s.merges
	}
}

// Message delivers a chat message.
func (s *Session) Message(m room.Message) {
	if !slices.Contains(s.messages, m.ID) {
		s.messages = append(s.messages, m.ID)
	}
}

// End reports that the session has lost its participant.
func (s *Session) End(reason room.LeaveReason) {
	if !s.ended && !s.lost {
		s.world.log("%s ends: %s", s.ID, reason)
		s.world.checkEnd(s, reason)
		s.ended, s.endedAt = true, s.world.Now()
	}
}

// fetch replaces the roster, and after a merge also the messages.
func (s *Session) fetch(model *room.Room) {
	info := model.Info()
	if info.Merges != s.merges {
		s.messages = messageIDs(model)
	}
	s.version, s.merges, s.stale = info.Version, info.Merges, false
	s.roster = make(map[string]room.Participant)
	for _, p := range model.Participants() {
		s.roster[p.ID] = p
	}
}

func messageIDs(model *room.Room) (ids []string) {
	for _, m := range model.History(0, 0, 0) {
		ids = append(ids, m.ID)
	}
	return ids
}
