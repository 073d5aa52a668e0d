package room_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/room"
)

var start = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// testConfig has ids p1, p2, … and CSRCs 1, 2, ….
func testConfig() room.Config {
	var ids int
	var csrcs uint32
	return room.Config{
		Limit: 5, Grace: 30 * time.Second, History: 4, Guests: true,
		NewID:   func() string { ids++; return fmt.Sprintf("p%d", ids) },
		NewCSRC: func() uint32 { csrcs++; return csrcs },
	}
}

func with(change func(*room.Config)) room.Config {
	cfg := testConfig()
	change(&cfg)
	return cfg
}

// script drives a room and records the results.
type script struct {
	*testing.T
	room   *room.Room
	now    time.Time
	events []room.Event // of the last command
	err    error        // of the last command
}

// newScript creates a room and joins the users in order.
func newScript(t *testing.T, cfg room.Config, users ...string) *script {
	s := &script{T: t, room: room.New("lobby", start, cfg), now: start}
	for _, user := range users {
		s.join(user)
	}
	return s
}

func (s *script) join(user string) room.Participant {
	return s.joinAs(room.JoinRequest{User: user, Name: user, Role: room.Speaker})
}

func (s *script) joinAs(j room.JoinRequest) (p room.Participant) {
	s.now = s.now.Add(time.Second)
	p, s.events, s.err = s.room.Join(s.now, j)
	return p
}

func (s *script) leave(user string)      { s.events, s.err = s.room.Leave(s.now, s.id(user)) }
func (s *script) disconnect(user string) { s.events, s.err = s.room.Disconnect(s.now, s.id(user)) }
func (s *script) expireAfter(d time.Duration) {
	s.now = s.now.Add(d)
	s.events, s.err = s.room.Expire(s.now), nil
}

func (s *script) update(user string, c room.Change) (p room.Participant) {
	s.Helper()
	p, s.events, s.err = s.room.Update(s.now, s.id(user), c)
	require.NoError(s, s.err)
	return p
}

func (s *script) order(by, target string, a room.Action, role room.Role) {
	s.events, s.err = s.room.Moderate(s.now,
		room.ModerationRequest{By: s.id(by), Target: s.id(target), Action: a, Role: role})
}

// id returns a user's participant ID, or "no such participant".
func (s *script) id(user string) string {
	if p, ok := s.room.ByUser(user); ok {
		return p.ID
	}
	return "no such participant"
}

// wantRoster compares everyone as "user role", with a question mark while reconnecting.
func (s *script) wantRoster(want ...string) {
	s.Helper()
	var all []string
	for _, p := range s.room.Participants() {
		mark := ""
		if p.State == room.Reconnecting {
			mark = "?"
		}
		all = append(all, fmt.Sprintf("%s%s %s", p.User, mark, p.Role))
	}
	assert.Equal(s, want, all)
}

// wantEvents compares the events of the last command. Each is written as "kind user role" or "left
// user reason".
func (s *script) wantEvents(want ...string) {
	s.Helper()
	var got []string
	for _, e := range s.events {
		detail := string(e.Participant.Role)
		if e.Kind == room.Left {
			detail = string(e.Reason)
		}
		got = append(got, fmt.Sprintf("%s %s %s", e.Kind, e.Participant.User, detail))
	}
	assert.Equal(s, want, got)
}

func TestReturnedParticipantsAreImmutable(t *testing.T) {
	s := newScript(t, testConfig(), "ana")
	mine := map[string]string{"mood": "calm"}
	before := s.update("ana", room.Change{Attributes: &mine})
	mine["mood"] = "changed by the caller"
	s.update("ana", room.Change{Attributes: &map[string]string{"mood": "new"}})
	assert.Equal(t, "calm", before.Attributes["mood"], "a previously returned participant changed")
}
