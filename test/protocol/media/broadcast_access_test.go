package media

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
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// club is a server with open registration and an owner.
type club struct {
	*inprocess.Server

	owner *testclient.Person
}

func newClub(t *testing.T, s *inprocess.Server) club {
	t.Helper()
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	c := club{s, s.Owner(t, link)}
	c.owner.MustCall("change_server", object{"registration": "open"}, nil)
	return c
}

// account signs a user up, and returns their session and device token.
func (c club) account(t *testing.T, login string) (*testclient.Person, string) {
	t.Helper()
	in, err := c.HTTPClient("").
		SignUp(wait.Context(t), client.NewAccount{Login: login, Password: password, Name: login})
	require.NoError(t, err)
	return c.Connect(t, client.ConnectParams{Token: in.Token}), in.Token
}

// cohost returns an account that is a host of the owner's new room tea.
func (c club) cohost(t *testing.T) *testclient.Person {
	t.Helper()
	c.owner.MustMakeRoom(tea, client.RoomSettings{})
	host, _ := c.account(t, "hal")
	scenario.SetRole(c.owner, tea, host.User(), "host")
	return host
}

func broadcastSettings(host *testclient.Person) client.BroadcastSettings {
	host.T.Helper()
	settings, err := host.BroadcastSettings(wait.Context(host.T), tea)
	require.NoError(host.T, err)
	return settings
}

// streamStatus is 415 for a token that may stream, since the request has no offer.
func streamStatus(t *testing.T, at testclient.Endpoint, token string) int {
	t.Helper()
	return request(t, at, http.MethodPost, "/v1/whip/tea", token, "").status
}

func TestKeysAndLinksHaveTheRightsOfTheirIssuer(t *testing.T) {
	moderate := func(action string) func(club, *testclient.Person) {
		return func(c club, host *testclient.Person) {
			c.owner.MustModerate(client.Order{User: host.User(), Action: action})
		}
	}
	timeOut := func(d time.Duration) func(club, *testclient.Person) {
		return func(c club, host *testclient.Person) {
			require.NoError(host.T, c.owner.SetTimeout(host.T.Context(), host.User(), d))
		}
	}
	setRole := func(role string) func(club, *testclient.Person) {
		return func(c club, host *testclient.Person) { scenario.SetRole(c.owner, tea, host.User(), role) }
	}
	for name, tc := range map[string]struct {
		restrict, lift func(club, *testclient.Person)
	}{
		"server mute": {moderate("server_mute"), moderate("server_unmute")},
		"timeout":     {timeOut(time.Hour), timeOut(0)},
		"demotion":    {setRole("speaker"), setRole("host")},
		"ban":         {moderate("ban"), setRole("host")},
	} {
		t.Run(name, func(t *testing.T) {
			inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
				c := newClub(t, s)
				host := c.cohost(t).In(tea)
				c.owner.In(tea)
				key, link := streamKey(host), setLink(host, true)
				require.Equal(t, host.User(), key.Key.CreatedBy)
				heard, _ := listen(t, s.Endpoint, link)

				tc.restrict(c, host)
				wait.Receive(t, "the end of the stream", heard.ended)
				assert.Equal(t, http.StatusForbidden, streamStatus(t, s.Endpoint, key.Token))
				assert.Equal(t, http.StatusForbidden, get(t, s.Endpoint, tea, link).status)
				settings := broadcastSettings(c.owner)
				assert.True(t, settings.StreamKeys[0].Suspended && settings.ListenSuspended)
				wantBroadcastStatus(c.owner, client.BroadcastStatus{})

				tc.lift(c, host)
				wantBroadcastStatus(c.owner, client.BroadcastStatus{Public: true})
				assert.Equal(t, http.StatusUnsupportedMediaType, streamStatus(t, s.Endpoint, key.Token))
				assert.Equal(t, http.StatusOK, get(t, s.Endpoint, tea, link).status)
			})
		})
	}
}

func TestNewPasswordRevokesStreamKeysAndTheListenLink(t *testing.T) {
	t.Parallel()
	c := newClub(t, inprocess.Start(t, scenario.TokensAndGuests))
	host := c.cohost(t)
	key, link := streamKey(host), setLink(host, true)
	wait.Until(t, "the next millisecond", func() bool { return time.Now().UnixMilli() > key.Key.CreatedAt })
	host.MustCall("change_account", object{"password": "another horse", "current": password}, nil)
	assert.Equal(t, http.StatusUnauthorized, streamStatus(t, c.Endpoint, key.Token))
	assert.Equal(t, http.StatusUnauthorized, get(t, c.Endpoint, tea, link).status)
	assert.Equal(t, http.StatusOK, get(t, c.Endpoint, tea, setLink(host, true)).status)
	assert.Equal(t, http.StatusUnsupportedMediaType, streamStatus(t, c.Endpoint, streamKey(host).Token))
}

