package voice

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func control(t *testing.T, s *inprocess.Server, token, action string) int {
	t.Helper()
	status, _ := controlAndState(t, s, token, action)
	return status
}

// controlAndState also returns the reported mute state, deafen state and input mode.
func controlAndState(t *testing.T, s *inprocess.Server, token, action string) (int, []string) {
	t.Helper()
	request, err := http.NewRequest(http.MethodPost, s.URL+"/v1/remote/"+action, http.NoBody)
	require.NoError(t, err)
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := s.HTTP.Do(request)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	get := response.Header.Get
	return response.StatusCode, []string{get("Hubbub-Muted"), get("Hubbub-Deafened"), get("Hubbub-Input-Mode")}
}

func actions(p *testclient.Person) (all []string) {
	time.Sleep(100 * time.Millisecond)
	for _, e := range testclient.Received[client.RemoteControlEvent](p, "remote_control") {
		all = append(all, e.Action)
	}
	return all
}

func TestRemoteControlReachesOneSessionAndFailsClosed(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		device := func(s *inprocess.Server) *testclient.Person {
			return s.Connect(t, client.ConnectParams{Token: testclient.Token(t, "ada", nil), Remote: true})
		}
		forgotten, ada := device(a), device(b)
		token, err := ada.MakeRemoteToken(t.Context())
		require.NoError(t, err)
		require.Equal(t, 409, control(t, a, token, "press"))
		require.Equal(t, 204, control(t, a, token, "check"))
		require.Equal(t, 401, a.ConnectErrorCode(t, client.ConnectParams{Token: token}), "the token does nothing else")
		forgotten.In("garden")
		time.Sleep(time.Second)
		ada.MustJoin(client.JoinParams{Room: "tea", Muted: true})
		for action, code := range map[string]int{
			"press?hold=60001": 400, "press?hold=soon": 400, "leave": 404,
			"press?sent=1": 409, "mute?sent=1": 409, "deafen?sent=1": 409, "set?muted=false&sent=1": 409,
		} {
			require.Equal(t, code, control(t, a, token, action), action)
		}
		for _, action := range []string{"press", "check", "release", "mute", "deafen"} {
			require.Equal(t, 204, control(t, a, token, action), action)
		}
		require.Equal(t, []string{"press", "release", "mute", "deafen"}, actions(ada))

		// The client unmutes and freezes, and the release is lost.
		muted := func() bool { return ada.MustUpdate(client.Change{Hand: new(true)}).Muted }
		require.Equal(t, 204, control(t, a, token, "press"))
		ada.MustUpdate(client.Change{Muted: new(false)})
		for range 3 {
			time.Sleep(time.Second)
			require.Equal(t, 204, control(t, a, token, "press"))
		}
		require.False(t, muted())
		time.Sleep(3 * time.Second)
		require.True(t, muted())

		require.Equal(t, 204, control(t, a, token, "press?hold=60000"))
		require.NoError(t, ada.RevokeRemoteToken(t.Context()))
		all := actions(ada)
		require.Equal(t, []string{"release", "press", "release"}, all[len(all)-3:])
		require.Equal(t, 401, control(t, a, token, "press"))
		require.Equal(t, 401, control(t, a, token, "check"))
		require.Empty(t, actions(forgotten))
	})
}

