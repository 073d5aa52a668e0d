package voice

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// roomsSeenBy returns the room names that a user can list.
func roomsSeenBy(p *person) []string {
	p.T.Helper()
	rooms, err := p.WatchRooms(p.T.Context(), false)
	require.NoError(p.T, err)
	names := make([]string, len(rooms))
	for i, r := range rooms {
		names[i] = r.Name
	}
	return names
}

func TestPersistentRoomExistsWhileEmpty(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", testclient.Grants{"list": true})
		made := ada.MustMakeRoom("tea", client.RoomSettings{Topic: new("with 牛奶"), Limit: new(2)})
		want := client.LastingRoom{
			Name:         "tea",
			Topic:        "with 牛奶",
			Enter:        "link",
			Speak:        "all",
			Keep:         -1,
			Limit:        2,
			Asides:       "hidden",
			Sounds:       "all",
			Record:       "hosts",
			CreatedAt:    time.Now().UnixMilli(),
			Role:         "host",
			Conversation: made.Conversation,
		}
		require.Equal(t, want, made)
		require.Equal(t, 409, ada.ErrorCode("make_room", object{"name": "tea"}))

		// Joining first does not make a user host.
		bea := s.Guest(t, "Bea").In("tea")
		require.Equal(t, "speaker", bea.Joined.Participant.Role)
		require.Equal(t, 2, bea.Joined.Room.Limit)
		require.Equal(t, "host", ada.In("tea").Joined.Participant.Role)
		cleo := s.Guest(t, "Cleo")
		testclient.WantError(t, cleo.TryJoin("tea"), 507)

		changed := scenario.ChangeRoom(ada, "tea", client.RoomSettings{Speak: new("hosts"), Limit: new(0)})
		want.Speak, want.Limit = "hosts", 0
		require.Equal(t, want, changed)
		require.Equal(t, "listener", cleo.In("tea").Joined.Participant.Role)
		require.Equal(t, 403, cleo.ErrorCode("change_room", object{"room": "tea", "topic": "mine"}))
		require.Equal(t, 403, cleo.ErrorCode("make_room", object{"name": "cleos"}))
		for _, wrong := range []object{{"enter": "all"}, {"speak": ""}, {"keep": -2}, {"limit": -1}, {"topic": "a\nb"}} {
			wrong["room"] = "tea"
			require.Equal(t, 400, ada.ErrorCode("change_room", wrong), "%v", wrong)
		}
		for _, p := range []*person{ada, bea, cleo} {
			p.MustLeaveRoom()
		}
		rooms, err := bea.WatchRooms(t.Context(), false)
		require.NoError(t, err)
		want.Role = ""
		require.Equal(t, []client.RoomView{{Name: "tea", Lasting: &want}}, rooms)

		require.NoError(t, ada.RemoveRoom(t.Context(), "tea"))
		testclient.WantError(t, ada.RemoveRoom(t.Context(), "tea"), 404)
		bea.In("tea")
		time.Sleep(2 * time.Second) // the room list is cached for up to a second
		rooms, err = bea.WatchRooms(t.Context(), false)
		require.NoError(t, err)
		require.Len(t, rooms, 1)
		require.Nil(t, rooms[0].Lasting, "it is now an ephemeral room")
	})
}

