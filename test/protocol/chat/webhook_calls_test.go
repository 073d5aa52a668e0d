package chat

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/voice/call"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
)

func TestOfflineUserRingsOnlyIfAReceiverNamesTheEvent(t *testing.T) {
	r, change := newReceiver(t, "*", "call.*")
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		require.Equal(t, 480, s.Member(t, "ada", nil).ErrorCode("call", object{"to": "bea", "media": "audio"}))
		time.Sleep(time.Second)
		require.Empty(t, r.texts())
	})
}

func TestOfflineUserIsRungByWebhookAndAnswersLater(t *testing.T) {
	r, change := newReceiver(t, "default", "call.offline")
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		c := ada.MustRing("bea", "audio")
		time.Sleep(50 * time.Second)
		require.Equal(t, []string{"call.changed ringing", "call.offline"}, r.texts())
		ring := r.events()[1].Data
		require.Equal(t, []any{"bea", c.ID, c.ExpiresAt}, []any{ring.User, ring.Call.ID, ring.ExpiresAt})

		bea := s.Member(t, "bea", nil)
		require.Equal(t, []client.Call{c}, bea.Hello.Calls)
		bea.MustCall("answer", object{"call": c.ID, "accept": true}, nil)
		time.Sleep(90 * time.Second)
		bea.MustHangUp(c.ID)
		time.Sleep(time.Second)
		require.Equal(t, []string{"call.changed accepted", "call.changed ended"}, r.texts()[2:])
		end := r.events()[3].Data
		require.Equal(t, []any{"bea", int64(90_000)}, []any{end.EndedBy, end.Duration})

		ada.MustHangUp(ada.MustRing("bea", "audio").ID)
		time.Sleep(time.Second)
		require.Equal(t, []string{"call.changed ringing", "call.changed cancelled"}, r.texts()[4:], "she is connected")

		key := s.HTTPClient("")
		key.Key = testclient.TestKey.Flag()
		require.NoError(t, key.Call(t.Context(), "ban_user", object{"user": "bea"}, nil))
		bea.WantClosed(4003)
		for _, to := range []string{"bea", "guest-gone", "key:web"} {
			require.Equal(t, 480, ada.ErrorCode("call", object{"to": to, "media": "audio"}), to)
		}
	})
}

func TestBackendCallRingsOfflineUsersInTurn(t *testing.T) {
	r, change := newReceiver(t, "call", "call.offline")
	inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
		key := s.HTTPClient("")
		key.Key = testclient.TestKey.Flag()
		_, err := key.CreateCall(t.Context(), "ada", "bea", "audio")
		require.NoError(t, err)
		time.Sleep(61 * time.Second)
		require.Equal(t, []string{"call.changed ringing", "call.offline", "call.changed missed"}, r.texts())
		require.True(t, r.events()[2].Data.Pending)

		c, err := key.CreateCall(t.Context(), "ada", "bea", "audio")
		require.NoError(t, err)
		time.Sleep(50 * time.Second)
		s.Member(t, "ada", nil).MustCall("answer", object{"call": c.ID, "accept": true}, nil)
		time.Sleep(50 * time.Second)
		s.Member(t, "bea", nil).MustCall("answer", object{"call": c.ID, "accept": false}, nil)
		time.Sleep(time.Second)
		require.Equal(t, []string{"call.changed ringing", "call.offline", "call.offline", "call.changed declined"},
			r.texts()[3:])
		e := r.events()[4:]
		require.Equal(t, []any{"ada", "bea", "bea", false},
			[]any{e[0].Data.User, e[1].Data.User, e[2].Data.EndedBy, e[2].Data.Pending})
	})
}

// withCallReceiver runs a test on one node, and in a cluster.
func withCallReceiver(t *testing.T, test func(t *testing.T, r *receiver, a, b *inprocess.Server)) {
	t.Helper()
	t.Run("one node", func(t *testing.T) {
		r, change := newReceiver(t, "call", "call.offline")
		inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) { test(t, r, s, s) })
	})
	t.Run("cluster", func(t *testing.T) {
		r, change := newReceiver(t, "call", "call.offline")
		store := call.NewMemoryStore(call.DefaultLimits(inprocess.Grace), time.Now)
		inprocess.TestPair(t, func(cfg *server.Config) {
			change(cfg)
			cfg.Calls = store
		}, func(t *testing.T, a, b *inprocess.Server) { test(t, r, a, b) })
	})
}

