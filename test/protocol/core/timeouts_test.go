package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestTimeoutBarsVoiceAndTextUntilItEnds(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		mod, troll := a.Member(t, "mod", testclient.Grants{"admin": true}), b.Reader(t, "troll")
		id := mod.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		mod.In("tea")
		troll.In("tea").MustPost(id, "first")
		require.NoError(t, mod.SetTimeout(t.Context(), "troll", time.Minute))
		testclient.Await(mod, "participant_updated",
			func(e client.ParticipantEvent) bool { return e.Participant.TimedOut && e.Participant.Muted })
		until := testclient.Await(
			troll,
			"user_state",
			func(e client.UserState) bool { return e.TimeoutUntil > 0 },
		).TimeoutUntil
		for method, params := range map[string]object{
			"update": {"muted": false}, "chat": {"text": "hi"}, "post": {"conversation": id, "text": "hi"},
			"whisper":    {"to": "mod", "text": "hi"},
			"edit":       {"conversation": id, "seq": 1, "text": "hi"},
			"react":      {"conversation": id, "seq": 1, "emoji": "👍"},
			"call":       {"to": "mod", "media": "audio"},
			"play_sound": {"sound": "bell"},
			"make_room":  {"name": "protest"},
		} {
			require.Equal(t, 403, troll.ErrorCode(method, params), method)
		}
		for method, params := range map[string]object{
			"open_conversation":   {"users": []string{"mod", "ann"}, "name": "rude"},
			"change_conversation": {"conversation": id, "name": "rude"},
			"change_account":      {"about": "rude"}, "moderate": {"user": "mod", "action": "mute"},
			"remove_room": {"room": "tea"}, "invite": {},
		} {
			require.ErrorContains(t, troll.Call(t.Context(), method, params, nil), "timed you out", method)
		}
		troll.MustCall("open_conversation", object{"room": "tea"}, nil)
		troll.MustCall("posts", object{"conversation": id}, nil)
		phone := a.Member(t, "troll", nil).In("elsewhere")
		require.True(t, phone.Joined.Participant.TimedOut)
		require.Equal(t, until, phone.Hello.UserState.TimeoutUntil)
		listed, err := mod.Timeouts(t.Context())
		require.NoError(t, err)
		require.Equal(t, []client.Timeout{{User: troll.Hello.User, Until: until}}, listed)

		time.Sleep(time.Minute + 2*time.Second)
		testclient.Await(troll, "user_state", func(e client.UserState) bool { return e.TimeoutUntil == 0 })
		require.True(t, troll.MustUpdate(client.Change{Hand: new(true)}).Muted)
		require.False(t, troll.MustUpdate(client.Change{Muted: new(false)}).Muted)
		troll.MustPost(id, "sorry")
	})
}

func TestTimeoutFollowsAGuestsAddressAndSurvivesRestart(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		admin := testclient.Grants{"admin": true}
		mod, troll := s.Member(t, "mod", admin), s.From("198.51.100.7").Guest(t, "Troll")
		sibling := s.From("198.51.100.7").Guest(t, "Sibling").In("tea")
		s.Member(t, "other", admin)
		time.Sleep(time.Second)
		testclient.WantError(t, mod.SetTimeout(t.Context(), "other", time.Hour), 403)
		testclient.WantError(t, mod.SetTimeout(t.Context(), troll.User(), 29*24*time.Hour), 400)
		require.NoError(t, mod.SetTimeout(t.Context(), troll.User(), 30*time.Minute))
		sibling.MustChat("I was here before")

		s = s.Restart(t, scenario.TokensAndGuests)
		again := s.From("198.51.100.7").Guest(t, "Troll again").In("tea")
		require.True(t, again.Joined.Participant.TimedOut)
		require.Equal(t, 403, again.ErrorCode("update", object{"name": "A rude name"}))
		require.NoError(t, s.Member(t, "mod", admin).SetTimeout(t.Context(), troll.User(), 0))
		again.MustChat("hello")
		require.False(t, again.MustUpdate(client.Change{Muted: new(false)}).Muted)
	})
}