func TestPersistentRoomEnforcesAccessPolicy(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("members", client.RoomSettings{Enter: new("members"), Speak: new("members")})
		ada.MustMakeRoom("invited", client.RoomSettings{Enter: new("invited")})
		scenario.SetRole(ada, "invited", "ben", "speaker")
		guest, ben, cleo := s.Guest(t, "Guest"), s.Member(t, "ben", testclient.Grants{"list": true}),
			s.Member(t, "cleo", testclient.Grants{"list": true})
		for _, room := range []string{"members", "invited"} {
			testclient.WantError(t, guest.TryJoin(room), 403)
		}
		require.Equal(t, "speaker", cleo.In("members").Joined.Participant.Role)
		cleo.MustLeaveRoom()
		testclient.WantError(t, cleo.TryJoin("invited"), 403)
		require.Equal(t, "speaker", ben.In("invited").Joined.Participant.Role)
		require.Equal(t, []string{"invited", "members"}, roomsSeenBy(ben))
		require.Equal(t, []string{"members"}, roomsSeenBy(cleo),
			"an invite-only room is hidden from users who may not enter")
		require.Empty(t, roomsSeenBy(guest))
		require.Equal(t, 404, cleo.ErrorCode("room_people", object{"room": "invited"}))

		// A participant leaves with their invitation, and cannot rejoin.
		scenario.SetRole(ada, "invited", "ben", "")
		ben.WantClosed(4003)
		testclient.WantError(t, s.Member(t, "ben", nil).TryJoin("invited"), 403)
		testclient.WantError(t, ada.SetRoomRole(t.Context(), "invited", "ada", "speaker"), 409) // the last host

		// An invitation admits to and lists only that room. An open room needs none.
		invitation := scenario.Invite(ada.In("invited"), 0)
		gus := s.Connect(t, client.ConnectParams{Token: invitation.Token, Name: "Gus"}).In("invited")
		require.Equal(t, []string{"invited"}, roomsSeenBy(gus))
		gus.MustLeaveRoom()
		testclient.WantError(t, gus.TryJoin("coffee"), 403)
		ada.MustLeaveRoom()
		ada.MustMakeRoom("cake", client.RoomSettings{})
		require.Empty(t, scenario.Invite(ada.In("cake"), 0).Token)
	})
}

func TestModerationSurvivesRestart(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		ada.In("tea").MustChat("with milk")
		ben, cleo, dan := s.Member(t, "ben", nil).In("tea"), s.Member(t, "cleo", nil).In("tea"),
			s.Member(t, "dan", nil).In("tea")
		rude := s.From("203.0.113.1").Guest(t, "Rude").In("tea")
		ada.MustModerate(client.Order{Participant: ben.ID(), Action: "role", Role: "host"})
		ada.MustModerate(client.Order{Participant: cleo.ID(), Action: "role", Role: "listener"})
		ada.MustModerate(client.Order{Participant: dan.ID(), Action: "ban", Reason: "spam"})
		ben.MustModerate(client.Order{Participant: rude.ID(), Action: "ban"})
		require.NoError(t, ben.Lock(t.Context(), true))

		s = s.Restart(t, scenario.TokensAndGuests)
		testclient.WantError(t, s.Member(t, "dan", nil).TryJoin("tea"), 403)
		testclient.WantError(t, s.From("203.0.113.1").Guest(t, "Polite").TryJoin("tea"), 403)
		eve := s.From("203.0.113.2").Guest(t, "Eve")
		require.ErrorContains(t, eve.TryJoin("tea"), "locked")
		ben = s.Member(t, "ben", nil).In("tea")
		require.Equal(t, "host", ben.Joined.Participant.Role)
		require.True(t, ben.Joined.Room.Locked)
		require.NoError(t, ben.Lock(t.Context(), false))
		require.Equal(t, "listener", s.Member(t, "cleo", nil).In("tea").Joined.Participant.Role)
		eve.In("tea")

		everybody, err := ben.RoomPeople(t.Context(), "tea")
		require.NoError(t, err)
		roles := make(map[string]string)
		for _, p := range everybody {
			roles[p.User.Name] = p.Role + " by " + p.By.ID
		}
		require.Equal(t, map[string]string{
			"Name of ada": "host by ada", "Name of ben": "host by ada", "Name of cleo": "listener by ada",
			"Name of dan": "banned by ada", "Rude": "banned by ben",
		}, roles)
		require.Equal(t, []string{
			"ben unlock  ", "ben lock  ", "ben ban Rude ", "ada ban Name of dan spam", "ada role Name of cleo listener",
			"ada role Name of ben host", "ada make  ",
		}, scenario.AuditLog(ben, "tea"))

		// Unbanning the guest also unbans the address.
		scenario.SetRole(ben, "tea", rude.User(), "")
		s.From("203.0.113.1").Guest(t, "Polite").In("tea")

		// Messages are deleted with the room. Current participants continue in an ephemeral room.
		require.Equal(t, []string{"with milk"}, scenario.History(ben))
		require.NoError(t, ben.RemoveRoom(t.Context(), "tea"))
		require.Empty(t, scenario.History(ben))
	})
}

