package core

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestAPIKeyHasOwnRateLimit(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		backend, key, ping := s.From("203.0.113.1"), basic(testclient.TestKey), method("ping", `{}`)
		const rooms = 120 // exceeds the per-address burst for changes
		for i := range rooms {
			require.Zero(t, callBy(t, backend, "", method("make_room", fmt.Sprintf(`{"name":"room%d"}`, i)), key).code)
		}
		served := rooms
		for callBy(t, backend, "", method("users", `{}`), key).code == 0 {
			served += 10 // a large response counts as ten
		}
		require.Equal(t, 5000, served)
		require.Equal(t, 429, callBy(t, s.From("203.0.113.2"), "", ping, key).status, "the limit follows the key")
		require.Equal(t, 200, callBy(t, backend, testclient.Token(t, "ada", nil), ping, nil).status,
			"the address has its own")
	})
}

func TestAuthorizationHeaderForms(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		token := testclient.Token(t, "ada", testclient.Grants{"list": true})
		wrongSecret := basic(testclient.Key{ID: testclient.TestKey.ID, Secret: "wrong"}).Get("Authorization")
		for header, want := range map[string]int{
			"bearer " + token: 0, "BEARER  " + token: 0, "Digest " + token: 401, wrongSecret: 401,
			strings.Replace(basic(testclient.TestKey).Get("Authorization"), "Basic", "basic", 1): 0,
		} {
			web := s.HTTPClient("")
			web.Header = http.Header{"Authorization": {header}}
			require.Equal(t, want, client.Code(web.Call(t.Context(), "ping", object{}, nil)), header)
			_, err := web.Door(t.Context(), "tea")
			require.Equal(t, want, client.Code(err), header)
			_, err = web.Upload(t.Context(), "note.txt", strings.NewReader("hello"))
			require.Equal(t, want, client.Code(err), header)
		}
	})
}

func TestEveryRouteHasCORSWithAndWithoutADatabase(t *testing.T) {
	const allowed = "https://talk.example"
	withOrigin := func(cfg *server.Config) { cfg.Origins = []string{allowed} }
	inprocess.Test(t, withOrigin, func(t *testing.T, stored *inprocess.Server) {
		bare := stored.Another(t, func(cfg *server.Config) {
			withOrigin(cfg)
			cfg.Storage, cfg.Files, cfg.Inbox = nil, nil, nil
		})
		send := func(s *inprocess.Server, verb, path, origin string) (status int, allowedOrigin string) {
			r, err := http.NewRequestWithContext(t.Context(), verb, s.URL+path, http.NoBody)
			require.NoError(t, err)
			r.Header.Set("Origin", origin)
			answer, err := s.HTTP.Do(r)
			require.NoError(t, err)
			require.NoError(t, answer.Body.Close())
			return answer.StatusCode, answer.Header.Get("Access-Control-Allow-Origin")
		}
		for _, s := range []*inprocess.Server{stored, bare} {
			for _, path := range []string{"/v1/door?room=tea", "/v1/rooms", "/v1/home", "/v1/rpc", "/v1/files/unknown", "/v1/account/export"} {
				status, origin := send(s, http.MethodOptions, path, allowed)
				require.Equal(t, http.StatusNoContent, status, path)
				require.Equal(t, allowed, origin, path)
				_, origin = send(s, http.MethodGet, path, allowed)
				require.Equal(t, allowed, origin, path)
				status, origin = send(s, http.MethodGet, path, "https://other.example")
				require.Equal(t, http.StatusForbidden, status, path)
				require.Empty(t, origin, path)
			}
		}
	})
}

func TestGuestCannotFloodLog(t *testing.T) {
	var log logcapture.Text
	inprocess.Test(t, func(cfg *server.Config) { cfg.Logger = log.Logger() }, func(t *testing.T, s *inprocess.Server) {
		for i := range 10 {
			guest := s.From("203.0.113.1").Guest(t, "Noisy").In(fmt.Sprint("room", i))
			order := object{"participant": guest.ID(), "action": "lower_hand", "user": strings.Repeat("x", 60_000)}
			require.Equal(t, 400, guest.ErrorCode("moderate", order))
			order["user"] = guest.User()
			for range 40 {
				guest.MustCall("moderate", order, nil)
			}
		}
		require.Len(t, log.Lines("moderated"), 200-5, "the burst of an address, less its first five joins")
	})
}
