package user

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// staff signs up an account with a role, and connects it.
func (s *accountServer) staff(owner *person, login, role string) *person {
	s.t.Helper()
	b, user := s.member(owner, login)
	owner.MustCall("change_person", object{"user": user, "role": role}, nil)
	return b.connect(client.ConnectParams{})
}

func (s *accountServer) key() client.HTTP {
	key := s.HTTPClient("")
	key.Key = testclient.TestKey.Flag()
	return key
}

func TestModeratorsDoNotOverruleOwners(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		mod := s.staff(owner, "mod", "moderator")
		_, ben := s.member(owner, "ben")
		s.Member(t, "admin", testclient.Grants{"admin": true})
		bot, helper := owner.MustMakeBot("Clock").Bot.ID, mod.MustMakeBot("Helper").Bot.ID
		var link struct{ ID string }
		owner.MustCall("make_link", object{"kind": "invite"}, &link)
		owner.MustCall("change_bot", object{"user": helper, "token": "none"}, nil)
		for _, by := range []*person{owner, mod} { // repeating a decision does not take it over
			by.MustCall("change_person", object{"user": ben, "state": "disabled"}, nil)
			by.MustCall("ban_user", object{"user": "spammer"}, nil)
		}
		for _, c := range []struct {
			method string
			params object
		}{
			{"change_person", object{"user": ben, "state": "active"}},
			{"change_person", object{"user": owner.User(), "state": "active"}},
			{"change_person", object{"user": ben, "role": "member"}},
			{"make_link", object{"kind": "reset", "user": ben}},
			{"ban_user", object{"user": "spammer", "ttl": 1000}},
			{"ban_user", object{"user": "admin"}},
			{"unban_user", object{"user": "admin"}},
			{"change_bot", object{"user": helper, "token": "new"}},
			{"change_bot", object{"user": bot, "token": "new"}},
			{"remove_bot", object{"user": bot}},
			{"change_server", object{"roomCreation": "members"}},
		} {
			assert.Equal(t, 403, mod.ErrorCode(c.method, c.params), "%s %v", c.method, c.params)
			assert.Zero(t, owner.ErrorCode(c.method, c.params), "%s %v", c.method, c.params)
		}
		mod.MustCall("remove_link", object{"link": link.ID}, nil) // a raid may be using it
		for _, state := range []string{"disabled", "active"} {
			mod.MustCall("change_person", object{"user": ben, "state": state}, nil)
		}
	})
}

func TestDisabledAccountLeavesAsBanned(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		ben := s.staff(owner, "ben", "member")
		owner.In("tea")
		ben.In("tea")
		owner.MustCall("change_person", object{"user": ben.User(), "state": "disabled"}, nil)
		assert.Equal(t, "banned", owner.WantLeft(ben.ID()).Reason)
		ben.WantClosed(client.CloseUnauthorized)
		assert.ErrorContains(t, ben.Err(), "this account was disabled")
	})
}

func TestRoleChangeHoldsWithoutItsEvent(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		demoted, disabled := s.staff(owner, "ben", "moderator"), s.staff(owner, "cy", "owner")
		idle := s.staff(owner, "dee", "moderator")
		database.Exec(t, s.DB, `UPDATE accounts SET role = 'member' WHERE login IN ('ben', 'dee')`)
		database.Exec(t, s.DB, `UPDATE accounts SET state = 'disabled' WHERE login = 'cy'`)
		assert.Equal(t, 403, demoted.ErrorCode("make_link", object{"kind": "invite"}))
		require.Error(t, disabled.Call(t.Context(), "audit_log", nil, nil))
		disabled.WantClosed(client.CloseUnauthorized)
		time.Sleep(time.Minute + time.Second) // virtual
		assert.Equal(t, 403, idle.ErrorCode("make_group", object{"name": "Team"}))
	})
}

