package accounthttp

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"

	"hubbub/api/caller"
	"hubbub/api/endpoint"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/test/helpers/testaccess"
)

// oneDevice accepts only the token hbd_ada.
type oneDevice struct{}

func (oneDevice) ProtocolError(err error) error { return err }

func (oneDevice) Authenticate(_ context.Context, token string, _ netip.Prefix) (identity.Identity, error) {
	if token != "hbd_ada" {
		return identity.Identity{}, wire.Unauthorized("device is signed out")
	}
	return identity.Member(identity.User{ID: "ada"}, "laptop", false), nil
}

func newTestMux() http.Handler {
	empty := func(context.Context, identity.Identity, *http.Request) (any, error) { return None{}, nil }
	router := NewRouter(Config{
		Accounts:      oneDevice{},
		Origins:       func() []string { return []string{"https://club.example", "*"} },
		Network:       func(*http.Request) netip.Prefix { return netip.MustParsePrefix("192.0.2.1/32") },
		ClientAddress: func(*http.Request) netip.Addr { return netip.Addr{} },
		Endpoints:     []endpoint.Endpoint{endpoint.Of[None, None]("POST /v1/endpoint", policy.UseAccount, empty)},
		Log:           slog.New(slog.DiscardHandler),
	})
	mux := new(caller.Mux)
	router.Module().Mount(mux)
	router.Mount(mux,
		JSON[None]("/v1/json", policy.UseAccount, func(ctx context.Context, r *Request, _ None) (int, any, error) {
			_, err := r.Caller(ctx)
			return http.StatusOK, None{}, err
		}),
		Asset("/v1/asset", func(http.ResponseWriter, *http.Request) {}),
	)
	return caller.WithGuard(testaccess.Guard(), mux)
}

// send sends a request with Ada's cookie.
func send(mux http.Handler, method, path, contentType, origin string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, "https://voice.example"+path, strings.NewReader("{}")), httptest.NewRecorder()
	r.Header.Set("Content-Type", contentType)
	r.Header.Set("Origin", origin)
	r.AddCookie(&http.Cookie{Name: cookieName, Value: "hbd_ada"})
	mux.ServeHTTP(w, r)
	return w
}

func TestRouterPreventsCSRF(t *testing.T) {
	t.Parallel()
	mux := newTestMux()
	for _, path := range []string{"/v1/json", "/v1/endpoint"} {
		for _, c := range []struct {
			contentType, origin string
			want                int
		}{
			{"application/json", "", http.StatusOK},
			{"application/json", "https://voice.example", http.StatusOK},
			{"application/json", "https://club.example", http.StatusOK},
			{"application/json", "https://other.example", http.StatusUnauthorized},
			{"text/plain", "https://voice.example", http.StatusUnsupportedMediaType},
		} {
			w := send(mux, http.MethodPost, path, c.contentType, c.origin)
			assert.Equal(t, c.want, w.Code, "%s %+v", path, c)
			assert.Equal(t, "no-store", w.Header().Get("Cache-Control"))
		}
	}
}

func TestUnknownPathsAndVerbsAreNotFound(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/v1/unknown", "/v1/json"} {
		w := send(newTestMux(), http.MethodGet, path, "", "")
		assert.Equal(t, http.StatusNotFound, w.Code)
		assert.Contains(t, w.Body.String(), "no route for GET")
	}
}

func TestRouterAppliesRateLimits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		mux := newTestMux()
		admitted := func(method, path string) (n int) {
			for n <= burstyBurst && send(mux, method, path, "application/json", "").Code == http.StatusOK {
				n++
			}
			return n
		}
		assert.Equal(t, requestBurst, admitted(http.MethodPost, "/v1/json"))
		assert.Equal(t, burstyBurst, admitted(http.MethodGet, "/v1/asset"))
		assert.Zero(t, admitted(http.MethodPost, "/v1/endpoint"), "endpoints share the limit of assets")
	})
}
