// Package openid is a non-interactive OpenID Connect provider for tests.
package openid

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"github.com/stretchr/testify/require"
)

// Credentials of the only registered client.
const (
	ClientID     = "hubbub"
	ClientSecret = "between us"
)

// Claims are a user's OIDC claims.
type Claims = map[string]any

// Provider serves at URL until the test ends.
type Provider struct {
	URL string

	Away    atomic.Bool // respond with 503
	Picture []byte      // is at URL + /picture

	t       testing.TB
	key     *ecdsa.PrivateKey
	handler http.Handler

	mu       sync.Mutex
	behavior Behavior
	came     map[string]sign   // by code
	access   map[string]*grant // by access token
	refresh  map[string]*grant // by refresh token, including used ones
	users    map[any]*user     // by subject
	counts   Counts
}

// sign is the state bound to an authorization code.
type sign struct {
	claims              Claims
	redirect, challenge string
}

// Start starts a provider.
func Start(t testing.TB) *Provider {
	t.Helper()
	p := InMemory(t, "")
	server := httptest.NewUnstartedServer(p.handler)
	p.URL = "http://" + server.Listener.Addr().String()
	server.Start()
	t.Cleanup(server.Close)
	return p
}

// InMemory makes a provider without a socket, for tests on virtual time. It is its own
// [http.RoundTripper].
func InMemory(t testing.TB, issuer string) *Provider {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	p := &Provider{
		URL:     issuer,
		t:       t,
		key:     key,
		came:    make(map[string]sign),
		access:  make(map[string]*grant),
		refresh: make(map[string]*grant),
		users:   make(map[any]*user),
	}
	mux := http.NewServeMux()
	mux.Handle(
		"GET /keys",
		&oidctest.Server{
			PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "1", Algorithm: oidc.ES256}},
		},
	)
	mux.HandleFunc("GET /.well-known/openid-configuration", p.serveJSON(p.discovery))
	mux.HandleFunc("POST /token", p.serveJSON(p.token))
	mux.HandleFunc("GET /userinfo", p.serveJSON(p.userInfo))
	mux.HandleFunc("GET /picture", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(p.Picture) })
	p.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.Away.Load() {
			http.Error(w, "back soon", http.StatusServiceUnavailable)
			return
		}
		mux.ServeHTTP(w, r)
	})
	return p
}

// RoundTrip implements [http.RoundTripper].
func (p *Provider) RoundTrip(r *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	p.handler.ServeHTTP(response, r.Clone(r.Context()))
	return response.Result(), nil
}

// SignIn completes the authorization request at address and returns the redirect URL.
func (p *Provider) SignIn(address string, claims Claims) string {
	p.t.Helper()
	u, err := url.Parse(address)
	require.NoError(p.t, err)
	asked := u.Query()
	require.Equal(p.t, []string{ClientID, "code", "S256"},
		[]string{asked.Get("client_id"), asked.Get("response_type"), asked.Get("code_challenge_method")})
	require.Contains(p.t, strings.Fields(asked.Get("scope")), "openid")
	all := Claims{"nonce": asked.Get("nonce")}
	maps.Copy(all, claims)
	code := rand.Text()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.came[code] = sign{all, asked.Get("redirect_uri"), asked.Get("code_challenge")}
	return asked.Get("redirect_uri") + "?" + url.Values{"code": {code}, "state": {asked.Get("state")}}.Encode()
}

// Sign returns a signed token. claims override the defaults, and a nil value removes one.
func (p *Provider) Sign(claims Claims) string {
	now := time.Now()
	all := Claims{"iss": p.URL, "aud": ClientID, "iat": now.Unix(), "exp": now.Add(time.Minute).Unix()}
	maps.Copy(all, claims)
	maps.DeleteFunc(all, func(_ string, value any) bool { return value == nil })
	text, err := json.Marshal(all)
	require.NoError(p.t, err)
	return oidctest.SignIDToken(p.key, "1", oidc.ES256, string(text))
}

// LogoutToken returns a back-channel logout token.
func (p *Provider) LogoutToken(claims Claims) string {
	all := Claims{"jti": rand.Text(), "events": Claims{"http://schemas.openid.net/event/backchannel-logout": Claims{}}}
	maps.Copy(all, claims)
	return p.Sign(all)
}
