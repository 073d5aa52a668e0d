package core

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
)

func wantStatus(t *testing.T, err error, status int) {
	t.Helper()
	var refused *client.HandshakeError
	require.ErrorAs(t, err, &refused)
	require.Equal(t, status, refused.Status)
}

func TestOriginMustBeSameHostOrAllowlisted(t *testing.T) {
	inprocess.Test(
		t,
		func(cfg *server.Config) { cfg.Origins = []string{"https://talk.example"} },
		func(t *testing.T, s *inprocess.Server) {
			for origin, served := range map[string]bool{
				"": true, s.URL: true, "https://talk.example": true,
				"http://talk.example": false, "https://evil.example": false, "http://127.0.0.1:1": false, "null": false,
				s.URL + ".evil.example": false, "%zz": false,
			} {
				header := make(http.Header)
				if origin != "" {
					header.Set("Origin", origin)
				}
				_, err := s.Dial(t.Context(), t, client.Options{Header: header})
				if served {
					require.NoError(t, err, origin)
				} else {
					wantStatus(t, err, http.StatusForbidden)
				}
			}
		},
	)
}

// knock sends concurrent WebSocket upgrade requests from one address. It returns the number rejected and the last
// rejection's retry delay. The handshakes are incomplete, so none is served.
func knock(t *testing.T, s *inprocess.Server, address string, times int) (refused int, retryAfter string) {
	t.Helper()
	mux := http.NewServeMux()
	s.Node.Route(mux)
	for range times {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v1/signal", http.NoBody)
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("X-Forwarded-For", address)
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, r)
		if w.Code == http.StatusTooManyRequests {
			refused++
			retryAfter = w.Header().Get("Retry-After")
		}
	}
	return refused, retryAfter
}

func TestHandshakeLimitIsolatesFloodingAddress(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		refused, retryAfter := knock(t, s, "203.0.113.7", 6000)
		require.Equal(t, 4000, refused)
		require.Equal(t, "1", retryAfter)
		s.From("203.0.113.8").Guest(t, "Bystander").In("calm")
	})
}

func TestUntrustedProxyIsNotLimitedAsOneClient(t *testing.T) {
	var log logcapture.Text
	inprocess.Test(
		t,
		func(cfg *server.Config) { cfg.Proxies, cfg.Logger = nil, log.Logger() },
		func(t *testing.T, s *inprocess.Server) {
			refused, _ := knock(t, s, "203.0.113.7", 6000)
			require.Zero(t, refused)
			require.Len(t, log.Lines("--trusted-proxies=127.0.0.1"), 1, "the flag to set is named once")
		},
	)
}

func TestBanBehindAProxyThatNamesNoClientSparesOtherGuests(t *testing.T) {
	var log logcapture.Text
	inprocess.Test(t, func(cfg *server.Config) { cfg.Logger = log.Logger() }, func(t *testing.T, s *inprocess.Server) {
		owner, proxied := firstOwner(t, s), s.Endpoint
		proxied.Header = http.Header{"X-Real-Ip": {"203.0.113.7"}}
		owner.MustMakeRoom("tea", client.RoomSettings{})
		owner.In("tea").MustCall("moderate", order(proxied.Guest(t, "Val").In("tea").User(), "ban"), nil)
		require.NoError(t, proxied.Guest(t, "Ben").TryJoin("tea"))
		require.Len(t, log.Lines("X-Forwarded-For"), 1, "the header to set is named once")
	})
}