func TestDisablingAnAccountEndsItsKeysAndLinks(t *testing.T) {
	t.Parallel()
	c := newClub(t, inprocess.Start(t, scenario.TokensAndGuests))
	host := c.cohost(t)
	key, link := streamKey(host), setLink(host, true)
	wait.Until(t, "the next millisecond", func() bool { return time.Now().UnixMilli() > key.Key.CreatedAt })
	c.owner.MustCall("change_person", object{"user": host.User(), "state": "disabled"}, nil)
	assert.Equal(t, http.StatusUnauthorized, streamStatus(t, c.Endpoint, key.Token))
	assert.Equal(t, http.StatusUnauthorized, get(t, c.Endpoint, tea, link).status)
}

func TestAnotherHostReplacesASuspendedLink(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		c := newClub(t, s)
		host := c.cohost(t)
		key, old := streamKey(host), setLink(host, true)
		require.NoError(t, c.owner.SetTimeout(t.Context(), host.User(), time.Hour))
		link := setLink(c.owner, true)
		assert.Equal(t, http.StatusOK, get(t, s.Endpoint, tea, link).status)
		assert.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, old).status)

		settings, err := host.RevokeStreamKey(t.Context(), tea, key.Key.ID)
		require.NoError(t, err)
		assert.Empty(t, settings.ListenToken, "a host in a timeout may revoke, but not see")
	})
}

func TestKeysOfEarlierReleasesKeepWorking(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		c := newClub(t, s)
		host := c.cohost(t)
		key, link := streamKey(host), setLink(host, true)
		scenario.SetRole(c.owner, tea, host.User(), "banned")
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
		assert.Equal(t, http.StatusUnsupportedMediaType, streamStatus(t, s.Endpoint, key.Token))
		assert.Equal(t, http.StatusOK, get(t, s.Endpoint, tea, link).status)
	})
}

func TestMutingAHostEndsTheirStream(t *testing.T) {
	s := newBroadcastStudio(t, "")
	obs := publishLikeOBS(t, s.Endpoint, streamKey(s.host).Token, "actpass")
	s.Member(t, "mod", testclient.Grants{"admin": true}).In(tea).
		MustModerate(client.Order{User: s.host.User(), Action: "server_mute"})
	obs.wantEnded()
}

func TestAccountListensOnlyWhereAHostAllowsIt(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		c := newClub(t, s)
		c.owner.MustMakeRoom(tea, client.RoomSettings{Enter: new("members")})
		bea, token := c.account(t, "bea")
		assert.Equal(t, http.StatusForbidden, get(t, s.Endpoint, tea, token).status)
		assert.Equal(t, http.StatusForbidden, post(t, s.Endpoint, "/v1/whep/tea", token, idleOffer("H264")).status)

		setLink(c.owner, true)
		heard, _ := listen(t, s.Endpoint, token)
		listeners := broadcastSettings(c.owner).Listeners
		require.Len(t, listeners, 1)
		assert.Equal(t, client.User{ID: bea.User(), Name: "bea"}, listeners[0].User)
		setLink(c.owner, false)
		wait.Receive(t, "the end of the stream", heard.ended)

		scenario.SetRole(c.owner, tea, bea.User(), "host")
		assert.Equal(t, http.StatusOK, get(t, s.Endpoint, tea, token).status)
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
					heard, _ := listen(t, b.Endpoint, token)
					own, _ := listen(t, b.Endpoint, testclient.Token(t, "ada", testclient.Grants{"role": "host"}))
					require.Len(t, broadcastSettings(host).Listeners, 2)
					if kind == "persistent" {
						host.MustCall("change_room", object{"room": tea, "enter": "members"}, nil)
						var page struct{ Readers []struct{ User client.User } }
						host.MustCall("room_access", object{"room": tea}, &page)
						require.Contains(t, fmt.Sprint(page), "{bea ")
					}

					host.MustCall(tc.method, tc.params, nil)
					wait.Receive(t, "the end of the stream", heard.ended)
					wantBroadcastStatus(host, client.BroadcastStatus{Listeners: 1})
					assert.Equal(t, "ada", broadcastSettings(host).Listeners[0].User.ID)
					assert.False(t, wait.IsClosed(own.ended))
					assert.Equal(t, tc.again, get(t, b.Endpoint, tea, token).status)
				})
			})
		}
	}
}