func TestHostMakesOccupiedRoomPersistent(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host, ben := s.Member(t, "host", testclient.Grants{"role": "host"}).In("lounge"),
			s.Member(t, "ben", nil).In("lounge")
		rude := s.From("203.0.113.1").Guest(t, "Rude").In("lounge")
		host.MustModerate(client.Order{Participant: rude.ID(), Action: "ban"})
		for _, p := range []*person{ben, s.Member(t, "cleo", nil)} {
			require.Equal(t, 403, p.ErrorCode("make_room", object{"name": "lounge"}))
		}
		host.MustMakeRoom("lounge", client.RoomSettings{Limit: new(3)})
		testclient.Await(ben, "room_updated", func(e client.RoomEvent) bool { return e.Room.Limit == 3 })
		host.MustLeaveRoom()
		ben.MustLeaveRoom()
		testclient.WantError(t, s.From("203.0.113.1").Guest(t, "Polite").TryJoin("lounge"), 403)
		require.Equal(t, "speaker", s.Guest(t, "Eve").In("lounge").Joined.Participant.Role)
		require.Equal(t, "host", host.In("lounge").Joined.Participant.Role)
	})
}

func TestWatchersReceiveOccupancy(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{Enter: new("members")})
		watcher, guest := s.Member(t, "watcher", testclient.Grants{"list": true}), s.Guest(t, "Guest")
		for _, p := range []*person{watcher, guest} {
			_, err := p.WatchRooms(t.Context(), true)
			require.NoError(t, err)
		}
		// last returns a user's latest notification, after the batching delay.
		last := func(p *person) client.RoomsEvent {
			time.Sleep(10 * time.Second)
			notified := testclient.Received[client.RoomsEvent](p, "rooms")
			require.NotEmpty(t, notified)
			return notified[len(notified)-1]
		}
		ada.In("tea")
		require.Equal(t, []client.PersonView{{ID: "ada", Name: "Name of ada"}}, last(watcher).Rooms[0].People)
		require.Empty(t, testclient.Received[client.RoomsEvent](guest, "rooms"), "the guest may not enter")

		// The room becomes open and visible to all, then invitation-only.
		scenario.ChangeRoom(ada, "tea", client.RoomSettings{Enter: new("link")})
		require.Equal(t, 1, last(guest).Rooms[0].Participants)
		scenario.ChangeRoom(ada, "tea", client.RoomSettings{Enter: new("invited")})
		for _, p := range []*person{guest, watcher} {
			require.Equal(t, []string{"tea"}, last(p).Gone)
		}
		_, err := guest.WatchRooms(t.Context(), false)
		require.NoError(t, err)
		before := last(guest)
		s.Guest(t, "Eve").In("coffee")
		require.Equal(t, "coffee", last(watcher).Rooms[0].Name)
		require.Equal(t, before, last(guest), "no notifications after unsubscribing")
	})
}

func TestRoomChangeLimitIsolatesFloodingUser(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		busy := s.From("203.0.113.7").Member(t, "busy", nil)
		busy.MustMakeRoom("busy", client.RoomSettings{})
		taken := 0
		for ; busy.ErrorCode("change_room", object{"room": "busy", "topic": testclient.Unique("topic")}) == 0; taken++ {
			time.Sleep(time.Second / 20) // the connection's own rate
		}
		require.Positive(t, taken)
		s.From("203.0.113.8").Member(t, "other", nil).MustMakeRoom("other", client.RoomSettings{})
	})
}

