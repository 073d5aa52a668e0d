package user

import (
	"maps"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
)

const secret = "correct horse"

// accountServer is an in-process node.
type accountServer struct {
	*inprocess.Server

	t     *testing.T
	owner string // secret of the first owner's sign-up link
}

// serve starts a server that stops at test cleanup. change may be nil.
func serve(t *testing.T, change func(*server.Config)) *accountServer {
	t.Helper()
	return own(t, inprocess.Start(t, change))
}

// unlimited disables rate limits, so that tests can poll.
func unlimited(cfg *server.Config) { cfg.Unlimited = true }

// own wraps s and fetches its first owner's sign-up secret.
func own(t *testing.T, s *inprocess.Server) *accountServer {
	t.Helper()
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	_, owner, _ := strings.Cut(link, "/join#")
	return &accountServer{Server: s, t: t, owner: owner}
}

// owned starts a server and connects its owner.
func owned(t *testing.T) (s *accountServer, owner *person) {
	t.Helper()
	s = serve(t, nil)
	owner = s.ada()
	return s, owner
}

// ada signs up as the server's owner, and connects.
func (s *accountServer) ada() *person {
	s.t.Helper()
	b := s.browser()
	b.signUp("ada", s.owner)
	return b.connect(client.ConnectParams{Conversations: true})
}

// invite returns the secret of a new invite link.
func invite(p *person, params object) string {
	p.T.Helper()
	params["kind"] = "invite"
	var link struct{ Link, Secret string }
	p.MustCall("make_link", params, &link)
	require.Contains(p.T, link.Link, "/join#"+link.Secret)
	return link.Secret
}

// member signs up an invited account and returns its browser and user ID.
func (s *accountServer) member(by *person, login string) (b *browser, user string) {
	s.t.Helper()
	b = s.browser()
	return b, b.signUp(login, invite(by, object{})).Account.ID
}

// browser is an HTTP client with its own cookie jar.
type browser struct {
	client.HTTP

	t  *testing.T
	on *accountServer
}

func (s *accountServer) browser() *browser {
	s.t.Helper()
	jar, err := cookiejar.New(nil)
	require.NoError(s.t, err)
	b := &browser{t: s.t, on: s, HTTP: s.HTTPClient("")}
	b.Client = &http.Client{Jar: jar, Transport: s.HTTP.Transport}
	return b
}

// post calls an endpoint under /v1/account/.
func (b *browser) post(path string, params, result any) error {
	b.t.Helper()
	return b.Post(b.t.Context(), "/v1/account/"+path, params, result)
}

// signUp creates an account. link may be empty.
func (b *browser) signUp(login, link string) client.SignedIn {
	b.t.Helper()
	var in client.SignedIn
	require.NoError(b.t,
		b.post("sign_up", object{"login": login, "password": secret, "name": "The " + login, "link": link}, &in))
	return in
}

func (b *browser) signIn(login, password string) error {
	return b.post("sign_in", object{"login": login, "password": password}, nil)
}

// endpoint returns the WebSocket endpoint with the browser's cookies.
func (b *browser) endpoint() testclient.Endpoint {
	b.t.Helper()
	request, err := http.NewRequestWithContext(b.t.Context(), http.MethodGet, b.URL, http.NoBody)
	require.NoError(b.t, err)
	for _, cookie := range b.Client.Jar.Cookies(request.URL) {
		request.AddCookie(cookie)
	}
	maps.Copy(request.Header, b.Header)
	at := b.on.Endpoint
	at.URL, at.Header = b.URL, request.Header
	return at
}

func (b *browser) connect(params client.ConnectParams) *person {
	b.t.Helper()
	return b.endpoint().Connect(b.t, params)
}

// connectErrorCode returns the error code of a connection attempt, or 0 on success.
func (b *browser) connectErrorCode(params client.ConnectParams) int {
	b.t.Helper()
	return b.endpoint().ConnectErrorCode(b.t, params)
}
