package chat

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/inprocess"
	"hubbub/test/testclient"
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