// A decision made right after the previous response wins, even after everyone has left.
func TestLaterModerationOverridesEarlier(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		ada.In("tea")
		var all []*person
		want := []string{"ada make  "}
		for range 8 {
			p := s.Member(t, testclient.Unique("user"), nil).In("tea")
			all = append(all, p)
			ada.MustModerate(client.Order{Participant: p.ID(), Action: "role", Role: "listener"})
			scenario.SetRole(ada, "tea", p.User(), "speaker")
			name := p.Hello.User.Name
			want = append(want, "ada role "+name+" listener", "ada role "+name+" speaker")
		}
		for _, on := range []bool{true, false} {
			require.NoError(t, ada.Lock(t.Context(), on))
			require.NoError(t, ada.AllowInviting(t.Context(), on))
		}
		want = append(want, "ada lock  ", "ada open_invites  ", "ada unlock  ", "ada close_invites  ")
		slices.Reverse(want)
		require.Equal(t, want, scenario.AuditLog(ada, "tea"))
		for _, p := range append(all, ada) {
			p.MustLeaveRoom()
		}
		for _, p := range all {
			require.Equal(t, "speaker", p.In("tea").Joined.Participant.Role)
			require.False(t, p.Joined.Room.Locked || p.Joined.Room.Inviting)
		}
	})
}

func TestHostBansLowersHandsAndMutesEveryone(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		ada.In("tea")
		ben, cleo := s.Member(t, "ben", nil).In("tea"), s.Member(t, "cleo", nil).In("tea")
		ben.MustUpdate(client.Change{Hand: new(true)})
		require.Equal(t, 403, cleo.ErrorCode("moderate", object{"participant": ben.ID(), "action": "lower_hand"}))
		testclient.WantError(t, cleo.MuteEveryone(t.Context()), 403)
		ada.MustModerate(client.Order{Participant: ben.ID(), Action: "lower_hand"})
		require.NoError(t, ada.MuteEveryone(t.Context()))
		notified := testclient.Received[client.ParticipantEvent](ben, "participant_updated")
		require.Len(t, notified, 4)
		require.False(t, notified[1].Participant.Hand || notified[1].Participant.Muted)
		require.True(t, notified[2].Participant.Muted && notified[3].Participant.Muted)
		require.Equal(t, []string{"ada mute_everyone  ", "ada make  "}, scenario.AuditLog(ada, "tea"),
			"lowering a hand is not audited")

		// Through the member list, which also works for a guest.
		home := s.From("203.0.113.1")
		rude := home.Guest(t, "Rude").In("tea")
		scenario.SetRole(ada, "tea", rude.User(), "banned")
		rude.WantClosed(client.CloseRemoved)
		testclient.WantError(t, home.Guest(t, "Polite").TryJoin("tea"), 403)
		scenario.SetRole(ada, "tea", rude.User(), "")
		home.Guest(t, "Polite").In("tea")
	})
}

func TestRoomIdleSettings(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{Idle: new(30)})
		guest := s.Guest(t, "Guest").In("tea")
		notified := func(idle int, room string) {
			t.Helper()
			testclient.Await(guest, "room_settings", func(e client.RoomSettingsEvent) bool {
				return e == client.RoomSettingsEvent{Room: "tea", Idle: idle, IdleRoom: room, Sounds: "all"}
			})
		}
		notified(30, "")
		for _, wrong := range []object{{"idle": 4}, {"idle": 1441}, {"idleRoom": "tea"}, {"idleRoom": "call:x"}, {"idleRoom": "a b"}} {
			wrong["room"] = "tea"
			require.Equal(t, 400, ada.ErrorCode("change_room", wrong), wrong)
		}
		changed := scenario.ChangeRoom(ada, "tea", client.RoomSettings{IdleRoom: new("garden")})
		require.Equal(t, []any{30, "garden"}, []any{changed.Idle, changed.IdleRoom})
		notified(30, "garden")
		before := len(testclient.Received[any](guest, "room_settings"))
		scenario.ChangeRoom(ada, "tea", client.RoomSettings{Topic: new("milk")})
		require.Len(t, testclient.Received[any](guest, "room_settings"), before, "unchanged settings are not published")
		scenario.ChangeRoom(ada, "tea", client.RoomSettings{Idle: new(0)})
		notified(0, "garden")
	})
}
