package voice

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/voice/call"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func backendOf(s *inprocess.Server) client.HTTP {
	key := s.HTTPClient("")
	key.Key = testclient.TestKey.Flag()
	return key
}

func mustCreateCall(t *testing.T, s *inprocess.Server, from, to string) client.Call {
	t.Helper()
	c, err := backendOf(s).CreateCall(t.Context(), from, to, "audio")
	require.NoError(t, err)
	return c
}

// withBackendNode runs a test with the backend's node and the users' node, which are the same or in a cluster.
func withBackendNode(t *testing.T, test func(t *testing.T, api, users *inprocess.Server)) {
	t.Helper()
	t.Parallel()
	t.Run("one node", func(t *testing.T) {
		inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) { test(t, s, s) })
	})
	t.Run("cluster", func(t *testing.T) {
		store := call.NewMemoryStore(call.DefaultLimits(inprocess.Grace), time.Now)
		inprocess.TestPair(t, func(cfg *server.Config) {
			scenario.TokensOnly(cfg)
			cfg.Calls = store
		}, test)
	})
}

func TestBackendCallNeedsBothAnswers(t *testing.T) {
	withBackendNode(t, func(t *testing.T, api, s *inprocess.Server) {
		noCalls := testclient.Grants{"call": false, "contacts": []string{}}
		ada, idle, bea := s.Member(t, "ada", noCalls), s.Exclusive(t, "ada", ""), s.Member(t, "bea", nil)
		c := mustCreateCall(t, api, "ada", "bea")
		require.Equal(t, []any{ada.Hello.User, bea.Hello.User, true}, []any{c.From, c.To, c.Backend})
		incoming := c
		incoming.From, incoming.To = c.To, c.From
		idle.WantCall(c.ID, "ringing")
		require.Equal(t, incoming, testclient.Received[client.CallEvent](idle, "call")[0].Call)
		require.Equal(t, 409, ada.ErrorCode("join", object{"room": c.Room}))
		require.Empty(t, s.Member(t, "bea", nil).Hello.Calls)
		require.Equal(t, 404, bea.ErrorCode("answer", object{"call": c.ID, "accept": true}))
		require.Equal(t, 404, bea.ErrorCode("join", object{"room": c.Room}))

		time.Sleep(29500 * time.Millisecond)
		require.Empty(t, testclient.Received[client.CallEvent](bea, "call"))
		require.Equal(t, "accepted", ada.MustAccept(c.ID).State)
		require.Equal(t, 409, idle.ErrorCode("answer", object{"call": c.ID, "accept": true}))
		require.Equal(t, 409, idle.ErrorCode("join", object{"room": c.Room}))
		require.True(t, testclient.Received[client.CallEvent](idle, "call")[1].Call.Elsewhere)
		ada.In(c.Room)

		time.Sleep(25 * time.Second)
		bea.WantCall(c.ID, "ringing")
		require.Equal(t, ada.Hello.User, bea.MustAccept(c.ID).From)
		bea.In(c.Room)
		time.Sleep(time.Minute)
		ended, err := backendOf(api).EndCall(t.Context(), c.ID)
		require.NoError(t, err)
		require.Equal(t, "ended", ended.State)
		for _, p := range []*person{ada, idle, bea} {
			p.WantCall(c.ID, "ringing", "accepted", "ended")
		}
		wait.Until(t, "the room is empty", func() bool {
			return ada.ErrorCode("history", nil) == 409 && bea.ErrorCode("history", nil) == 409
		})
		_, err = backendOf(api).EndCall(t.Context(), c.ID)
		testclient.WantError(t, err, 409)

		var log struct{ Entries []struct{ Action string } }
		time.Sleep(time.Second)
		require.NoError(t, backendOf(api).Call(t.Context(), "audit_log", object{"user": "bea"}, &log))
		require.Equal(t, []struct{ Action string }{{"user.call_ended"}, {"user.call_started"}}, log.Entries)
	})
}

