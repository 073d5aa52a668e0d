package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/room"
)

func TestFirstGuestIsHost(t *testing.T) {
	s := newScript(t, testConfig())
	assert.Equal(t, room.Info{Name: "lobby", CreatedAt: start, Limit: 5, Quality: 128}, s.room.Info(),
		"before the first")
	p := s.join("ana")
	s.wantEvents("joined ana host")
	assert.True(t, p.ID == "p1" && p.CSRC == 1 && p.State == room.Active && p.JoinedAt.Equal(s.now), "joined as %+v", p)
	s.join("ben")
	s.joinAs(room.JoinRequest{User: "cleo", Role: room.Host, RoleFixed: true})
	s.joinAs(room.JoinRequest{User: "dee", Role: "king"})
	require.ErrorIs(t, s.err, room.ErrInvalid, "joining as king")
	s.wantRoster("ana host", "ben speaker", "cleo host")
}

func TestFirstJoinRoles(t *testing.T) {
	for _, c := range []struct {
		name   string
		guests bool
		role   room.Role
		fixed  bool
		want   room.Role
	}{
		{"a guest who speaks", true, room.Speaker, false, room.Host},
		{"a guest who listens", true, room.Listener, false, room.Listener},
		{"a token's speaker among guests", true, room.Speaker, true, room.Speaker},
		{"a token's host among guests", true, room.Host, true, room.Host},
		{"a token's speaker", false, room.Speaker, true, room.Speaker},
		{"a speaker where roles come from tokens", false, room.Speaker, false, room.Speaker},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(t, with(func(cfg *room.Config) { cfg.Guests = c.guests }))
			assert.Equal(t, c.want, s.joinAs(room.JoinRequest{User: "ana", Role: c.role, RoleFixed: c.fixed}).Role)
		})
	}
}

func TestSecondDeviceTakesOver(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben")
	want := s.update("ana", room.Change{Hand: new(true), Camera: new(true), Screen: new(true)})
	s.disconnect("ana")

	again := s.joinAs(room.JoinRequest{User: "ana", Name: "Ana B", Role: room.Speaker, Muted: true})
	s.wantEvents("updated ana host")
	want.Name, want.Muted, want.Camera, want.Screen = "Ana B", true, false, false
	assert.Equal(t, want, again)
	s.wantRoster("ana host", "ben speaker")

	s.joinAs(room.JoinRequest{User: "ana", Name: "Ana B", Role: room.Speaker, Muted: true})
	s.wantEvents() // no visible change
	s.expireAfter(time.Hour)
	s.wantEvents()
}

func TestGracePeriod(t *testing.T) {
	s := newScript(t, testConfig(), "ana")
	ben := s.join("ben")
	_, pending := s.room.NextExpiry()
	assert.False(t, pending, "an expiry is pending with everyone connected")
	s.disconnect("ben")
	s.wantEvents("updated ben speaker")
	s.wantRoster("ana host", "ben? speaker")
	deadline := s.now.Add(30 * time.Second)

	s.now = s.now.Add(10 * time.Second)
	s.disconnect("ben") // a repeated disconnect changes nothing
	s.wantEvents()
	s.disconnect("ana")
	next, ok := s.room.NextExpiry()
	assert.True(t, ok && next.Equal(deadline), "next expiry %v, want the earliest, %v", next, deadline)
	s.join("ana")

	back, events, err := s.room.Reconnect(s.now, ben.ID)
	require.NoError(t, err)
	assert.True(t, len(events) == 1 && back.ID == ben.ID && back.State == room.Active, "reconnected as %+v, %v", back,
		events)
	s.expireAfter(time.Hour)
	s.wantEvents()

	s.disconnect("ben")
	s.expireAfter(30*time.Second - 1)
	s.wantEvents()
	s.expireAfter(1)
	s.wantEvents("left ben timeout")
	s.wantRoster("ana host")
	again := s.join("ben")
	assert.True(t, again.ID != ben.ID && again.CSRC != ben.CSRC,
		"a user who left rejoins as a new participant, not as %+v", again)
}

func TestUnknownParticipant(t *testing.T) {
	r := newScript(t, testConfig()).room
	for name, command := range map[string]func() error{
		"leave":      func() error { _, err := r.Leave(start, "x"); return err },
		"disconnect": func() error { _, err := r.Disconnect(start, "x"); return err },
		"reconnect":  func() error { _, _, err := r.Reconnect(start, "x"); return err },
		"update":     func() error { _, _, err := r.Update(start, "x", room.Change{}); return err },
		"chat":       func() error { _, _, err := r.Chat(start, "x", "hi", ""); return err },
	} {
		assert.ErrorIs(t, command(), room.ErrNotFound, name)
	}
}

func TestUpdate(t *testing.T) {
	yes, no, name := true, false, "Anna"
	for _, c := range []struct {
		name    string
		change  room.Change
		visible bool
		check   func(room.Participant) bool
	}{
		{"nothing", room.Change{}, false, nil},
		{"the same name", room.Change{Name: new("ana")}, false, nil},
		{"another name", room.Change{Name: &name}, true, func(p room.Participant) bool { return p.Name == "Anna" }},
		{"mute", room.Change{Muted: &yes}, true, func(p room.Participant) bool { return p.Muted && !p.MayPublish() && p.MayPublishVideo() }},
		{"unmute when not muted", room.Change{Muted: &no}, false, room.Participant.MayPublish},
		{"hand", room.Change{Hand: &yes}, true, func(p room.Participant) bool { return p.Hand }},
		{"camera and screen", room.Change{Camera: &yes, Screen: &yes}, true, func(p room.Participant) bool { return p.Camera && p.Screen }},
		{"no attributes as before", room.Change{Attributes: &map[string]string{}}, false, nil},
		{"attributes", room.Change{Attributes: &map[string]string{"k": "v"}}, true, func(p room.Participant) bool { return p.Attributes["k"] == "v" }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(t, testConfig(), "ana")
			p := s.update("ana", c.change)
			assert.Equal(t, c.visible, len(s.events) == 1, "events %v", s.events)
			assert.True(t, c.check == nil || c.check(p), "now %+v", p)
		})
	}
}

func TestRaisedHandsKeepOrderDespiteClockSkew(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben", "cleo", "dan")
	raise := func(after time.Duration, user string, up bool) time.Time {
		s.now = start.Add(time.Hour + after)
		return s.update(user, room.Change{Hand: &up}).HandSince
	}
	cleo := raise(0, "cleo", true)
	assert.True(t, cleo.Equal(s.now), "raised at %s, want %s", cleo, s.now)
	s.room = handOver(t, s.room, testConfig())
	assert.WithinDuration(t, cleo, raise(time.Minute, "cleo", true), 0, "raising an already raised hand")
	// The clock of the room's new owner is behind.
	ana := raise(-time.Second, "ana", true)
	ben := raise(-time.Second, "ben", true)
	assert.True(t, ana.After(cleo) && ben.After(ana), "raised in sequence, but at %s, %s and %s", cleo, ana, ben)
	assert.True(t, raise(0, "cleo", false).IsZero(), "a lowered hand is still raised")
	cleo = raise(-time.Second, "cleo", true)
	assert.True(t, cleo.After(ben), "a hand that was raised again has the time %s, before %s", cleo, ben)
}