func TestUserWhoDisconnectsWhileRungIsReportedOnce(t *testing.T) {
	withCallReceiver(t, func(t *testing.T, r *receiver, a, b *inprocess.Server) {
		ada, phone, laptop := a.Member(t, "ada", nil), a.Member(t, "bea", nil), b.Member(t, "bea", nil)
		c := ada.MustRing("bea", "audio")
		phone.Abort()
		time.Sleep(3 * time.Second)
		require.Equal(t, []string{"call.changed ringing"}, r.texts(), "she has another connection")
		laptop.Abort()
		time.Sleep(3 * time.Second)
		require.Equal(t, []string{"call.changed ringing", "call.offline"}, r.texts())
		ring := r.events()[1].Data
		require.Equal(t, []any{"bea", c.ID, c.ExpiresAt}, []any{ring.User, ring.Call.ID, ring.ExpiresAt})

		b.Member(t, "bea", nil).Abort()
		time.Sleep(3 * time.Second)
		b.Member(t, "bea", nil).MustCall("answer", object{"call": c.ID, "accept": true}, nil)
		time.Sleep(3 * time.Second)
		require.Equal(t, []string{"call.changed accepted"}, r.texts()[2:])
	})
}

func TestBackendCallReportsEachUserWhoDisconnects(t *testing.T) {
	withCallReceiver(t, func(t *testing.T, r *receiver, a, b *inprocess.Server) {
		ada, bea := b.Member(t, "ada", nil), a.Member(t, "bea", nil)
		key := a.HTTPClient("")
		key.Key = testclient.TestKey.Flag()
		c, err := key.CreateCall(t.Context(), "ada", "bea", "audio")
		require.NoError(t, err)
		ada.Abort()
		time.Sleep(3 * time.Second)
		b.Member(t, "ada", nil).MustCall("answer", object{"call": c.ID, "accept": true}, nil)
		time.Sleep(3 * time.Second)
		bea.Abort()
		time.Sleep(3 * time.Second)
		require.Equal(t, []string{"call.changed ringing", "call.offline", "call.offline"}, r.texts())
		require.Equal(t, []string{"ada", "bea"}, []string{r.events()[1].Data.User, r.events()[2].Data.User})
	})
}

func TestBackendCallIsCancelledForAnUnavailableCallee(t *testing.T) {
	for _, cause := range []string{"busy", "dnd", "ban", "block"} {
		t.Run(cause, func(t *testing.T) {
			withCallReceiver(t, func(t *testing.T, r *receiver, a, b *inprocess.Server) {
				key := b.HTTPClient("")
				key.Key = testclient.TestKey.Flag()
				ada, bea := a.Member(t, "ada", nil), b.Member(t, "bea", nil)
				c, err := key.CreateCall(t.Context(), "ada", "bea", "audio")
				require.NoError(t, err)
				ada.WantCall(c.ID, "ringing")
				switch cause {
				case "busy":
					bea.MustAccept(b.Member(t, "cem", nil).MustRing("bea", "audio").ID)
					require.Equal(t, 409, ada.ErrorCode("answer", object{"call": c.ID, "accept": true}))
				case "dnd":
					bea.MustCall("set_status", object{"status": "dnd"}, nil)
				case "ban":
					require.NoError(t, key.Call(t.Context(), "ban_user", object{"user": "bea"}, nil))
				case "block":
					bea.MustCall("block", object{"user": "ada"}, nil)
				}
				time.Sleep(3 * time.Second)
				var ends [][]any
				for _, e := range r.events() {
					if e.Data.Pending && e.Data.State != "ringing" {
						ends = append(ends, []any{e.Data.State, e.Data.EndedBy})
					}
				}
				require.Equal(t, [][]any{{"cancelled", "bea"}}, ends)
				ada.WantCall(c.ID, "ringing", "cancelled")
			})
		})
	}
}
