package access

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/chat/translation"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// world is a server with an actor in one situation.
type world struct {
	situation

	t     *testing.T
	at    testclient.Endpoint
	actor *user
	boss  *user // an owner, who stays outside the room
	peer  *user // a bot, who is a speaker in the room

	values map[string]string // of the probes' placeholders
	serial int
	last   response // of the latest probe

	agreement agreement
}

// testWorld runs a parallel test in a new world.
func testWorld(t *testing.T, s situation, test func(w *world)) {
	t.Helper()
	// The translator's cache has a goroutine that never ends, so it cannot be created on virtual time.
	unused := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(unused.Close)
	translator := translation.New(unused.URL, "", slog.New(slog.DiscardHandler))
	inprocess.Test(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		scenario.Unlimited(cfg)
		withPhones(cfg)
		cfg.Origins = []string{origin}
		cfg.Transcription = new(fakestt.Engine).Settings()
		cfg.Translator = translator
	}, func(t *testing.T, server *inprocess.Server) {
		server.Header = http.Header{"Origin": {origin}}
		w := &world{situation: s, t: t, at: unchecked(server), boss: newOwner(t, server)}
		w.furnish()
		w.introduceActor()
		w.restrict()
		test(w)
	})
}

// origin is a host name, which passkeys need.
const origin = "http://localhost"

// expand fills in placeholders. $new is different each time.
func (w *world) expand(text string) string {
	return os.Expand(text, func(name string) string {
		if name == "new" {
			w.serial++
			return "new" + strconv.Itoa(w.serial)
		}
		value, known := w.values[name]
		require.True(w.t, known, "placeholder %s", name)
		return value
	})
}

func (w *world) params(text string) json.RawMessage {
	return json.RawMessage("{" + w.expand(text) + "}")
}

func (w *world) must(by *user, method, params string) response {
	w.t.Helper()
	return by.must(method, w.params(params))
}

func (w *world) upload(by *user, name, content string) string {
	w.t.Helper()
	id, err := w.at.HTTPClient(by.token).Upload(w.t.Context(), name, strings.NewReader(content))
	require.NoError(w.t, err)
	return id
}

// furnish creates the rooms, and the users and things at which probes are aimed.
func (w *world) furnish() {
	offer, err := json.Marshal(media.Offer(1))
	require.NoError(w.t, err)
	w.peer = newUser(w.t, w.at, "peer", w.boss.must("make_bot", object{"name": "peer"}).field("token"))
	w.values = map[string]string{
		"offer":  string(offer),
		"now":    strconv.FormatInt(time.Now().UnixMilli(), 10),
		"peer":   w.peer.id,
		"boss":   w.boss.id,
		"deputy": newAccount(w.t, w.at, "deputy", "").id,
		"member": newAccount(w.t, w.at, "member", "").id,
		"file":   w.upload(w.peer, "notes.txt", "notes"),
	}
	newTokenUser(w.t, w.at, "third", nil)
	newTokenUser(w.t, w.at, "chief", testclient.Grants{"admin": true})
	w.must(w.boss, "change_server", `"transcription":"members"`)
	w.must(w.boss, "change_person", `"user":"$deputy","role":"moderator"`)
	w.must(w.boss, "make_room", `"name":"garden","enter":"members"`)
	w.values["tea"] = w.must(w.boss, "make_room", `"name":"tea","enter":"invited"`).field("room", "conversation")
	w.values["team"] = w.must(w.boss, "make_group", `"name":"Team"`).field("group", "id")
	w.must(w.boss, "set_room_role", `"room":"tea","user":"$peer","role":"speaker"`)
	w.must(w.peer, "set_commands", `"commands":{"vote":""}`)
	w.must(w.peer, "post", `"conversation":"$tea","text":"Tea? [Yes](/vote yes)","files":["$file"]`)
}

