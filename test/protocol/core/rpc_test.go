package core

import (
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// outcome is the response to an HTTP method call. code is the JSON-RPC error code.
type outcome struct {
	status, code int
	result       json.RawMessage
	header       http.Header
}

// callBy sends a body over HTTP. header overrides or adds request headers.
func callBy(t *testing.T, at testclient.Endpoint, token, body string, header http.Header) outcome {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, at.URL+"/v1/rpc",
		io.NopCloser(strings.NewReader(body)))
	require.NoError(t, err)
	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	maps.Copy(r.Header, at.Header)
	maps.Copy(r.Header, header)
	answer, err := at.HTTP.Do(r)
	require.NoError(t, err)
	defer func() { require.NoError(t, answer.Body.Close()) }()
	got := outcome{status: answer.StatusCode, header: answer.Header}
	text, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	if answer.StatusCode == http.StatusNoContent {
		require.Empty(t, text)
		return got
	}
	var in struct {
		ID     any
		Result json.RawMessage
		Error  struct{ Code int }
	}
	require.NoError(t, json.Unmarshal(text, &in), string(text))
	if got.code, got.result = in.Error.Code, in.Result; got.code == 0 {
		require.EqualValues(t, 7, in.ID)
	}
	return got
}

func basic(k testclient.Key) http.Header {
	return http.Header{"Authorization": {"Basic " + base64.StdEncoding.EncodeToString([]byte(k.Flag()))}}
}

func method(name, params string) string {
	return `{"jsonrpc":"2.0","id":7,"method":"` + name + `","params":` + params + `}`
}

func TestHTTPChatReachesRoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Reader(t, "ada")
		tea := ada.MustMakeRoom("tea", client.RoomSettings{})
		ada.In("tea")
		ben := s.WithAcks().Member(t, "ben", nil).In("tea")
		bot := testclient.Token(t, "bot", testclient.Grants{"list": true})
		got := callBy(t, s.Endpoint, bot, method("open_conversation", `{"room":"tea"}`), nil)
		require.Contains(t, string(got.result), `"id":"`+tea.Conversation+`"`)
		got = callBy(t, s.Endpoint, bot,
			method("post", `{"conversation":"`+tea.Conversation+`","text":"The build is green"}`), nil)
		require.Contains(t, string(got.result), `"seq":1`)
		require.Equal(t, "bot", ada.WantPost("The build is green").From.ID)
		testclient.Await(ben, "chat", func(e struct{ Text string }) bool { return e.Text == "The build is green" })
		got = callBy(t, s.Endpoint, bot, method("posts", `{"conversation":"`+tea.Conversation+`"}`), nil)
		require.Contains(t, string(got.result), "The build is green")

		got = callBy(t, s.Endpoint, bot, method("whisper", `{"to":"ben","text":"psst"}`), nil)
		require.Contains(t, string(got.result), `"status":"delivered"`)
		got = callBy(t, s.Endpoint, bot, method("users", `{}`), nil)
		require.Contains(t, string(got.result), `"ada"`)
		require.NotContains(t, string(got.result), `"bot"`, "an HTTP request does not make a user online")
	})
}

