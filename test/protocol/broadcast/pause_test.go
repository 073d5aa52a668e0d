package broadcast

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func pauseLink(host *testclient.Person, paused bool) client.BroadcastSettings {
	host.T.Helper()
	settings, err := host.PauseListenLink(wait.Context(host.T), tea, paused)
	require.NoError(host.T, err)
	require.Equal(host.T, paused, settings.ListenPaused)
	return settings
}

// requirePaused checks that a token gets nothing but a status that says so.
func requirePaused(t *testing.T, at testclient.Endpoint, token string) {
	t.Helper()
	for path, method := range map[string]string{
		"/v1/listen/tea": http.MethodGet, "/v1/listen/tea/captions": http.MethodGet, "/v1/whep/tea": http.MethodPost,
	} {
		require.Equal(t, http.StatusForbidden, broadcasts.Do(t, at, method, path, token, "").StatusCode, path)
	}
	openPage(t, at, token).want(showStatus{Title: tea, Paused: true})
}

func TestPausedLinkCarriesNothingAndKeepsItsToken(t *testing.T) {
	for _, kind := range []string{"ephemeral", "persistent"} {
		t.Run(kind, func(t *testing.T) {
			inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
				host := a.Member(t, "ada", testclient.Grants{"role": "host"})
				if kind == "persistent" {
					host.MustMakeRoom(tea, client.RoomSettings{})
				}
				token := pauseLink(host.In(tea), true).ListenToken
				time.Sleep(time.Second) // virtual; until the other node knows the room
				requirePaused(t, b.Endpoint, token)
				require.Empty(t, testclient.Received[client.RoomEvent](host, "room_updated"), "it was never public")

				page := openPage(t, b.Endpoint, token)
				require.Equal(t, token, pauseLink(host, false).ListenToken)
				page.want(showStatus{Title: tea, Live: true})
				heard, _ := broadcasts.Listen(t, b.Endpoint, token)
				captions := broadcasts.OpenCaptions(t, b.Endpoint, token)
				broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})

				pauseLink(host, true)
				wait.Receive(t, "the end of the audio", heard.Ended)
				wait.Receive(t, "the end of the captions", captions.Ended)
				page.want(showStatus{Title: tea, Paused: true})
				require.Equal(t, token, broadcasts.SetLink(host, true))
				broadcasts.ShowSpeakers(host, true)
				requirePaused(t, a.Endpoint, token)
				broadcasts.WantStatus(host, client.BroadcastStatus{})

				pauseLink(host, false)
				broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, ShowSpeakers: true})
				pauseLink(host, true)
				broadcasts.SetLink(host, false)
				wait.Receive(t, "the end of the events", page.ended)
			})
		})
	}
}

func TestPauseEndsWHEP(t *testing.T) {
	s := newBroadcastStudio(t, "")
	studio.Hum(t, s.host.Media, 400)
	broadcasts.Play(t, s.Endpoint, broadcasts.SetLink(s.host, true)).Ear.Want(t, 400)
	pauseLink(s.host, true)
	broadcasts.WantStatus(s.host, client.BroadcastStatus{})
}

func TestPauseCoversAccountsAndAReplacedLink(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		c := scenario.NewClub(t, s)
		host := cohost(t, c)
		_, account := c.SignUp(t, "bea")
		old := broadcasts.SetLink(host, true)
		heard, _ := broadcasts.Listen(t, s.Endpoint, account)
		pauseLink(host, true)
		wait.Receive(t, "the end of the audio", heard.Ended)
		requirePaused(t, s.Endpoint, account)

		require.NoError(t, c.Owner.SetTimeout(t.Context(), host.User(), time.Hour))
		link := broadcasts.SetLink(c.Owner, true)
		require.NotEqual(t, old, link)
		requirePaused(t, s.Endpoint, link)
	})
}

func TestPauseSurvivesAnOutageAndARestart(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"})
		host.MustMakeRoom(tea, client.RoomSettings{})
		token := broadcasts.SetLink(host, true)
		database.Exec(t, a.DB,
			`CREATE TRIGGER outage BEFORE UPDATE ON broadcast_keys BEGIN SELECT RAISE(FAIL, 'outage'); END`)
		assert.True(t, pauseLink(host, true).Unsaved)
		requirePaused(t, b.Endpoint, token)
		database.Exec(t, a.DB, `DROP TRIGGER outage`)
		time.Sleep(time.Minute)

		restarted := a.Restart(t, scenario.TokensAndGuests)
		requirePaused(t, restarted.Endpoint, token)
		door, err := restarted.HTTPClient("").Door(t.Context(), tea)
		require.NoError(t, err)
		assert.Nil(t, door.Broadcast)
	})
}

func TestEphemeralRoomHidesASuspendedLink(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		c := scenario.NewClub(t, s)
		host, _ := c.SignUp(t, "hal")
		host.In(tea)
		c.Owner.MustCall("moderate", object{"room": tea, "user": host.User(), "action": "role", "role": "host"}, nil)
		broadcasts.SetLink(host, true)
		broadcasts.WantStatus(c.Owner.In(tea), client.BroadcastStatus{Public: true})
		require.NoError(t, c.Owner.SetTimeout(t.Context(), host.User(), time.Minute))
		broadcasts.WantStatus(c.Owner, client.BroadcastStatus{})
		time.Sleep(time.Minute)
		broadcasts.WantStatus(c.Owner, client.BroadcastStatus{Public: true})
	})
}
