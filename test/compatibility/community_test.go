package compatibility

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/pushservice"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

type object = map[string]any

// user is somebody's credentials and connection.
type user struct {
	id     string
	token  string // "" for a guest
	guest  string // the guest token, which keeps the ID
	http   client.HTTP
	socket *testclient.Person // nil for an API key
}

// community is a server that a script has set up, and so has its default settings. Requests to it are written as
// "method params". Words in capitals are placeholders, whose values are created when they are first used.
type community struct {
	server

	t                           *testing.T
	owner, moderator, bystander *user
	push                        *pushservice.Receiver
	values                      map[string]string // of the placeholders
	made                        int               // for unique names
}

func newCommunity(t *testing.T, b binary) *community {
	t.Helper()
	push := pushservice.New(t, nil)
	c := &community{t: t, push: push, values: make(map[string]string)}
	c.server = b.start(t, "--translate-url="+b.service, "--transcribe-url="+b.service,
		"--allow-requests-to="+push.Host(), "--origin=http://localhost")
	c.Header = http.Header{"Origin": {"http://localhost"}} // passkeys need a host name
	c.owner = c.signUp("owner", c.ownerLink(t))
	c.moderator, c.bystander = c.account("moderator", "moderator"), c.account("member", "member")
	return c
}

func (c *community) unique(name string) string {
	c.made++
	return name + strconv.Itoa(c.made)
}

func (c *community) signUp(login, link string) *user {
	in, err := c.HTTPClient("").SignUp(wait.Context(c.t),
		client.NewAccount{Login: login, Password: "correct horse", Name: login, Link: link})
	require.NoError(c.t, err)
	return c.withToken(in.Token)
}

func (c *community) account(login, role string) *user {
	u := c.signUp(login, c.field(c.owner, `make_link {"kind":"invite"}`, "secret"))
	c.must(c.owner, fmt.Sprintf(`change_person {"user":%q,"role":%q}`, u.id, role))
	return u
}

func (c *community) tokenUser(name string, grants testclient.Grants) *user {
	return c.withToken(testclient.Token(c.t, name, grants))
}

// withToken connects a user, or a guest for "".
func (c *community) withToken(token string) *user {
	u := &user{token: token, http: c.HTTPClient(token)}
	c.reconnect(u)
	return u
}

func (c *community) apiKey() *user {
	u := &user{id: "key:" + testclient.TestKey.ID, http: c.HTTPClient("")}
	u.http.Key = testclient.TestKey.Flag()
	return u
}

// reconnect gives a user a new session, which is in no room.
func (c *community) reconnect(u *user) {
	if u.http.Key != "" {
		return
	}
	if u.socket != nil {
		_ = u.socket.Call(wait.Context(c.t), "leave", object{}, nil) // they may have been removed
		u.socket.Abort()
	}
	params := client.ConnectParams{Token: u.token, Conversations: true, Moves: true}
	if u.token == "" {
		params.Name, params.Guest = "Guest", u.guest
	}
	u.socket = c.Connect(c.t, params)
	if u.id = u.socket.Hello.User.ID; u.token == "" {
		u.guest, u.http.Token = u.socket.Hello.Guest, u.socket.Hello.Resume
	}
}

// call sends a request over the user's WebSocket, if they have one, and reports whether it succeeded.
func (c *community) call(u *user, request string) (result string, ok bool) {
	if u.socket == nil {
		return c.callOverHTTP(u, request)
	}
	method, params, _ := strings.Cut(c.expand(request), " ")
	var raw json.RawMessage
	err := u.socket.Call(wait.Context(c.t), method, json.RawMessage(cmp.Or(params, "{}")), &raw)
	return string(raw), c.succeeded(u, request, err)
}

func (c *community) callOverHTTP(u *user, request string) (result string, ok bool) {
	method, params, _ := strings.Cut(c.expand(request), " ")
	var raw json.RawMessage
	err := u.http.Call(wait.Context(c.t), method, json.RawMessage(cmp.Or(params, "{}")), &raw)
	return string(raw), c.succeeded(u, request, err)
}

// fetch sends an HTTP request, and reports whether it succeeded.
func (c *community) fetch(u *user, verb, path, body string) bool {
	header := http.Header{
		"Content-Type": {"application/json"}, "Tus-Resumable": {"1.0.0"}, "Upload-Length": {"1"},
	}
	response, err := u.http.Request(wait.Context(c.t), verb, c.expand(path), strings.NewReader(body), header)
	if err != nil {
		return c.succeeded(u, verb+" "+path, err)
	}
	_, err = io.Copy(io.Discard, response.Body)
	require.NoError(c.t, errors.Join(err, response.Body.Close()))
	// A release that lacks the route responds with the web app.
	return !strings.HasPrefix(response.Header.Get("Content-Type"), "text/html")
}