func TestRemoteControlSetsAndReportsState(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		ada := b.Connect(t, client.ConnectParams{Token: testclient.Token(t, "ada", nil), Remote: true})
		token, err := ada.MakeRemoteToken(t.Context())
		require.NoError(t, err)
		expect := func(action string, status int, state ...string) {
			t.Helper()
			got, reported := controlAndState(t, a, token, action)
			require.Equal(t, status, got, action)
			require.Equal(t, state, reported, action)
		}
		expect("set?muted=true", 409, "", "", "")
		ada.In("tea")
		expect("set?muted=yes", 400, "false", "false", "")
		expect("set", 400, "false", "false", "")
		expect("whisper", 409, "false", "false", "") // the client would take it for a toggle
		expect("set?muted=true", 204, "false", "false", "")
		ada.MustUpdate(client.Change{Muted: new(true)})
		expect("set?muted=true", 204, "true", "false", "")
		require.Equal(t, []string{"mute"}, actions(ada))

		ada.MustUpdate(client.Change{Attributes: &map[string]string{"inputMode": "push"}})
		expect("check", 204, "false", "false", "push")
		expect("whisper", 204, "false", "false", "push")
		expect("end_whisper", 204, "false", "false", "push")
		ada.MustUpdate(client.Change{Attributes: &map[string]string{"inputMode": "push", "talkKeyMuted": "yes"}})
		expect("press", 409, "true", "false", "push")
		expect("set?muted=true&deafened=true", 204, "true", "false", "push")
		require.Equal(t, []string{"mute", "whisper", "end_whisper", "deafen"}, actions(ada))
	})
}

func TestRemoteControlMutesWithoutTheClient(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		for _, action := range []string{"mute", "deafen", "set?muted=true", "set?deafened=true"} {
			for isConnected, status := range map[bool]int{true: 204, false: 409} {
				user := testclient.Unique("ada")
				ada := b.Connect(t, client.ConnectParams{Token: testclient.Token(t, user, nil), Remote: true}).In(user)
				token, err := ada.MakeRemoteToken(t.Context())
				require.NoError(t, err)
				bea := a.Member(t, testclient.Unique("bea"), nil).In(user)
				if !isConnected {
					ada.Abort()
					bea.WantState(ada.ID(), "reconnecting")
				}
				got, state := controlAndState(t, a, token, action)
				require.Equal(t, status, got, action)
				require.Equal(t, isConnected, state[0] != "", "only a connected client's state is reported")
				testclient.Await(bea, "participant_updated", func(e client.ParticipantEvent) bool {
					return e.Participant.ID == ada.ID() && e.Participant.Muted
				})
			}
		}
	})
}

func TestRemoteControlReportsWhyTheUserCannotSpeak(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		ctx, mod := t.Context(), b.Member(t, "mod", testclient.Grants{"admin": true})
		ada := b.Connect(t, client.ConnectParams{Token: testclient.Token(t, "ada", nil), Remote: true})
		token, err := ada.MakeRemoteToken(ctx)
		require.NoError(t, err)
		moderate := func(o client.Order) func(string) {
			return func(room string) { o.Room, o.User = room, "ada"; mod.MustModerate(o) }
		}
		for _, c := range []struct {
			room        string
			prepare     func(room string)
			press, mute int
		}{
			{"server-muted", moderate(client.Order{Action: "server_mute"}), 403, 403},
			{"listener", moderate(client.Order{Action: "role", Role: "listener"}), 403, 403},
			{"text-only", func(room string) { mod.MustMakeRoom(room, client.RoomSettings{TextOnly: new(true)}) }, 403, 403},
			{"deafened", func(string) {
				ada.MustCall("update", map[string]any{"attributes": map[string]string{"deafened": "yes"}}, nil)
			}, 409, 204},
			{"timeout", func(string) { require.NoError(t, mod.SetTimeout(ctx, "ada", time.Hour)) }, 403, 403},
		} {
			ada.In(c.room)
			c.prepare(c.room)
			time.Sleep(time.Second)
			for _, s := range []*inprocess.Server{a, b} {
				for action, want := range map[string]int{"press": c.press, "mute": c.mute, "release": 204, "deafen": 204} {
					require.Equal(t, want, control(t, s, token, action), "%s: %s", c.room, action)
				}
			}
			ada.MustLeaveRoom()
		}
		require.NotContains(t, actions(ada), "press")
		require.NotEmpty(t, testclient.Received[struct{}](ada, "remote_refused"))
	})
}
