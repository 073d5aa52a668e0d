package broadcast

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// cohost returns an account that is a host of the owner's new room tea.
func cohost(t *testing.T, c scenario.Club) *testclient.Person {
	t.Helper()
	c.Owner.MustMakeRoom(tea, client.RoomSettings{})
	host, _ := c.SignUp(t, "hal")
	scenario.SetRole(c.Owner, tea, host.User(), "host")
	return host
}

func broadcastSettings(host *testclient.Person) client.BroadcastSettings {
	host.T.Helper()
	settings, err := host.BroadcastSettings(wait.Context(host.T), tea)
	require.NoError(host.T, err)
	return settings
}

func TestKeysAndLinksHaveTheRightsOfTheirIssuer(t *testing.T) {
	moderate := func(action string) func(scenario.Club, *testclient.Person) {
		return func(c scenario.Club, host *testclient.Person) {
			c.Owner.MustModerate(client.Order{User: host.User(), Action: action})
		}
	}
	timeOut := func(d time.Duration) func(scenario.Club, *testclient.Person) {
		return func(c scenario.Club, host *testclient.Person) {
			require.NoError(host.T, c.Owner.SetTimeout(host.T.Context(), host.User(), d))
		}
	}
	setRole := func(role string) func(scenario.Club, *testclient.Person) {
		return func(c scenario.Club, host *testclient.Person) { scenario.SetRole(c.Owner, tea, host.User(), role) }
	}
	for name, tc := range map[string]struct {
		restrict, lift func(scenario.Club, *testclient.Person)
	}{
		"server mute": {moderate("server_mute"), moderate("server_unmute")},
		"timeout":     {timeOut(time.Hour), timeOut(0)},
		"demotion":    {setRole("speaker"), setRole("host")},
		"ban":         {moderate("ban"), setRole("host")},
	} {
		t.Run(name, func(t *testing.T) {
			inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
				c := scenario.NewClub(t, s)
				host := cohost(t, c).In(tea)
				c.Owner.In(tea)
				key, link := broadcasts.StreamKey(host), broadcasts.SetLink(host, true)
				require.Equal(t, host.User(), key.Key.CreatedBy)
				heard, _ := broadcasts.Listen(t, s.Endpoint, link)

				tc.restrict(c, host)
				wait.Receive(t, "the end of the stream", heard.Ended)
				assert.Equal(t, http.StatusForbidden, broadcasts.StreamStatus(t, s.Endpoint, key.Token))
				assert.Equal(t, http.StatusForbidden, get(t, s.Endpoint, tea, link).Status)
				settings := broadcastSettings(c.Owner)
				assert.True(t, settings.StreamKeys[0].Suspended && settings.ListenSuspended)
				broadcasts.WantStatus(c.Owner, client.BroadcastStatus{})

				tc.lift(c, host)
				broadcasts.WantStatus(c.Owner, client.BroadcastStatus{Public: true})
				assert.Equal(t, http.StatusUnsupportedMediaType, broadcasts.StreamStatus(t, s.Endpoint, key.Token))
				assert.Equal(t, http.StatusOK, get(t, s.Endpoint, tea, link).Status)
			})
		})
	}
}

func TestNewPasswordRevokesStreamKeysAndTheListenLink(t *testing.T) {
	t.Parallel()
	c := scenario.NewClub(t, inprocess.Start(t, scenario.TokensAndGuests))
	host := cohost(t, c)
	key, link := broadcasts.StreamKey(host), broadcasts.SetLink(host, true)
	wait.Until(t, "the next millisecond", func() bool { return time.Now().UnixMilli() > key.Key.CreatedAt })
	host.MustCall("change_account", object{"password": "another horse", "current": scenario.Password}, nil)
	assert.Equal(t, http.StatusUnauthorized, broadcasts.StreamStatus(t, c.Endpoint, key.Token))
	assert.Equal(t, http.StatusUnauthorized, get(t, c.Endpoint, tea, link).Status)
	assert.Equal(t, http.StatusOK, get(t, c.Endpoint, tea, broadcasts.SetLink(host, true)).Status)
	assert.Equal(
		t,
		http.StatusUnsupportedMediaType,
		broadcasts.StreamStatus(t, c.Endpoint, broadcasts.StreamKey(host).Token),
	)
}