func TestRemovingAListenerIsChecked(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host, speaker := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea), s.Member(t, "cem", nil).In(tea)
		listen(t, s.Endpoint, testclient.Token(t, "bea", nil))
		listen(t, s.Endpoint, testclient.Token(t, "mod", testclient.Grants{"admin": true}))
		testclient.WantError(t, speaker.RemoveListener(t.Context(), tea, "bea", false), 403)
		testclient.WantError(t, host.RemoveListener(t.Context(), tea, "mod", false), 403)
		testclient.WantError(t, host.RemoveListener(t.Context(), tea, "cem", true), 404)
		assert.Len(t, broadcastSettings(host).Listeners, 2)
	})
}

func TestNamedListenersAreLogged(t *testing.T) {
	s := newBroadcastStudio(t, "")
	viewer := play(t, s.Endpoint, testclient.Token(t, "bea", nil))
	assert.Contains(t, s.log.String(), `level=INFO msg="listener joined" room=tea user=bea`)
	require.NoError(t, s.host.RemoveListener(wait.Context(t), tea, "bea", false))
	viewer.wantEnded()
}

func TestHostsUnmuteAStream(t *testing.T) {
	s := newBroadcastStudio(t, "")
	require.NoError(t, s.host.Lock(wait.Context(t), true))
	key := streamKey(s.host)
	heard, _ := listen(t, s.Endpoint, setLink(s.host, true))
	publishLikeOBS(t, s.Endpoint, key.Token, "actpass") // through the lock
	stream := wantStream(s.host, key.Key.User)
	require.NoError(t, s.host.Lock(wait.Context(t), false))

	impostor := s.Member(t, "bea", nil).In(tea)
	impostor.MustCall("update", object{"attributes": object{"source": "whip"}}, nil)
	s.host.MustCall("mute_everyone", object{}, nil)
	wantState(s.host, impostor.ID(), func(p client.Participant) bool { return p.Muted })
	wantState(s.host, stream.ID, func(p client.Participant) bool { return !p.Muted })

	order := func(action string) { s.host.MustModerate(client.Order{User: stream.User, Action: action}) }
	heard.want(t, 1000)
	order("mute")
	heard.want(t)
	testclient.WantError(t, impostor.UnmuteStream(wait.Context(t), tea, stream.User), 403)
	testclient.WantError(t, s.host.UnmuteStream(wait.Context(t), tea, impostor.User()), 404)
	require.NoError(t, s.host.UnmuteStream(wait.Context(t), tea, stream.User))
	heard.want(t, 1000)

	order("server_mute")
	heard.want(t)
	testclient.WantError(t, s.host.UnmuteStream(wait.Context(t), tea, stream.User), 409)
	order("server_unmute")
	heard.want(t, 1000)
}

func TestBlockCoversTheStreamOfAKey(t *testing.T) {
	s := newBroadcastStudio(t, "")
	hum(t, s.Member(t, "cem", nil).WithSlots(tea, 1).Media, 400)
	e, bea := newEar(), s.Member(t, "bea", nil)
	m, err := testclient.Engine(t, client.EngineConfig{}).NewMedia(client.MediaConfig{
		Slots: 1, ListensOnly: true, OnPacket: func(p client.Packet) { e.add(p.Payload) },
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = m.Close() })
	_, err = m.Join(wait.Context(t), bea.Client, client.JoinParams{Room: tea})
	require.NoError(t, err)

	require.NoError(t, bea.Block(wait.Context(t), "cem"))
	publishLikeOBS(t, s.Endpoint, streamKey(s.host).Token, "actpass")
	e.want(t, 1000)
	require.NoError(t, bea.Block(wait.Context(t), s.host.User()))
	require.NoError(t, bea.Unblock(wait.Context(t), "cem"))
	e.want(t, 400) // her only slot is free for him
	require.NoError(t, bea.Block(wait.Context(t), "cem"))
	require.NoError(t, bea.Unblock(wait.Context(t), s.host.User()))
	e.want(t, 1000)
}