func TestLinksFollowTheirIssuer(t *testing.T) {
	inprocess.TestPair(t, nil, func(t *testing.T, a, b *inprocess.Server) {
		s, other := own(t, a), own(t, b).browser()
		owner := s.ada()
		mod := s.staff(owner, "mod", "moderator")
		invitation := invite(mod, object{"rooms": []string{"tea"}})
		owner.MustCall("change_person", object{"user": mod.User(), "role": "member"}, nil)
		testclient.WantError(
			t,
			other.post(
				"sign_up",
				object{"login": "ben", "password": secret, "name": "Ben", "link": invitation},
				nil,
			),
			404,
		)
		owner.MustCall("change_person", object{"user": mod.User(), "role": "moderator"}, nil)
		other.signUp("ben", invitation)

		var reset struct{ Secret string }
		owner.MustCall("make_link", object{"kind": "reset", "user": mod.User()}, &reset)
		require.NoError(t, other.post("link", object{"link": reset.Secret}, nil))
		owner.MustCall("change_account", object{"password": "another horse", "current": secret}, nil)
		testclient.WantError(t, other.post("reset", object{"link": reset.Secret, "password": secret}, nil), 404)
	})
}

func TestRemoteTokenEndsWithTheAccountsOtherCredentials(t *testing.T) {
	inprocess.TestPair(t, nil, func(t *testing.T, a, b *inprocess.Server) {
		s := own(t, a)
		owner := s.ada()
		browser, user := s.member(owner, "ben")
		control := func(token string) int {
			request, err := http.NewRequest(http.MethodPost, b.URL+"/v1/remote/mute", http.NoBody)
			require.NoError(t, err)
			request.Header.Set("Authorization", "Bearer "+token)
			response, err := b.HTTP.Do(request)
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			return response.StatusCode
		}
		for name, revoke := range map[string]func(ben *person){
			"password": func(ben *person) {
				ben.MustCall("change_account", object{"password": secret, "current": secret}, nil)
			},
			"sign out": func(ben *person) { ben.MustCall("sign_out_others", nil, nil) },
			"reset": func(*person) {
				var link struct{ Secret string }
				owner.MustCall("make_link", object{"kind": "reset", "user": user}, &link)
				require.NoError(t, browser.post("reset", object{"link": link.Secret, "password": secret}, nil))
			},
			"disabled": func(*person) {
				owner.MustCall("change_person", object{"user": user, "state": "disabled"}, nil)
				owner.MustCall("change_person", object{"user": user, "state": "active"}, nil)
			},
		} {
			require.NoError(t, browser.signIn("ben", secret))
			synctest.Wait() // a sign-in does not wait until the other node knows the account
			ben := browser.connect(client.ConnectParams{})
			token, err := ben.MakeRemoteToken(t.Context())
			require.NoError(t, err)
			require.Equal(t, 409, control(token), "%s: valid, but not in a room", name)
			revoke(ben)
			require.Equal(t, 401, control(token), name)
		}

		token, err := owner.MakeRemoteToken(t.Context())
		require.NoError(t, err)
		database.Exec(t, s.DB, `UPDATE record_changes SET last = last + 1`)
		database.Exec(t, s.DB, `UPDATE records SET value = '', changed = (SELECT last FROM record_changes)
			WHERE kind = 'remote_token_issuer'`)
		owner.MustCall("set_status", object{"status": "idle"}, nil) // all nodes load the records
		require.Equal(t, 409, control(token), "a token of an earlier release")
		owner.MustCall("sign_out_others", nil, nil)
		require.Equal(t, 401, control(token))
	})
}

func TestNewServerIsOpen(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		ben := s.Reader(t, "ben")
		require.Equal(t, "members", ben.Hello.Home.RoomCreation)
		require.Equal(t, "all", ben.Hello.Home.Transcription)
		ben.MustMakeRoom("tea", client.RoomSettings{})
		testclient.WantError(t, s.key().Call(t.Context(), "change_server", object{"name": "Mine"}, nil), 403)
		require.NoError(t, s.key().Call(t.Context(), "change_server", object{"roomCreation": "moderators"}, nil))
		require.Equal(t, 403, ben.ErrorCode("make_room", object{"name": "garden"}))
		s.ada()
		testclient.WantError(t, s.key().Call(t.Context(), "change_server", object{"transcription": "off"}, nil), 403)
	})
}