func TestDisablingAnAccountEndsItsKeysAndLinks(t *testing.T) {
	t.Parallel()
	c := scenario.NewClub(t, inprocess.Start(t, scenario.TokensAndGuests))
	host := cohost(t, c)
	key, link := broadcasts.StreamKey(host), broadcasts.SetLink(host, true)
	wait.Until(t, "the next millisecond", func() bool { return time.Now().UnixMilli() > key.Key.CreatedAt })
	c.Owner.MustCall("change_person", object{"user": host.User(), "state": "disabled"}, nil)
	assert.Equal(t, http.StatusUnauthorized, broadcasts.StreamStatus(t, c.Endpoint, key.Token))
	assert.Equal(t, http.StatusUnauthorized, get(t, c.Endpoint, tea, link).Status)
}

func TestAnotherHostReplacesASuspendedLink(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		c := scenario.NewClub(t, s)
		host := cohost(t, c)
		key, old := broadcasts.StreamKey(host), broadcasts.SetLink(host, true)
		require.NoError(t, c.Owner.SetTimeout(t.Context(), host.User(), time.Hour))
		link := broadcasts.SetLink(c.Owner, true)
		assert.Equal(t, http.StatusOK, get(t, s.Endpoint, tea, link).Status)
		assert.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, old).Status)

		settings, err := host.RevokeStreamKey(t.Context(), tea, key.Key.ID)
		require.NoError(t, err)
		assert.Empty(t, settings.ListenToken, "a host in a timeout may revoke, but not see")
	})
}

func TestKeysOfEarlierReleasesKeepWorking(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		c := scenario.NewClub(t, s)
		host := cohost(t, c)
		key, link := broadcasts.StreamKey(host), broadcasts.SetLink(host, true)
		scenario.SetRole(c.Owner, tea, host.User(), "banned")
		// An earlier release writes only these columns.
		require.NoError(t, s.DB.Write(t.Context(), func(q storage.Querier) error {
			for statement := range strings.SplitSeq(`
				CREATE TABLE old_keys AS SELECT room, id, name, secret, created_at FROM broadcast_keys;
				DELETE FROM broadcast_keys;
				INSERT INTO broadcast_keys (room, id, name, secret, created_at) SELECT * FROM old_keys;
				DROP TABLE old_keys`, ";") {
				if _, err := q.ExecContext(t.Context(), statement); err != nil {
					return err
				}
			}
			return nil
		}))
		s = s.Restart(t, scenario.TokensAndGuests)
		assert.Equal(t, http.StatusUnsupportedMediaType, broadcasts.StreamStatus(t, s.Endpoint, key.Token))
		assert.Equal(t, http.StatusOK, get(t, s.Endpoint, tea, link).Status)
	})
}

func TestMutingAHostEndsTheirStream(t *testing.T) {
	s := newBroadcastStudio(t, "")
	obs := broadcasts.PublishLikeOBS(t, s.Endpoint, broadcasts.StreamKey(s.host).Token, "actpass")
	s.Member(t, "mod", testclient.Grants{"admin": true}).In(tea).
		MustModerate(client.Order{User: s.host.User(), Action: "server_mute"})
	obs.WantEnded()
}

func TestAccountListensOnlyWhereAHostAllowsIt(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		c := scenario.NewClub(t, s)
		c.Owner.MustMakeRoom(tea, client.RoomSettings{Enter: new("members")})
		bea, token := c.SignUp(t, "bea")
		assert.Equal(t, http.StatusForbidden, get(t, s.Endpoint, tea, token).Status)
		assert.Equal(
			t,
			http.StatusForbidden,
			broadcasts.Post(t, s.Endpoint, "/v1/whep/tea", token, broadcasts.IdleOffer("H264")).Status,
		)

		broadcasts.SetLink(c.Owner, true)
		heard, _ := broadcasts.Listen(t, s.Endpoint, token)
		listeners := broadcastSettings(c.Owner).Listeners
		require.Len(t, listeners, 1)
		assert.Equal(t, client.User{ID: bea.User(), Name: "bea"}, listeners[0].User)
		broadcasts.SetLink(c.Owner, false)
		wait.Receive(t, "the end of the stream", heard.Ended)

		scenario.SetRole(c.Owner, tea, bea.User(), "host")
		assert.Equal(t, http.StatusOK, get(t, s.Endpoint, tea, token).Status)
	})
}

