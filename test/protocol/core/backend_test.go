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

// backend is a backend that calls methods over HTTP with an API key.
func backend(s *inprocess.Server) client.HTTP {
	h := s.HTTPClient("")
	h.Key = testclient.TestKey.Flag()
	return h
}

func TestBackendModeratesWithoutJoining(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ctx, key := t.Context(), backend(s)
		home := s.From("198.51.100.7")
		host, ada := s.Guest(t, "Host").In("court"), home.Guest(t, "Ada").In("court")
		var listed struct{ Rooms []client.RoomView }
		require.NoError(t, key.Call(ctx, "rooms", object{}, &listed))
		require.Len(t, listed.Rooms, 1)
		require.Len(t, listed.Rooms[0].People, 2)

		require.NoError(t, key.Call(ctx, "chat", object{"room": "court", "text": "Lunch is ready"}, nil))
		for _, p := range []*person{host, ada} {
			sent := testclient.Await(p, "chat", func(client.Message) bool { return true })
			require.Equal(t, client.User{ID: "key:tests", Name: "tests"}, sent.User)
			require.Empty(t, sent.Participant)
		}
		require.NoError(t, key.Call(ctx, "mute_everyone", object{"room": "court"}, nil))
		require.NoError(t,
			key.Call(ctx, "moderate", client.Order{Room: "court", User: host.User(), Action: "mute"}, nil))
		require.NoError(t, key.Call(ctx, "lock", object{"room": "court", "locked": true}, nil))
		var inside client.Interior
		require.NoError(t, key.Call(ctx, "inspect_room", object{"room": "court"}, &inside))
		require.True(t, inside.Room.Locked)
		for _, p := range inside.People {
			require.True(t, p.Participant.Muted, p.Participant.Name)
			require.Nil(t, p.Connection, "no media connection")
		}
		require.NoError(t, key.Call(ctx, "lock", object{"room": "court", "locked": false}, nil))

		// A ban covers guests from that address until it is lifted.
		require.NoError(t,
			key.Call(ctx, "moderate", client.Order{Room: "court", Participant: ada.ID(), Action: "ban"}, nil))
		ada.WantClosed(client.CloseRemoved)
		testclient.WantError(t, home.Guest(t, "Again").TryJoin("court"), 403)
		require.NoError(t,
			key.Call(ctx, "set_room_role", object{"room": "court", "user": ada.User(), "role": nil}, nil))
		ada = home.Guest(t, "Again").In("court")

		require.NoError(t, key.Call(ctx, "close_room", object{"room": "court"}, nil))
		host.WantClosed(client.CloseRemoved)
		ada.WantClosed(client.CloseRemoved)
		for method, params := range map[string]object{
			"chat": {"text": "x"}, "mute_everyone": {}, "lock": {"locked": true}, "close_room": {}, "inspect_room": {},
			"moderate": {"user": "ada", "action": "mute"}, "set_room_role": {"user": "ada", "role": "banned"},
		} {
			params["room"] = "court"
			testclient.WantError(t, key.Call(ctx, method, params, nil), 404)
			delete(params, "room")
			require.Error(t, key.Call(ctx, method, params, nil), method)
		}
		key.Key += "x"
		testclient.WantError(t, key.Call(ctx, "ping", object{}, nil), 401)
	})
}

// Hosts can do in their own rooms what a backend can do with an API key.
func TestHostModeratesPersistentRoomWithoutJoining(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ctx := t.Context()
		ada, ben := s.Member(t, "ada", nil), s.Member(t, "ben", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		require.NoError(t, ada.Call(ctx, "lock", object{"room": "tea", "locked": true}, nil), "while the room is empty")
		require.ErrorContains(t, ben.TryJoin("tea"), "locked")
		require.NoError(t, backend(s).Call(ctx, "lock", object{"room": "tea", "locked": false}, nil))
		ben.In("tea")
		require.NoError(t, ada.Call(ctx, "chat", object{"room": "tea", "text": "Hello in there"}, nil))
		testclient.Await(ben, "chat",
			func(m client.Message) bool { return m.Text == "Hello in there" && m.User.ID == "ada" })
		require.Equal(t, 403, ben.ErrorCode("close_room", object{}), "for hosts")
		cleo := s.Member(t, "cleo", nil).In("kitchen")
		for _, params := range []object{{"room": "tea"}, {"room": "elsewhere"}} {
			for _, method := range []string{"close_room", "inspect_room", "mute_everyone", "invite"} {
				require.Equal(t, 403, cleo.ErrorCode(method, params), method)
			}
		}
		time.Sleep(time.Second) // the log is ordered by time
		require.NoError(t, ada.CloseRoom(ctx, "tea"))
		ben.WantClosed(client.CloseRemoved)
		inside, err := ada.InspectRoom(ctx, "tea")
		require.NoError(t, err)
		require.Zero(t, inside.Participants)
		require.Empty(t, inside.People)
		require.Equal(t, []string{"ada close  ", "key:tests unlock  ", "ada lock  ", "ada make  "},
			scenario.AuditLog(ada, "tea"))
	})
}