func TestHTTPAuthentication(t *testing.T) {
	inprocess.Test(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Origins = []string{"https://talk.example"}
	}, func(t *testing.T, s *inprocess.Server) {
		link, err := s.Node.FirstOwner(t.Context())
		require.NoError(t, err)
		_, link, _ = strings.Cut(link, "/join#")
		owner, err := s.HTTPClient("").SignUp(t.Context(),
			client.NewAccount{Login: "owner", Password: "correct horse", Name: "Owner", Link: link})
		require.NoError(t, err)
		ada := testclient.Token(t, "ada", nil)
		guest := s.Guest(t, "Gus")
		cookie := func(origin string) http.Header {
			return http.Header{"Cookie": {"hubbub_device=" + owner.Token}, "Origin": {origin}}
		}
		other := testclient.Key{ID: testclient.TestKey.ID, Secret: "another secret of at least thirty-two bytes"}
		for name, c := range map[string]struct {
			token  string
			header http.Header
			status int
		}{
			"an access token":            {ada, nil, 200},
			"a device":                   {owner.Token, nil, 200},
			"a listed origin":            {ada, http.Header{"Origin": {"https://talk.example"}}, 200},
			"nobody":                     {"", nil, 401},
			"a browser's cookie":         {"", cookie(s.URL), 401},
			"a cookie without an origin": {"", http.Header{"Cookie": {"hubbub_device=" + owner.Token}}, 401},
			"a foreign origin":           {ada, http.Header{"Origin": {"https://evil.example"}}, 403},
			"a cookie from there":        {"", cookie("https://evil.example"), 403},
			"an API key":                 {"", basic(testclient.TestKey), 200},
			"an unknown key":             {"", basic(other), 401},
			"another scheme":             {"", http.Header{"Authorization": {"Basic " + ada}}, 401},
			"no scheme":                  {"", http.Header{"Authorization": {ada}}, 401},
			"an unknown device":          {owner.Token[:len(owner.Token)-2] + "zz", nil, 401},
			"an expired token":           {testclient.TokenUntil(t, "ada", time.Now().Add(-time.Hour), nil), nil, 401},
			"a token of another key":     {testclient.Sign(t, other, jwt.MapClaims{"sub": "ada"}), nil, 401},
			"an invitation":              {testclient.Sign(t, testclient.TestKey, jwt.MapClaims{"hubbub": testclient.Speaker(nil)}), nil, 401},
			"a resume token":             {guest.Hello.Resume, nil, 401},
			"a guest token":              {guest.Hello.Guest, nil, 401},
		} {
			got := callBy(t, s.Endpoint, c.token, method("ping", `{}`), c.header)
			require.Equal(t, c.status, got.status, name)
			require.Equal(t, c.status != 200, got.code != 0, name)
		}
		require.NotZero(t, callBy(t, s.Endpoint, ada, method("accounts", `{}`), nil).code, "for owners")
		require.Zero(t, callBy(t, s.Endpoint, owner.Token, method("accounts", `{}`), nil).code)
		require.Equal(t, 403, callBy(t, s.Endpoint, ada, method("users", `{}`), nil).code, "by its grants")
		signedIn := s.HTTPClient(owner.Token)
		require.NoError(t, signedIn.SignOut(t.Context()))
		require.Equal(t, 401, callBy(t, s.Endpoint, owner.Token, method("ping", `{}`), nil).status, "signed out")
	})
}

func TestHTTPErrorsMatchWebSocket(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := testclient.Token(t, "ada", testclient.Grants{"list": true})
		for body, want := range map[string][2]int{
			`{"jsonrpc":"2.0","method":"ping"}`:     {204, 0},
			`{"jsonrpc":"2.0","method":"nonsense"}`: {204, 0},
			``:                                      {200, wire.CodeParse},
			`{`:                                     {200, wire.CodeParse},
			`[` + method("ping", `{}`) + `]`:        {200, wire.CodeInvalidRequest},
			`{"id":7,"method":"ping"}`:              {200, wire.CodeInvalidRequest},
			method("nonsense", `{}`):                {200, wire.CodeUnknownMethod},
			method("whisper", `{"to":1}`):           {200, wire.CodeInvalidParams},
			method("whisper", `{"to":"b","text":""}`):     {200, 400},
			method("rooms", `{"watch":true}`):             {200, 409},
			method("rooms", `{}`):                         {200, 0},
			method("x"+strings.Repeat("x", 64<<10), `{}`): {413, 413},
		} {
			got := callBy(t, s.Endpoint, ada, body, nil)
			require.Equal(t, want, [2]int{got.status, got.code}, "%.80s", body)
		}
		require.Equal(t, 415,
			callBy(t, s.Endpoint, ada, method("ping", `{}`), http.Header{"Content-Type": {"text/plain"}}).status)
		time.Sleep(time.Second) // in which the server closes the connection of the body that was too large
	})
}