func TestHostsEndNamedListeners(t *testing.T) {
	for name, tc := range map[string]struct {
		method string
		params object
		again  int
	}{
		"remove": {"remove_listener", object{"user": "bea"}, http.StatusOK},
		"ban":    {"remove_listener", object{"user": "bea", "ban": true}, http.StatusForbidden},
		"lock":   {"lock", object{"locked": true}, http.StatusForbidden},
		"close":  {"close_room", object{}, http.StatusOK},
	} {
		for _, kind := range []string{"ephemeral", "persistent"} {
			t.Run(name+" "+kind, func(t *testing.T) {
				inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
					host := a.Member(t, "ada", testclient.Grants{"role": "host"})
					if kind == "persistent" {
						host.MustMakeRoom(tea, client.RoomSettings{})
					}
					host.In(tea)
					b.Member(t, "cem", nil).In(tea)
					token := testclient.Token(t, "bea", nil)
					heard, _ := broadcasts.Listen(t, b.Endpoint, token)
					own, _ := broadcasts.Listen(
						t,
						b.Endpoint,
						testclient.Token(t, "ada", testclient.Grants{"role": "host"}),
					)
					require.Len(t, broadcastSettings(host).Listeners, 2)
					if kind == "persistent" {
						host.MustCall("change_room", object{"room": tea, "enter": "members"}, nil)
						var page struct{ Readers []struct{ User client.User } }
						host.MustCall("room_access", object{"room": tea}, &page)
						require.Contains(t, fmt.Sprint(page), "{bea ")
					}

					host.MustCall(tc.method, tc.params, nil)
					wait.Receive(t, "the end of the stream", heard.Ended)
					broadcasts.WantStatus(host, client.BroadcastStatus{Listeners: 1})
					assert.Equal(t, "ada", broadcastSettings(host).Listeners[0].User.ID)
					assert.False(t, wait.IsClosed(own.Ended))
					assert.Equal(t, tc.again, get(t, b.Endpoint, tea, token).Status)
				})
			})
		}
	}
}

func TestRemovingAListenerIsChecked(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host, speaker := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea), s.Member(t, "cem", nil).In(tea)
		broadcasts.Listen(t, s.Endpoint, testclient.Token(t, "bea", nil))
		broadcasts.Listen(t, s.Endpoint, testclient.Token(t, "mod", testclient.Grants{"admin": true}))
		testclient.WantError(t, speaker.RemoveListener(t.Context(), tea, "bea", false), 403)
		testclient.WantError(t, host.RemoveListener(t.Context(), tea, "mod", false), 403)
		testclient.WantError(t, host.RemoveListener(t.Context(), tea, "cem", true), 404)
		assert.Len(t, broadcastSettings(host).Listeners, 2)
	})
}

func TestNamedListenersAreLogged(t *testing.T) {
	s := newBroadcastStudio(t, "")
	viewer := broadcasts.Play(t, s.Endpoint, testclient.Token(t, "bea", nil))
	assert.Contains(t, s.log.String(), `level=INFO msg="listener joined" room=tea user=bea`)
	require.NoError(t, s.host.RemoveListener(wait.Context(t), tea, "bea", false))
	viewer.WantEnded()
}