// succeeded logs an error, which explains a lost result. A timeout fails the test, so that it is never recorded.
func (c *community) succeeded(u *user, request string, err error) bool {
	if err != nil {
		require.NotErrorIs(c.t, err, context.DeadlineExceeded, request)
		c.t.Logf("%s by %s: %v", request, u.id, err)
	}
	return err == nil
}

// must sends a request that every release allows.
func (c *community) must(u *user, request string) {
	_, ok := c.call(u, request)
	require.True(c.t, ok, request)
}

// field returns the first field of this name in a request's result, or "0" if the request fails. No object has that ID,
// so a release that cannot create something is recorded as refusing whatever needs it.
func (c *community) field(u *user, request, name string) string {
	result, _ := c.call(u, request)
	if found := regexp.MustCompile(`"` + name + `":"?([^",}]+)`).FindStringSubmatch(result); found != nil {
		return found[1]
	}
	return "0"
}

func (c *community) upload(name, content string) string {
	id, err := c.HTTPClient(c.owner.socket.Hello.Resume).Upload(wait.Context(c.t), name, strings.NewReader(content))
	require.NoError(c.t, err)
	return id
}

// openRoom makes a persistent room of the owner the ROOM of later requests, and forgets the other placeholders. The
// owner, the moderator and the bystander join it, and the owner writes its first message.
func (c *community) openRoom(name, enter string, caller *user) {
	c.values = map[string]string{
		"ROOM": name, "OWNER": c.owner.id, "MODERATOR": c.moderator.id, "BYSTANDER": c.bystander.id,
		"CALLER": caller.id,
	}
	for _, u := range []*user{c.owner, c.moderator, c.bystander, caller} {
		c.reconnect(u)
	}
	c.values["CONVERSATION"] = c.field(c.owner, `make_room {"name":"ROOM","enter":"`+enter+`"}`, "conversation")
	c.must(c.owner, `set_room_role {"room":"ROOM","user":"BYSTANDER","role":"speaker"}`)
	for _, u := range []*user{c.owner, c.moderator, c.bystander} {
		c.must(u, `join {"room":"ROOM"}`)
	}
	c.must(c.owner, `post {"conversation":"CONVERSATION","text":"plans"}`)
}

var placeholders = regexp.MustCompile(`\b[A-Z_]{3,}\b`)

func (c *community) expand(text string) string {
	return placeholders.ReplaceAllStringFunc(text, func(name string) string {
		if _, known := c.values[name]; !known {
			c.values[name] = c.create(name)
		}
		return c.values[name]
	})
}

// create returns the value of a placeholder. Any other word stands for itself.
func (c *community) create(placeholder string) string {
	switch placeholder {
	case "NAME":
		return c.unique("name")
	case "NOW":
		return strconv.FormatInt(time.Now().UnixMilli(), 10)
	case "ACCOUNT":
		return c.account(c.unique("account"), "member").id
	case "STAFF":
		return c.account(c.unique("staff"), "moderator").id
	case "TOKEN_USER":
		return c.tokenUser(c.unique("user"), nil).id
	case "ADMIN":
		return c.tokenUser(c.unique("admin"), testclient.Grants{"admin": true}).id
	case "SPARE_BOT":
		return c.field(c.owner, `make_bot {"name":"Spare"}`, "id")
	case "LINK":
		return c.field(c.owner, `make_link {"kind":"invite"}`, "id")
	case "GROUP":
		return c.field(c.owner, fmt.Sprintf(`make_group {"name":%q,"add":["BYSTANDER"]}`, c.unique("group")), "id")
	case "REMARK":
		return c.field(c.bystander, `post {"conversation":"CONVERSATION","text":"remark"}`, "seq")
	case "SUBSCRIPTION":
		subscription, err := json.Marshal(c.push.Subscribe())
		require.NoError(c.t, err)
		return string(subscription)
	case "SOUND":
		file := c.upload("horn.wav", testclient.Wave(440, time.Second/10))
		return c.field(c.owner, `add_sound {"room":"ROOM","file":"`+file+`","name":"Horn","emoji":"📯"}`, "id")
	case "FILE":
		var picture bytes.Buffer // without compression it is larger than its thumbnail, and so gets one
		encoder := png.Encoder{CompressionLevel: png.NoCompression}
		require.NoError(c.t, encoder.Encode(&picture, image.NewGray(image.Rect(0, 0, 1000, 1000))))
		file := c.upload("plan.png", picture.String())
		c.must(c.owner, `post {"conversation":"CONVERSATION","text":"","files":["`+file+`"]}`)
		return file
	}
	return placeholder
}
