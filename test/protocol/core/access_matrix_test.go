package core

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/server"
	"hubbub/service/chat/translation"
	"hubbub/signaling/client"
	"hubbub/test/helpers/accessmatrix"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/pushservice"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

const testPassword = "correct horse"

func firstOwner(t *testing.T, s *inprocess.Server) *person {
	t.Helper()
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	return s.Owner(t, link)
}

// signsUp creates an account by the owner's invitation, connects it, and returns its device token.
func signsUp(owner *person, login string) (*person, string) {
	owner.T.Helper()
	var link struct{ Secret string }
	owner.MustCall("make_link", object{"kind": "invite"}, &link)
	in, err := owner.At.HTTPClient("").SignUp(wait.Context(owner.T),
		client.NewAccount{Login: login, Password: testPassword, Name: login, Link: link.Secret})
	require.NoError(owner.T, err)
	return owner.At.Connect(owner.T, client.ConnectParams{Token: in.Token, Conversations: true}), in.Token
}

// matrixCaller is one column of the access matrix.
type matrixCaller struct {
	name    string
	socket  *person // nil: API keys have no WebSocket
	http    client.HTTP
	insider bool // may read the private room
}

// matrix is a server with the invitation-only room "vault", and the callers who try to use it.
type matrix struct {
	callers []matrixCaller
	ids     *strings.Replacer // fills in the placeholders of the rows
}

func newMatrix(t *testing.T) matrix {
	t.Helper()
	translator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/languages" {
			wire.WriteJSON(w, http.StatusOK, []object{{"code": "de"}})
			return
		}
		wire.WriteJSON(w, http.StatusOK,
			object{"translatedText": "hallo", "detectedLanguage": object{"language": "en"}})
	}))
	t.Cleanup(translator.Close)
	push := pushservice.New(t, nil)
	subscription, err := json.Marshal(push.Subscribe())
	require.NoError(t, err)
	const origin = "http://localhost" // passkeys need a host name
	s := inprocess.Start(t, func(cfg *server.Config) {
		cfg.Origins, cfg.AllowRequestsTo = []string{origin}, []string{push.Host()}
		scenario.TokensAndGuests(cfg)
		cfg.Transcription = new(fakestt.Engine).Settings()
		scenario.Unlimited(cfg)
		cfg.NoPreviews, cfg.Translator = true, translation.New(translator.URL, "", slog.New(slog.DiscardHandler))
	})
	host := firstOwner(t, s)
	vault := host.MustMakeRoom("vault",
		client.RoomSettings{Enter: new("invited"), Record: new("members"), Topic: new(accessmatrix.PrivateMark)})
	member, memberToken := signsUp(host, "member")
	banned, bannedToken := signsUp(host, "banned")
	bystander, _ := signsUp(host, "bystander")
	for _, p := range []*person{member, banned, bystander} {
		scenario.SetRole(host, "vault", p.User(), "speaker")
	}
	bystander.In("vault")

	upload := func(name, content string) string {
		id, err := s.HTTPClient(host.Hello.Resume).Upload(t.Context(), name, strings.NewReader(content))
		require.NoError(t, err)
		return id
	}
	var picture bytes.Buffer
	// Without compression the image is larger than its thumbnail, and so gets one.
	require.NoError(t, (&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&picture,
		image.NewGray(image.Rect(0, 0, 1000, 1000))))
	file := upload(accessmatrix.PrivateMark+".png", picture.String())
	host.MustCall(
		"post",
		object{
			"conversation": vault.Conversation,
			"text":         accessmatrix.PrivateMark + " plans",
			"files":        []string{file},
		},
		nil,
	)
	var added struct{ Sound struct{ ID string } }
	host.MustCall(
		"add_sound",
		object{
			"room":  "vault",
			"file":  upload("horn.wav", testclient.Wave(440, time.Second/10)),
			"name":  accessmatrix.PrivateMark,
			"emoji": "📯",
		},
		&added,
	)

	// The banned user starts the recording, and so owns its file.
	host.WithSlots("vault", 2)
	banned.In("vault").MustCall("record", object{"recording": true, "transcript": true}, nil)
	host.Voice.Say(25, testclient.Loud, true)
	host.MustCall("record", object{"recording": false}, nil)
	recording := testclient.Await(host, "post", func(e client.PostEvent) bool {
		return len(e.Post.Files) > 0 && e.Post.Files[0].Recording != nil
	}).Post.Files[0]
	scenario.SetRole(host, "vault", banned.User(), "banned")
	banned.WantClosed(4003)

	s.Header = http.Header{"Origin": {origin}}
	guest := s.Connect(t, client.ConnectParams{Name: "Guest", Conversations: true})
	bot, spareBot := host.MustMakeBot("Bot"), host.MustMakeBot("Spare")
	var link struct{ ID string }
	host.MustCall("make_link", object{"kind": "invite"}, &link)
	require.NotEmpty(t, link.ID)
	byToken := func(name, token string, insider bool) matrixCaller {
		return matrixCaller{
			name,
			s.Connect(t, client.ConnectParams{Token: token, Conversations: true}),
			s.HTTPClient(token),
			insider,
		}
	}
	key := s.HTTPClient("")
	key.Key = testclient.TestKey.Flag()
	require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Token: key.Key}), "an API key opens no WebSocket")
	remark := bystander.MustPost(vault.Conversation, accessmatrix.PrivateMark+" remark")
	return matrix{
		callers: []matrixCaller{
			{name: "guest", socket: guest, http: s.HTTPClient(guest.Hello.Resume)},
			byToken("member", memberToken, true),
			byToken("banned", bannedToken, false),
			byToken("token user", testclient.Token(t, "token-user", testclient.Grants{"list": true}), false),
			byToken("bot", bot.Token, false),
			{name: "API key", http: key, insider: true},
		},
		ids: strings.NewReplacer(
			"CONVERSATION",
			vault.Conversation,
			"FILE",
			file,
			"RECORDING",
			recording.ID,
			"SOUND",
			added.Sound.ID,
			"BYSTANDER",
			bystander.User(),
			"SPARE_BOT",
			spareBot.Bot.ID,
			"LINK",
			link.ID,
			"SUBSCRIPTION",
			string(
				subscription,
			),
			"REMARK",
			fmt.Sprint(remark.Seq),
			"NOW",
			fmt.Sprint(time.Now().UnixMilli()),
		),
	}
}