func TestHostsUnmuteAStream(t *testing.T) {
	s := newBroadcastStudio(t, "")
	require.NoError(t, s.host.Lock(wait.Context(t), true))
	key := broadcasts.StreamKey(s.host)
	heard, _ := broadcasts.Listen(t, s.Endpoint, broadcasts.SetLink(s.host, true))
	broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, "actpass") // through the lock
	stream := wantStream(s.host, key.Key.User)
	require.NoError(t, s.host.Lock(wait.Context(t), false))

	impostor := s.Member(t, "bea", nil).In(tea)
	impostor.MustCall("update", object{"attributes": object{"source": "whip"}}, nil)
	s.host.MustCall("mute_everyone", object{}, nil)
	scenario.WantState(s.host, impostor.ID(), func(p client.Participant) bool { return p.Muted })
	scenario.WantState(s.host, stream.ID, func(p client.Participant) bool { return !p.Muted })

	order := func(action string) { s.host.MustModerate(client.Order{User: stream.User, Action: action}) }
	heard.Want(t, 1000)
	order("mute")
	heard.Want(t)
	testclient.WantError(t, impostor.UnmuteStream(wait.Context(t), tea, stream.User), 403)
	testclient.WantError(t, s.host.UnmuteStream(wait.Context(t), tea, impostor.User()), 404)
	require.NoError(t, s.host.UnmuteStream(wait.Context(t), tea, stream.User))
	heard.Want(t, 1000)

	order("server_mute")
	heard.Want(t)
	testclient.WantError(t, s.host.UnmuteStream(wait.Context(t), tea, stream.User), 409)
	order("server_unmute")
	heard.Want(t, 1000)
}

func TestBlockCoversTheStreamOfAKey(t *testing.T) {
	s := newBroadcastStudio(t, "")
	studio.Hum(t, s.Member(t, "cem", nil).WithSlots(tea, 1).Media, 400)
	e, bea := broadcasts.NewEar(), s.Member(t, "bea", nil)
	m, err := testclient.Engine(t, client.EngineConfig{}).NewMedia(client.MediaConfig{
		Slots: 1, ListensOnly: true, OnPacket: func(p client.Packet) { e.Add(p.Payload) },
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = m.Close() })
	_, err = m.Join(wait.Context(t), bea.Client, client.JoinParams{Room: tea})
	require.NoError(t, err)

	require.NoError(t, bea.Block(wait.Context(t), "cem"))
	broadcasts.PublishLikeOBS(t, s.Endpoint, broadcasts.StreamKey(s.host).Token, "actpass")
	e.Want(t, 1000)
	require.NoError(t, bea.Block(wait.Context(t), s.host.User()))
	require.NoError(t, bea.Unblock(wait.Context(t), "cem"))
	e.Want(t, 400) // her only slot is free for him
	require.NoError(t, bea.Block(wait.Context(t), "cem"))
	require.NoError(t, bea.Unblock(wait.Context(t), s.host.User()))
	e.Want(t, 1000)
}

func TestReportOfAStreamIsAboutItsCreator(t *testing.T) {
	s := newBroadcastStudio(t, "")
	key := broadcasts.StreamKey(s.host)
	broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	mod := s.Member(t, "mod", testclient.Grants{"admin": true})
	s.Member(t, "bea", nil).In(tea).MustCall("report", object{"user": key.Key.User, "reason": "loud"}, nil)
	page, err := mod.Reports(wait.Context(t), client.ReportsParams{})
	require.NoError(t, err)
	require.Equal(t, s.host.User(), page.Reports[0].User.ID)
	require.NoError(t, mod.SetTimeout(wait.Context(t), key.Key.User, time.Minute))
}

func TestRoomListShowsThatAnEmptyRoomIsBroadcast(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		type list struct {
			Rooms []struct{ Broadcast struct{ Public bool } }
		}
		host, ben := s.Member(t, "host", nil), s.Member(t, "ben", testclient.Grants{"list": true})
		host.MustMakeRoom(tea, client.RoomSettings{})
		ben.MustCall("rooms", object{"watch": true}, nil)
		time.Sleep(2 * time.Second)
		broadcasts.SetLink(host, true)
		testclient.Await(ben, "rooms", func(e list) bool { return len(e.Rooms) == 1 && e.Rooms[0].Broadcast.Public })
	})
}
