package room_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/room"
)

var users = []string{"ana", "ben", "cleo", "dee", "eli", "flo", "gus"}

// machine sends random commands to a room. Like a client, it sees only the events and replies.
type machine struct {
	cfg  room.Config
	room *room.Room
	now  time.Time

	version  int
	locked   bool
	inside   map[string]bool    // users who were there when it was locked, and not removed since
	roster   []room.Participant // events replayed
	tokens   map[string]bool    // participants that ever joined by a token
	banned   map[string]bool
	messages []room.Message
	nonces   map[string]room.Message // by user and nonce
}

func newMachine(t *rapid.T) *machine {
	var ids int
	csrcs := rapid.Uint32Range(0, 9) // few, so that they collide; 0 among them
	m := &machine{
		now: start, tokens: map[string]bool{}, banned: map[string]bool{}, nonces: map[string]room.Message{},
		cfg: room.Config{
			Limit: 5, Grace: 10 * time.Second, History: rapid.IntRange(0, 5).Draw(t, "history"),
			Guests:  rapid.Bool().Draw(t, "guests"),
			NewID:   func() string { ids++; return fmt.Sprint("p", ids) },
			NewCSRC: func() uint32 { return csrcs.Draw(t, "csrc") },
		},
	}
	m.room = room.New("lobby", m.now, m.cfg)
	return m
}

// replay applies events to the roster as a client would.
func (m *machine) replay(t *rapid.T, events []room.Event) {
	for _, e := range events {
		m.version++
		require.Equal(t, m.version, e.Version, "event %+v", e)
		if e.Kind == room.Changed {
			require.NotEqual(t, e.Room.Locked, m.locked, "event %+v changes nothing", e)
			m.locked, m.inside = e.Room.Locked, map[string]bool{}
			for _, p := range m.roster {
				m.inside[p.User] = true
			}
			continue
		}
		i := slices.IndexFunc(m.roster, func(p room.Participant) bool { return p.ID == e.Participant.ID })
		require.NotEqual(t, (e.Kind == room.Joined), i >= 0, "event %+v", e)
		switch e.Kind {
		case room.Joined:
			m.roster = append(m.roster, e.Participant)
		case room.Updated:
			require.NotEqual(t, m.roster[i], e.Participant, "event %+v changes nothing", e)
			m.roster[i] = e.Participant
		case room.Left:
			m.roster = slices.Delete(m.roster, i, i+1)
		case room.Changed:
		}
		if e.Reason == room.Banned {
			m.banned[e.Participant.User] = true
		}
		if e.Reason == room.Banned || e.Reason == room.Removed {
			delete(m.inside, e.Participant.User)
		}
	}
}

// someone draws a participant ID, sometimes an unknown one.
func (m *machine) someone(t *rapid.T, label string) string {
	ids := []string{"nobody"}
	for _, p := range m.roster {
		ids = append(ids, p.ID)
	}
	return rapid.SampledFrom(ids).Draw(t, label)
}

func (m *machine) Join(t *rapid.T) {
	j := room.JoinRequest{
		User:      rapid.SampledFrom(users).Draw(t, "user"),
		Name:      rapid.SampledFrom([]string{"x", "y"}).Draw(t, "name"),
		Role:      rapid.SampledFrom([]room.Role{room.Host, room.Speaker, room.Listener}).Draw(t, "role"),
		RoleFixed: rapid.Bool().Draw(t, "fixed"),
		Muted:     rapid.Bool().Draw(t, "muted"),
	}
	before, here := m.room.ByUser(j.User)
	p, events, err := m.room.Join(m.now, j)
	switch {
	case m.banned[j.User]:
		require.ErrorIs(t, err, room.ErrBanned, "a banned user joins")
	case m.locked && !here && !m.inside[j.User] && (!j.RoleFixed || j.Role != room.Host):
		require.ErrorIs(t, err, room.ErrLocked, "a newcomer joins the locked room")
	case !here && len(m.roster) == m.cfg.Limit:
		require.ErrorIs(t, err, room.ErrFull, "a join exceeds the limit")
	case err != nil:
		t.Fatal(err)
	case here && (p.ID != before.ID || p.CSRC != before.CSRC):
		t.Fatalf("%+v became %+v by joining again", before, p)
	}
	if err == nil && j.RoleFixed {
		m.tokens[p.ID] = true
	}
	m.replay(t, events)
}

func (m *machine) Leave(t *rapid.T) {
	events, _ := m.room.Leave(m.now, m.someone(t, "who"))
	m.replay(t, events)
}

func (m *machine) Disconnect(t *rapid.T) {
	events, _ := m.room.Disconnect(m.now, m.someone(t, "who"))
	m.replay(t, events)
}

func (m *machine) Reconnect(t *rapid.T) {
	_, events, _ := m.room.Reconnect(m.now, m.someone(t, "who"))
	m.replay(t, events)
}

