package access

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// response is the outcome of a method or route. Code is 0 on success.
type response struct {
	Code    int
	Message string
	Data    struct {
		Banned, ServerMuted, Blocked bool
		TimeoutUntil                 int64
	}

	result json.RawMessage
}

func (r response) ok() bool { return r.Code == 0 }

func (r response) String() string {
	if r.ok() {
		return "success"
	}
	return fmt.Sprintf("%d %q", r.Code, r.Message)
}

// field returns the string or number at a path in the result, or "".
func (r response) field(path ...string) string {
	value := r.result
	for _, name := range path {
		var fields map[string]json.RawMessage
		_ = json.Unmarshal(value, &fields) // anything but an object has no fields
		value = fields[name]
	}
	return strings.Trim(string(value), `"`)
}

func decodeResponse(t *testing.T, body []byte) response {
	t.Helper()
	var envelope struct {
		Error  response
		Result json.RawMessage
	}
	require.NoError(t, json.Unmarshal(body, &envelope), "%s", body)
	envelope.Error.result = envelope.Result
	return envelope.Error
}

// user is a credential and its latest session. Its requests return the error's data, which the Go client has only in
// part.
type user struct {
	t     *testing.T
	at    testclient.Endpoint
	name  string
	id    string
	token string // an access token, device token or invitation
	guest string // the guest token, which keeps a guest's ID
	isKey bool

	session   *testclient.Person
	lastError atomic.Pointer[[]byte] // the frame
}

func newUser(t *testing.T, at testclient.Endpoint, name, token string) *user {
	t.Helper()
	u := &user{t: t, at: at, name: name, token: token}
	r := u.connect()
	require.True(t, r.ok(), "%s connects: %s", name, r)
	return u
}

func newTokenUser(t *testing.T, at testclient.Endpoint, name string, grants testclient.Grants) *user {
	t.Helper()
	return newUser(t, at, name, testclient.Token(t, name, grants))
}

// newAccount needs open registration, or a link.
func newAccount(t *testing.T, at testclient.Endpoint, name, link string) *user {
	t.Helper()
	in, err := at.HTTPClient("").SignUp(t.Context(),
		client.NewAccount{Login: name, Password: password, Name: name, Link: link})
	require.NoError(t, err)
	return newUser(t, at, name, in.Token)
}

// newOwner signs up the server's first owner, and opens registration.
func newOwner(t *testing.T, s *inprocess.Server) *user {
	t.Helper()
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	_, secret, _ := strings.Cut(link, "#")
	owner := newAccount(t, unchecked(s), "boss", secret)
	owner.must("change_server", object{"registration": "open"})
	return owner
}

func newKey(t *testing.T, at testclient.Endpoint) *user {
	t.Helper()
	return &user{t: t, at: at, name: "key", id: "key:" + testclient.TestKey.ID, isKey: true}
}

// connect starts a new session.
func (u *user) connect() response {
	u.t.Helper()
	session, err := u.at.Dial(u.t.Context(), u.t, client.Options{OnFrame: func(sent bool, frame []byte) {
		if !sent && bytes.Contains(frame, []byte(`"error":{`)) {
			u.lastError.Store(new(bytes.Clone(frame)))
		}
	}})
	require.NoError(u.t, err)
	hello, err := session.Connect(u.t.Context(),
		client.ConnectParams{Token: u.token, Name: u.name, Guest: u.guest, Conversations: true, Permissions: true})
	if err != nil {
		session.Abort()
		return u.responseOf(err)
	}
	session.Hello = hello
	u.session, u.id, u.guest = session, hello.User.ID, hello.Guest
	return response{}
}

func (u *user) responseOf(err error) response {
	u.t.Helper()
	require.NotZero(u.t, client.Code(err), "%s: %v", u.name, err)
	return decodeResponse(u.t, *u.lastError.Load())
}

func (u *user) isConnected() bool { return u.session != nil && !wait.IsClosed(u.session.Done()) }

func (u *user) isGuest() bool { return u.guest != "" }

// call uses the session, or HTTP if there is none.
func (u *user) call(method string, params any) response {
	u.t.Helper()
	if !u.isConnected() {
		return u.callOverHTTP(method, params)
	}
	var result json.RawMessage
	if err := u.session.Call(u.t.Context(), method, params, &result); err != nil {
		return u.responseOf(err)
	}
	return response{result: result}
}

func (u *user) must(method string, params any) response {
	u.t.Helper()
	r := u.call(method, params)
	require.True(u.t, r.ok(), "%s calls %s %s: %s", u.name, method, params, r)
	return r
}

func (u *user) callOverHTTP(method string, params any) response {
	u.t.Helper()
	body, err := json.Marshal(object{"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
	require.NoError(u.t, err)
	r := u.request(http.MethodPost, "/v1/rpc", string(body))
	if !r.ok() {
		return r
	}
	return decodeResponse(u.t, r.result)
}

// request sends an HTTP request with the user's credential. It does not read an endless stream.
func (u *user) request(verb, path, body string) response {
	u.t.Helper()
	answer := u.open(verb, path, body)
	defer func() { require.NoError(u.t, answer.Body.Close()) }()
	if kind := answer.Header.Get("Content-Type"); kind == "audio/ogg" || kind == "text/event-stream" {
		return response{}
	}
	content, err := io.ReadAll(answer.Body)
	require.NoError(u.t, err)
	switch {
	case answer.StatusCode < http.StatusBadRequest:
		return response{result: content}
	case json.Valid(content):
		return decodeResponse(u.t, content)
	}
	return response{Code: answer.StatusCode, Message: string(content)}
}

func (u *user) open(verb, path, body string) *http.Response {
	u.t.Helper()
	r, err := http.NewRequestWithContext(u.t.Context(), verb, u.at.URL+path, strings.NewReader(body))
	require.NoError(u.t, err)
	maps.Copy(r.Header, u.at.Header)
	r.Header.Set("Content-Type", "application/json")
	token := u.token
	if strings.HasPrefix(path, "/v1/files") {
		r.Header.Set("Tus-Resumable", "1.0.0")
		r.Header.Set("Upload-Length", "1")
		r.Header.Set("Upload-Offset", "0")
		if verb == http.MethodPatch {
			r.Header.Set("Content-Type", "application/offset+octet-stream")
		}
		if u.isGuest() {
			token = u.session.Hello.Resume
		}
	}
	switch {
	case u.isKey:
		r.SetBasicAuth(testclient.TestKey.ID, testclient.TestKey.Secret)
	case token != "":
		r.Header.Set("Authorization", "Bearer "+token)
	default:
		r.Header.Set("Authorization", "Bearer "+u.guest)
	}
	answer, err := u.at.HTTP.Do(r)
	require.NoError(u.t, err)
	return answer
}