// TestAccessMatrix runs every method and route as every kind of caller, over WebSocket and HTTP.
// Besides the status, it checks that no response or notification shows an outsider anything of the
// private room.
func TestAccessMatrix(t *testing.T) {
	t.Parallel()
	m := newMatrix(t)
	methods := make(map[string]wire.Flags)
	for _, topic := range protocol(t) {
		for _, method := range topic.Methods {
			methods[method.Name] = method.Flags
		}
	}
	for _, row := range accessmatrix.Rows() {
		for i, c := range m.callers {
			marks, isMethod := methods[row.Name]
			if !isMethod {
				code, body := m.request(t, c, row)
				m.check(t, row, c, "HTTP", row.Want[i], code, body)
				continue
			}
			params := json.RawMessage(m.ids.Replace(cmp.Or(row.Params, "{}")))
			var result json.RawMessage
			if c.socket != nil {
				code := errorCode(t, c.socket.Call(wait.Context(t), row.Name, params, &result))
				m.check(t, row, c, "WebSocket", row.Want[i], code, string(result))
			}
			want := row.Want[i]
			switch {
			case c.name == "guest":
				want = 401
			case marks.Has(wire.NeedsConnection):
				want = 409
			}
			result = nil
			code := errorCode(t, c.http.Call(wait.Context(t), row.Name, params, &result))
			m.check(t, row, c, "HTTP", want, code, string(result))
		}
	}
	for _, c := range m.callers {
		if c.insider {
			continue
		}
		for _, n := range c.socket.Notifications() {
			assert.NotRegexp(
				t,
				accessmatrix.PrivateMark+"|vault",
				string(n.Params),
				"the notification %s to the %s",
				n.Method,
				c.name,
			)
		}
	}
}

// request sends the row's HTTP request, and returns the status of an error, or 0 and the body.
func (m matrix) request(t *testing.T, c matrixCaller, row accessmatrix.Row) (code int, body string) {
	t.Helper()
	verb, path, _ := strings.Cut(row.Name, " ")
	header := http.Header{
		"Content-Type":  {"application/json"},
		"Tus-Resumable": {"1.0.0"},
		"Upload-Length": {"1"},
		"Upload-Offset": {"0"},
	}
	if verb == http.MethodPatch {
		header.Set("Content-Type", "application/offset+octet-stream")
	}
	if c.name == "guest" && !strings.HasPrefix(path, "/v1/files") {
		c.http.Token = c.socket.Hello.Guest
	}
	answer, err := c.http.Request(wait.Context(t), verb, m.ids.Replace(cmp.Or(row.Path, path)),
		io.NopCloser(strings.NewReader(row.Params)), header)
	if verb == http.MethodHead && err != nil && strings.HasSuffix(err.Error(), "404 Not Found") {
		return http.StatusNotFound, "" // without a body, the client has no error code
	}
	if err != nil {
		return errorCode(t, err), ""
	}
	defer func() { require.NoError(t, answer.Body.Close()) }()
	content, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	return 0, string(content)
}

// errorCode returns the code of a protocol error, and 0 for nil. Other errors fail the test.
func errorCode(t *testing.T, err error) int {
	t.Helper()
	if refused, is := errors.AsType[*client.Error](err); is {
		return refused.Code
	}
	require.NoError(t, err)
	return 0
}

func (m matrix) check(
	t *testing.T,
	row accessmatrix.Row,
	c matrixCaller,
	transport string,
	want, code int,
	body string,
) {
	t.Helper()
	what := row.Name + " " + row.Path + row.Params + " by the " + c.name + " over " + transport
	if code != want {
		t.Errorf("%s: got %d, want %d", what, code, want)
	}
	if !c.insider {
		assert.NotContains(t, body, accessmatrix.PrivateMark, what)
		assert.NotContains(t, body, m.ids.Replace("RECORDING"), what)
	}
	if row.Private != "" && code == 0 {
		assert.Equal(t, c.insider, strings.Contains(body, m.ids.Replace(row.Private)), "%s: %q in %.500q", what,
			row.Private, body)
	}
}

func TestAccessMatrixCoversTheProtocol(t *testing.T) {
	t.Parallel()
	rows := accessmatrix.Rows()
	for _, topic := range protocol(t) {
		var names []string
		for _, method := range topic.Methods {
			names = append(names, method.Name)
		}
		for _, route := range topic.Routes {
			names = append(names, route.Pattern)
		}
		for _, name := range names {
			assert.True(t, slices.ContainsFunc(rows, func(row accessmatrix.Row) bool { return row.Name == name }),
				"add a row for %q to test/helpers/accessmatrix", name)
		}
	}
}