func TestUnansweredBackendCallEnds(t *testing.T) {
	withBackendNode(t, func(t *testing.T, api, s *inprocess.Server) {
		ada, bea := s.Member(t, "ada", nil), s.Member(t, "bea", nil)
		end := func(id string) {
			_, err := backendOf(api).EndCall(t.Context(), id)
			require.NoError(t, err)
		}
		for state, finish := range map[string]func(id string){
			"declined":  func(id string) { ada.MustDecline(id) },
			"cancelled": end,
			"missed":    func(string) { time.Sleep(31 * time.Second) },
		} {
			c := mustCreateCall(t, api, "ada", "bea")
			ada.WantCall(c.ID, "ringing")
			finish(c.ID)
			ada.WantCall(c.ID, "ringing", state)
		}
		time.Sleep(time.Second)
		require.Empty(t, testclient.Received[client.CallEvent](bea, "call"))
		var stored struct{ Conversations []object }
		s.Reader(t, "bea").MustCall("conversations", nil, &stored)
		require.Empty(t, stored.Conversations, "she has missed no call")

		c := mustCreateCall(t, api, "ada", "bea")
		ada.WantCall(c.ID, "ringing")
		ada.MustAccept(c.ID)
		bea.MustDecline(c.ID)
		ada.WantCall(c.ID, "ringing", "accepted", "ended")
		bea.WantCall(c.ID, "ringing", "declined")

		c = ada.MustRing("bea", "audio")
		end(c.ID)
		bea.WantCall(c.ID, "ringing", "cancelled")
	})
}

func TestBackendCallRespectsBlocksAndTimeouts(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, bea, cem := s.Member(t, "ada", nil), s.Member(t, "bea", nil), s.Member(t, "cem", nil)
		want := func(code int, from, to string) {
			t.Helper()
			_, err := backendOf(s).CreateCall(t.Context(), from, to, "audio")
			testclient.WantError(t, err, code)
		}
		want(400, "ada", "ada")
		want(400, "two words", "ada")
		want(480, "ada", "nobody")
		want(480, "nobody", "ada")

		c := mustCreateCall(t, s, "ada", "bea")
		bea.MustCall("block", object{"user": "ada"}, nil)
		testclient.Await(
			ada,
			"call",
			func(e client.CallEvent) bool { return e.Call.ID == c.ID && e.Call.State != "ringing" },
		)
		want(403, "ada", "bea")
		want(403, "bea", "ada")
		bea.MustCall("set_status", object{"status": "dnd"}, nil)
		want(486, "bea", "cem")
		want(486, "cem", "bea")

		c = mustCreateCall(t, s, "ada", "cem")
		ada.MustAccept(c.ID)
		require.NoError(t, backendOf(s).Call(t.Context(), "timeout", object{"user": "ada", "duration": 60_000}, nil))
		cem.WantCall(c.ID, "ringing", "cancelled")
		want(403, "ada", "cem")
	})
}

func TestContactsLimitWhomAUserReaches(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", testclient.Grants{"contacts": []string{"bea", "acme:*"}}).In("tea")
		nobody := s.Member(t, "dora", testclient.Grants{"contacts": []string{}})
		beatrix := s.Member(t, "beatrix", nil).In("tea")
		for _, user := range []string{"bea", "acme:cem"} {
			s.Member(t, user, nil)
			ada.MustHangUp(ada.MustRing(user, "audio").ID)
			ada.MustWhisper(user, "psst")
		}
		for method, params := range map[string]object{
			"call":              {"to": "beatrix", "media": "audio"},
			"whisper":           {"to": "beatrix", "text": "psst"},
			"aside":             {"to": []string{"beatrix"}, "offer": "v=0"},
			"open_conversation": {"user": "beatrix"},
		} {
			require.ErrorContains(t, ada.Call(t.Context(), method, params, nil), "contacts", method)
		}
		require.Equal(t, 403, ada.ErrorCode("open_conversation", object{"users": []string{"bea", "beatrix"}}))
		require.Equal(t, 403, ada.ErrorCode("call", object{"to": "offline", "media": "audio"}), "it hides presence")
		ada.MustHangUp(ada.MustAccept(beatrix.MustRing("ada", "audio").ID).ID)

		nobody.Abort()
		require.Equal(t, 403, scenario.Resume(s, nobody).ErrorCode("call", object{"to": "bea", "media": "audio"}))

		c := ada.MustRing("bea", "audio")
		ada.MustCall(
			"renew",
			object{"token": testclient.Token(t, "ada", testclient.Grants{"contacts": []string{"eve"}})},
			nil,
		)
		ada.WantCall(c.ID, "ringing", "cancelled")
	})
}