func (m *machine) Wait(t *rapid.T) {
	m.now = m.now.Add(time.Duration(rapid.IntRange(1, 12).Draw(t, "seconds")) * time.Second)
	m.replay(t, m.room.Expire(m.now))
	next, ok := m.room.NextExpiry()
	require.False(t, ok && !next.After(m.now), "at %v the next expiry is %v", m.now, next)
}

func (m *machine) Update(t *rapid.T) {
	flag := rapid.Ptr(rapid.Bool(), true)
	_, events, _ := m.room.Update(m.now, m.someone(t, "who"), room.Change{
		Name:       rapid.Ptr(rapid.SampledFrom([]string{"x", "y"}), true).Draw(t, "name"),
		Muted:      flag.Draw(t, "muted"),
		Hand:       flag.Draw(t, "hand"),
		Camera:     flag.Draw(t, "camera"),
		Screen:     flag.Draw(t, "screen"),
		Attributes: rapid.Ptr(rapid.SampledFrom([]map[string]string{nil, {}, {"k": "v"}}), true).Draw(t, "attributes"),
	})
	m.replay(t, events)
}

func (m *machine) Moderate(t *rapid.T) {
	o := room.ModerationRequest{
		By:     m.someone(t, "by"),
		Target: m.someone(t, "target"),
		Admin:  rapid.Bool().Draw(t, "admin"),
		Action: rapid.SampledFrom([]room.Action{
			room.Mute, room.Remove, room.Ban, room.SetRole, room.SetRole,
			room.Lock, room.Unlock, room.LowerHand, room.MuteEveryone,
		}).Draw(t, "action"),
		Role: rapid.SampledFrom([]room.Role{room.Host, room.Speaker, room.Listener}).Draw(t, "role"),
	}
	by, _ := m.room.Participant(o.By)
	events, err := m.room.Moderate(m.now, o)
	require.True(t, by.Role == room.Host || o.Admin || errors.Is(err, room.ErrForbidden), "%+v moderates: %v", by, err)
	require.True(t, err == nil || len(events) == 0, "%v, but got %+v", err, events)
	m.replay(t, events)
}

func (m *machine) Chat(t *rapid.T) {
	p, here := m.room.Participant(m.someone(t, "who"))
	nonce := rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "nonce")
	message, repeated, err := m.room.Chat(m.now, p.ID, "hi", nonce)
	if !here {
		require.ErrorIs(t, err, room.ErrNotFound, "chat from a non-participant")
		return
	}
	first, known := m.nonces[p.User+nonce]
	want := known && first.Seq > len(m.messages)-m.cfg.History
	require.Equal(t, want, repeated, "nonce %q", nonce)
	if repeated {
		require.Equal(t, first, message, "repeated")
		return
	}
	m.messages = append(m.messages, message)
	if nonce != "" {
		m.nonces[p.User+nonce] = message
	}
}

func (m *machine) HandOver(t *rapid.T) { m.room = handOver(t, m.room, m.cfg) }

// Check verifies the invariants after every command.
func (m *machine) Check(t *rapid.T) {
	got := m.room.Participants()
	require.False(t, len(got)+len(m.roster) > 0 && !reflect.DeepEqual(got, m.roster),
		"the roster is %+v, its events give %+v", got, m.roster)
	require.Equal(t, m.version, m.room.Info().Version)
	require.LessOrEqual(t, len(m.roster), m.cfg.Limit)
	m.checkIdentities(t)
	m.checkHost(t)

	for i, message := range m.messages {
		require.Equal(t, i+1, message.Seq)
	}
	kept := m.messages[max(0, len(m.messages)-m.cfg.History):]
	require.True(t, slices.Equal(kept, m.room.History(0, 0, 0)), "the history is not %+v", kept)
}

func (m *machine) checkIdentities(t *rapid.T) {
	seen := make(map[any]bool)
	for _, p := range m.roster {
		require.False(t, p.CSRC == 0 || seen[p.CSRC] || seen["id "+p.ID] || seen["user "+p.User] || m.banned[p.User],
			"%+v should not be in %+v", p, m.roster)
		seen[p.CSRC], seen["id "+p.ID], seen["user "+p.User] = true, true, true
		found, ok := m.room.ByUser(p.User)
		require.True(t, ok && found.ID == p.ID, "user %q is %+v", p.User, found)
	}
}

func (m *machine) checkHost(t *rapid.T) {
	if !m.cfg.Guests || slices.ContainsFunc(m.roster, func(p room.Participant) bool { return p.Role == room.Host }) {
		return
	}
	for _, p := range m.roster {
		require.True(t, p.Role != room.Speaker || m.tokens[p.ID], "no host although %+v is eligible", p)
	}
}

func TestRoomProperties(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { t.Repeat(rapid.StateMachineActions(newMachine(t))) })
}