func TestOperatorsRulesTakePrecedence(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		require.NoError(t, s.key().Call(t.Context(), "change_server", object{"roomCreation": "moderators"}, nil))
		fixed := node.Restart(t, func(cfg *server.Config) {
			scenario.TokensAndGuests(cfg)
			cfg.Rules.RoomCreation = "members"
		})
		ben := fixed.Reader(t, "ben")
		ben.MustMakeRoom("tea", client.RoomSettings{})
		assert.True(t, ben.Hello.Home.RoomCreationFixed)
		assert.False(t, ben.Hello.Home.TranscriptionFixed)
		owner := own(t, fixed).ada()
		require.ErrorContains(t, owner.Call(t.Context(), "change_server", object{"roomCreation": "moderators"}, nil),
			"--room-creation=members")
		owner.MustCall("change_server", object{"transcription": "off"}, nil)

		home := fixed.Restart(t, scenario.TokensAndGuests).Reader(t, "ben").Hello.Home
		assert.Equal(t, []string{"moderators", "off"}, []string{home.RoomCreation, home.Transcription})
	})
}

func TestBackendOverrulesOwnersButNotTheirAccounts(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		s, key := own(t, a), own(t, b).key()
		owner := s.ada()
		mod, ben := s.staff(owner, "mod", "moderator"), s.staff(owner, "ben", "member")
		owner.MustMakeRoom("tea", client.RoomSettings{})
		ben.In("tea")
		time.Sleep(time.Second) // virtual
		order := func(action string) object { return object{"room": "tea", "user": ben.User(), "action": action} }
		owner.MustCall("moderate", order("server_mute"), nil)
		var people struct{ ServerMutes []struct{ Locked bool } }
		require.NoError(t, key.Call(t.Context(), "room_people", object{"room": "tea"}, &people))
		require.Len(t, people.ServerMutes, 1)
		assert.False(t, people.ServerMutes[0].Locked)
		assert.Equal(t, 403, mod.ErrorCode("moderate", order("server_unmute")))
		require.NoError(t, key.Call(t.Context(), "moderate", order("server_unmute"), nil))
		ben.MustCall("update", object{"muted": false}, nil)

		// A backend's own decisions are a moderator's.
		require.NoError(t, key.Call(t.Context(), "moderate", order("server_mute"), nil))
		mod.MustCall("moderate", order("server_unmute"), nil)

		for _, method := range []string{"change_person", "export_account", "remove_account"} {
			testclient.WantError(
				t,
				key.Call(t.Context(), method, object{"user": mod.User(), "state": "disabled"}, nil),
				403,
			)
		}
	})
}

func TestSettingsApplyOnAllNodes(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		earlier := b.Reader(t, "cem")
		own(t, a).ada().MustCall("change_server", object{"roomCreation": "moderators", "transcription": "off"}, nil)
		testclient.Await(earlier, "server_changed", func(e object) bool { return e["transcription"] == "off" })
		ben := b.Reader(t, "ben")
		require.Equal(t, "off", ben.Hello.Home.Transcription)
		require.Equal(t, 403, ben.ErrorCode("make_room", object{"name": "tea"}))
	})
}

func TestCallsToDoNotDisturbCountAgainstTheLimit(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada, ben := s.Reader(t, "ada"), s.Reader(t, "ben")
		ben.MustCall("set_status", object{"status": "dnd"}, nil)
		for range 30 {
			require.Equal(t, 486, ada.ErrorCode("call", object{"to": "ben", "media": "audio"}))
			time.Sleep(time.Second) // virtual
		}
		require.Equal(t, 429, ada.ErrorCode("call", object{"to": "ben", "media": "audio"}))
		require.Empty(t, testclient.Received[object](ben, "call"))
	})
}

func TestTimeoutCancelsARingingCall(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		mod, ada, ben := s.Member(t, "mod", testclient.Grants{"admin": true}), s.Reader(t, "ada"), s.Reader(t, "ben")
		call := ada.MustRing("ben", "audio")
		require.NoError(t, mod.SetTimeout(t.Context(), "ada", 28*24*time.Hour))
		ben.WantCall(call.ID, "ringing", "cancelled")
	})
}
