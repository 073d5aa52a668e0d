package voice

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// gossipTime is the virtual time in which the other node learns who owns a room.
const gossipTime = 5 * time.Second

func TestServerMuteHoldsAcrossDevicesNodesAndEmptyRooms(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "host", nil)
		host.MustMakeRoom("tea", client.RoomSettings{})
		host.In("tea")
		time.Sleep(gossipTime)
		troll := b.Member(t, "troll", testclient.Grants{"role": "host"}).In("tea")
		testclient.Await(host, "participant_joined",
			func(e client.ParticipantEvent) bool { return e.Participant.User == "troll" })
		host.MustModerate(client.Order{User: "troll", Action: "server_mute"})
		wantSilenced := func(p *testclient.Person) {
			t.Helper()
			now := p.MustUpdate(client.Change{Hand: new(true)})
			require.True(t, now.Muted && now.ServerMuted)
			for method, params := range map[string]map[string]any{
				"update":     {"muted": false},
				"play_sound": {"sound": "bell"},
				"aside":      {"to": []string{"host"}, "offer": "v=0"},
				"moderate":   {"user": "troll", "action": "server_unmute"},
			} {
				require.Equal(t, 403, p.ErrorCode(method, params), method)
			}
			p.MustChat("text still works")
		}
		wantSilenced(troll)
		outside := a.Member(t, "troll", testclient.Grants{"role": "host"})
		require.Equal(t, 403,
			outside.ErrorCode("moderate", map[string]any{"room": "tea", "user": "troll", "action": "server_unmute"}))

		resumed := b.Connect(t, client.ConnectParams{Resume: troll.Hello.Resume})
		resumed.MustCall("join", map[string]any{"room": "tea", "muted": false}, nil)
		wantSilenced(resumed)
		wantSilenced(outside.In("tea"))
		outside.MustLeaveRoom()
		host.MustLeaveRoom()
		time.Sleep(time.Minute)
		require.False(t, outside.In("garden").Joined.Participant.ServerMuted, "a host's power ends at the room")

		back := b.Member(t, "troll", nil).In("tea")
		wantSilenced(back)
		time.Sleep(gossipTime)
		host.MustModerate(client.Order{Room: "tea", User: "troll", Action: "server_unmute"})
		require.True(t, back.MustUpdate(client.Change{Hand: new(false)}).Muted, "only the user opens their microphone")
		require.False(t, back.MustUpdate(client.Change{Muted: new(false)}).Muted)
		back.MustLeaveRoom()
		time.Sleep(time.Minute)
		require.False(t, back.In("tea").Joined.Participant.ServerMuted)
	})
}

func TestServerMuteFollowsAGuestsAddress(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		home := s.From("198.51.100.7")
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		troll, sibling := home.Guest(t, "Troll").In("tea"), home.Guest(t, "Sibling").In("tea")
		host.MustModerate(client.Order{Participant: troll.ID(), Action: "server_mute"})
		sibling.MustLeaveRoom()
		require.False(t, sibling.In("tea").Joined.Participant.ServerMuted)
		require.False(t, s.From("203.0.113.9").Guest(t, "Other").In("tea").Joined.Participant.ServerMuted)

		host.MustMakeRoom("tea", client.RoomSettings{})
		s = s.Restart(t, scenario.TokensAndGuests)
		again := s.From("198.51.100.7").Guest(t, "Troll again").In("tea")
		require.True(t, again.Joined.Participant.ServerMuted)
		s.Member(t, "host", nil).In("tea").MustModerate(client.Order{Participant: again.ID(), Action: "server_unmute"})
		s = s.Restart(t, scenario.TokensAndGuests)
		require.False(t, s.From("198.51.100.7").Guest(t, "Forgiven").In("tea").Joined.Participant.ServerMuted)
	})
}