// No method fails for the lack of a connection.
func TestEachMethodWorksOverHTTPOrRequiresWebSocket(t *testing.T) {
	var log logcapture.Text
	inprocess.Test(
		t,
		func(cfg *server.Config) { scenario.TokensOnly(cfg); cfg.Logger = log.Logger() },
		func(t *testing.T, s *inprocess.Server) {
			room := s.Member(t, "ada", nil).MustMakeRoom("tea", client.RoomSettings{})
			ada := testclient.Token(t, "ada", testclient.Grants{"list": true, "admin": true})
			params := `{"room":"tea","name":"tea","conversation":"` + room.Conversation + `","seq":1,"to":"ben","text":"x","user":"ben","users":["ben"],"emoji":"x",` +
				`"offer":"","token":"","whisper":"","call":"","participant":"","action":"mute","locked":true,"allowed":true,"accept":true}`
			for _, topic := range s.Node.Modules() {
				for _, m := range topic.Methods {
					time.Sleep(time.Second)
					got := callBy(t, s.Endpoint, ada, method(m.Name, params), nil)
					require.Equal(t, 200, got.status, m.Name)
					require.NotEqual(t, wire.CodeInternal, got.code, m.Name)
					if m.Flags.Has(wire.NeedsConnection) {
						require.Equal(t, 409, got.code, m.Name)
					}
				}
			}
			require.Empty(t, log.Lines("panic"))
		},
	)
}

func TestHTTPCallsAreRateLimited(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada, body := testclient.Token(t, "ada", testclient.Grants{"list": true}), method("ping", `{}`)
		greedy := s.From("203.0.113.1")
		for range 500 {
			require.Equal(t, 200, callBy(t, greedy, ada, body, nil).status)
		}
		refused := callBy(t, greedy, ada, body, nil)
		require.Equal(t, 429, refused.status)
		require.Equal(t, "1", refused.header.Get("Retry-After"))
		require.Equal(t, 200, callBy(t, s.From("203.0.113.2"), ada, body, nil).status)
		time.Sleep(50 * time.Millisecond)
		require.Equal(t, 429, callBy(t, greedy, ada, method("rooms", `{}`), nil).code, "its response may be large")
		require.Zero(t, callBy(t, greedy, ada, body, nil).code)
	})
}

// The examples in docs/protocol/http.md run unmodified, if their tools are installed.
func TestHTTPExamplesRun(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	mux := http.NewServeMux()
	s.Node.Route(mux)
	web := httptest.NewServer(mux)
	t.Cleanup(web.Close)
	ada := s.Guest(t, "Ada").In("tea")
	page, err := os.ReadFile("../../../docs/protocol/http.md")
	require.NoError(t, err)
	for language, c := range map[string]struct {
		file    string
		command []string
	}{
		"sh": {"call.sh", []string{"sh"}}, "js": {"call.mjs", []string{"node"}},
		"python": {"call.py", []string{"python3"}}, "go": {"call.go", []string{"go", "run"}},
	} {
		t.Run(language, func(t *testing.T) {
			needs := c.command[0]
			if language == "sh" {
				needs = "curl"
			}
			if _, err := exec.LookPath(needs); err != nil {
				t.Skip("there is no " + needs)
			}
			example := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindSubmatch(page)
			require.NotNil(t, example)
			file := filepath.Join(t.TempDir(), c.file)
			require.NoError(t, os.WriteFile(file, example[1], 0o600))
			program := exec.CommandContext(t.Context(), c.command[0], append(c.command[1:], file)...)
			program.Env = append(os.Environ(), "HUBBUB="+web.URL, "KEY="+testclient.TestKey.Flag())
			program.Env = append(program.Env, "CGO_ENABLED=0") // as in `make build`, to reuse the build cache
			output, err := program.CombinedOutput()
			require.NoError(t, err, string(output))
			require.Contains(t, string(output), "seq", "the answer")
			testclient.Await(ada, "chat", func(e struct{ Text string }) bool { return e.Text == "Hello from "+needs })
		})
	}
}

func TestProtocolSpecsArePublic(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	for path, member := range map[string]string{"/v1/openrpc.json": "openrpc", "/v1/openapi.json": "openapi"} {
		get := func(tag string) *http.Response {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+path, http.NoBody)
			require.NoError(t, err)
			r.Header.Set("If-None-Match", tag)
			answer, err := s.HTTP.Do(r)
			require.NoError(t, err)
			t.Cleanup(func() { _ = answer.Body.Close() })
			return answer
		}
		answer := get("")
		var description map[string]any
		require.NoError(t, json.NewDecoder(answer.Body).Decode(&description))
		require.Contains(t, description, member)
		require.Equal(t, http.StatusNotModified, get(answer.Header.Get("ETag")).StatusCode)
	}
}