func (w *world) introduceActor() {
	at := w.at.From("198.51.100.7") // decisions about a guest cover their address
	switch w.kind {
	case guest:
		w.actor = newUser(w.t, at, "actor", "")
	case invitedGuest:
		to := tea
		if w.role == outsider {
			to = "garden"
		}
		w.actor = newUser(w.t, at, "actor", w.boss.must("invite", object{"room": to}).field("token"))
	case bareToken:
		w.actor = newTokenUser(w.t, at, "actor", testclient.Grants{"whisper": "none", "call": false})
	case tokenUser, adminToken:
		w.actor = newTokenUser(w.t, at, "actor", testclient.Grants{"list": true, "admin": w.kind == adminToken})
	case account:
		w.actor = newAccount(w.t, at, "actor", "")
	case moderator, owner:
		w.actor = newAccount(w.t, at, "actor", "")
		w.boss.must("change_person", object{"user": w.actor.id, "role": w.kind})
	case bot:
		w.actor = newUser(w.t, at, "actor", w.boss.must("make_bot", object{"name": "actor"}).field("token"))
	case apiKey:
		w.actor = newKey(w.t, at)
		w.must(w.actor, "make_room", `"name":"backend"`) // makes the key a known user
	}
	w.values["actor"], w.values["token"] = w.actor.id, w.actor.token
	if w.role != outsider {
		appoints := w.boss
		if w.restriction == suspension {
			appoints = newTokenUser(w.t, w.at, "patron", nil)
			w.must(w.boss, "set_room_role", `"room":"tea","user":"patron","role":"host"`)
		}
		appoints.must("set_room_role", object{"room": tea, "user": w.actor.id, "role": w.role})
	}
	w.seat(w.role != outsider)

	open := func(by *user, params string) string {
		return w.must(by, "open_conversation", params).field("conversation", "id")
	}
	w.values["direct"] = open(w.peer, `"user":"$actor"`)
	w.values["group"] = open(w.peer, `"users":["$actor","third"],"name":"Theirs"`)
	w.must(w.peer, "post", `"conversation":"$direct","text":"hello"`)
	w.values["own"] = w.must(w.actor, "post", `"conversation":"$group","text":"mine"`).field("seq")
	if granted.and(members)(w.situation) {
		w.values["ownGroup"] = open(w.actor, `"users":["$member","third"],"name":"Mine"`)
	}
}

// seat reconnects the peer and the actor if need be, and puts the peer and perhaps the actor in the room.
func (w *world) seat(inside bool) {
	w.at.Settle()
	if !w.peer.isConnected() {
		require.True(w.t, w.peer.connect().ok())
	}
	w.must(w.peer, "join", `"room":"tea"`)
	if w.actor.isKey {
		return
	}
	if !w.actor.isConnected() && !w.actor.connect().ok() {
		return
	}
	if inside {
		w.must(w.actor, "join", `"room":"tea"`)
	} else {
		w.must(w.actor, "leave", "")
	}
}

// reseat restores who is in the room.
func (w *world) reseat() { w.seat(present(w.situation)) }

func (w *world) restrict() {
	switch w.restriction {
	case timeout:
		w.must(w.boss, "timeout", `"user":"$actor","duration":3600000`)
	case serverMute:
		w.must(w.boss, "moderate", `"room":"tea","user":"$actor","action":"server_mute"`)
	case textOnly:
		w.must(w.boss, "change_room", `"room":"tea","textOnly":true`)
	case roomBan:
		w.must(w.boss, "set_room_role", `"room":"tea","user":"$actor","role":"banned"`)
	case serverBan:
		if accounts(w.situation) {
			w.must(w.boss, "change_person", `"user":"$actor","state":"disabled"`)
		} else {
			w.must(w.boss, "ban_user", `"user":"$actor"`)
		}
	case block:
		w.must(w.peer, "block", `"user":"$actor"`)
	case suspension:
		w.must(w.boss, "timeout", `"user":"patron","duration":3600000`)
	case unrestricted:
	}
	w.reseat()
	require.Equal(w.t, w.restriction != serverBan && w.kind != apiKey, w.actor.isConnected())
}