func TestSilencedAndBlockedAudioIsNotForwarded(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	mod := s.Member(t, "mod", testclient.Grants{"admin": true})
	mod.MustMakeRoom("tea", client.RoomSettings{})
	mod.WithSlots("tea", 2)
	ada, troll := s.Member(t, "ada", nil).WithSlots("tea", 2), s.Member(t, "troll", nil).WithSlots("tea", 2)
	moderate := func(action string) func() error {
		return func() error { return mod.Moderate(t.Context(), client.Order{User: "troll", Action: action}) }
	}
	timeout := func(d time.Duration) func() error {
		return func() error { return mod.SetTimeout(t.Context(), "troll", d) }
	}
	for _, c := range []struct{ begin, end func() error }{
		{moderate("server_mute"), moderate("server_unmute")},
		{timeout(time.Hour), timeout(0)},
		{func() error { return ada.Block(t.Context(), "troll") }, func() error { return ada.Unblock(t.Context(), "troll") }},
	} {
		ada.WantHears(troll)
		require.NoError(t, c.begin())
		ada.WantNoAudioFrom(troll, mod)
		troll.MustLeaveRoom()
		troll = s.Member(t, "troll", nil).WithSlots("tea", 2)
		troll.WantHears(mod)
		ada.WantNoAudioFrom(troll, mod)
		require.NoError(t, c.end())
		troll.MustUpdate(client.Change{Muted: new(false)})
	}
	ada.WantHears(troll)

	require.NoError(t, ada.Block(t.Context(), "troll"))
	mod.WantHears(troll)
	own, _ := troll.StartVoiceWhisper(testclient.Engine(t, client.EngineConfig{}), mod)
	require.NoError(t, moderate("server_mute")())
	testclient.WantError(t, troll.SpeakAside(t.Context(), own.ID, true), 404)
}

func TestServerModeratorsAreNotServerMuted(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "host", nil)
		host.MustMakeRoom("tea", client.RoomSettings{})
		host.In("tea")
		time.Sleep(gossipTime)
		mod, outside := b.Member(t, "mod", testclient.Grants{"admin": true}).In("tea"), a.Member(t, "host", nil)
		ben := a.Member(t, "ben", nil).In("tea")
		for _, by := range []*testclient.Person{host, outside} {
			for _, target := range []client.Order{{User: "mod"}, {Participant: mod.ID()}, {Participant: mod.ID(), User: "ben"}} {
				target.Room, target.Action = "tea", "server_mute"
				require.ErrorContains(t, by.Moderate(t.Context(), target), "server moderators are exempt")
			}
		}

		// A user who becomes a moderator lifts their own.
		host.MustModerate(client.Order{Participant: ben.ID(), Action: "server_mute"})
		ben = a.Member(t, "ben", testclient.Grants{"admin": true}).In("tea")
		require.True(t, ben.Joined.Participant.ServerMuted)
		ben.MustModerate(client.Order{Participant: ben.ID(), Action: "server_unmute"})
		require.False(t, ben.MustUpdate(client.Change{Muted: new(false)}).Muted)
	})
}

func TestStoredServerMuteIsListedAndLiftedInAbsence(t *testing.T) {
	for name, occupied := range map[string]bool{"empty room": false, "occupied room": true} {
		t.Run(name, func(t *testing.T) {
			inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
				ctx, host, home := t.Context(), s.Member(t, "host", nil), s.From("198.51.100.7")
				host.MustMakeRoom("tea", client.RoomSettings{})
				require.NoError(t, host.SetRoomRole(ctx, "tea", "troll", "host"))
				host.In("tea")
				guest, troll := home.Guest(t, "Guest").In("tea"), s.Member(t, "troll", nil).In("tea")
				for _, p := range []*testclient.Person{guest, troll} {
					host.MustModerate(client.Order{Participant: p.ID(), Action: "server_mute"})
					p.MustLeaveRoom()
				}
				if !occupied {
					host.MustLeaveRoom()
				}
				time.Sleep(time.Minute)
				listed, err := host.ServerMutes(ctx, "tea")
				require.NoError(t, err)
				require.Len(t, listed, 2)
				require.Equal(t, []client.User{guest.Hello.User, troll.Hello.User},
					[]client.User{listed[0].User, listed[1].User})

				lift := func(user string) client.Order { return client.Order{Room: "tea", User: user, Action: "server_unmute"} }
				testclient.WantError(t, troll.Moderate(ctx, lift("troll")), 403)
				testclient.WantError(t, guest.Moderate(ctx, lift("troll")), 403)
				testclient.WantError(t, host.Moderate(ctx, lift("typo")), 404)
				host.MustModerate(lift("troll"))
				host.MustModerate(lift(guest.User()))
				listed, err = host.ServerMutes(ctx, "tea")
				require.NoError(t, err)
				require.Empty(t, listed)
				require.False(t, troll.In("tea").Joined.Participant.ServerMuted)
				require.False(t, home.Guest(t, "Guest again").In("tea").Joined.Participant.ServerMuted)
			})
		})
	}
}
