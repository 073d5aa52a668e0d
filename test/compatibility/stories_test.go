package compatibility

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

// A story is a scene with a cast of its own, which is played once. It reports whether the release behaves as its name
// says. It runs against every release, so whatever the first one lacks must be a call, not a must.
type story func(c *community) bool

// holds is the recorded value of a story.
const holds = "yes"

func probeStories(t *testing.T, b binary, o *observer) {
	c := newCommunity(t, b)
	all := restoredStories()
	maps.Copy(all, correctedStories())
	for _, name := range slices.Sorted(maps.Keys(all)) {
		c.openRoom(c.unique("room"), "link", c.bystander)
		o.note(name, holds, all[name](c))
	}
}

// all reports whether each of a user's requests succeeds.
func (c *community) all(u *user, requests ...string) bool {
	for _, request := range requests {
		if _, ok := c.call(u, request); !ok {
			return false
		}
	}
	return true
}

// shows reports whether a request succeeds with a result that has a text.
func (c *community) shows(u *user, request, text string) bool {
	result, ok := c.call(u, request)
	return ok && strings.Contains(result, c.expand(text))
}

// cast makes a user the value of a placeholder.
func (c *community) cast(placeholder string, u *user) *user {
	c.values[placeholder] = u.id
	return u
}

// restoredStories worked in v0.1.0, and were refused by v0.2.0.
func restoredStories() map[string]story {
	return map[string]story{
		"a host creates 251 invitations": func(c *community) bool {
			host := c.tokenUser(c.unique("host"), testclient.Grants{"role": "host"})
			return c.all(c.owner, `make_room {"name":"NAME","enter":"members"}`) &&
				c.all(host, slices.Repeat([]string{`invite {"room":"NAME"}`}, 251)...)
		},
		"a second connection joins the call that the first has placed": func(c *community) bool {
			name := c.unique("caller")
			control, media := c.tokenUser(name, nil), c.tokenUser(name, nil)
			callee := c.cast("CALLEE", c.tokenUser(c.unique("callee"), nil))
			c.values["CALL"] = c.field(control, `call {"to":"CALLEE","media":"audio"}`, "id")
			c.values["CALL_ROOM"] = c.field(callee, `answer {"call":"CALL","accept":true}`, "room")
			return c.all(media, `join {"room":"CALL_ROOM"}`, `hangup {"call":"CALL"}`)
		},
		"the next user of an empty room is not in the last one's recording": func(c *community) bool {
			next := c.tokenUser(c.unique("next"), nil)
			return c.all(
				c.owner,
				"leave",
				`make_room {"name":"NAME"}`,
				`join {"room":"NAME"}`,
				`record {"recording":true}`,
				"leave",
			) &&
				!c.shows(next, `join {"room":"NAME"}`, `"recording":`)
		},
		"a host keeps the role through her own group": func(c *community) bool {
			host := c.cast("HOST", c.account(c.unique("host"), "member"))
			return c.all(c.owner, setRole("HOST", "host"), `change_group {"group":"GROUP","add":["HOST"]}`) &&
				c.all(host, `set_room_group {"room":"ROOM","group":"GROUP","role":"host"}`,
					`set_room_role {"room":"ROOM","user":"HOST"}`, `room_people {"room":"ROOM"}`)
		},
	}
}

// correctedStories are wrong results of v0.2.0. See corrections.
func correctedStories() map[string]story {
	return map[string]story{
		"a purge deletes in a room that excludes the moderator": func(c *community) bool {
			author := c.cast("AUTHOR", c.account(c.unique("author"), "member"))
			c.values["CLOSED"] = c.field(
				author,
				`make_room {"name":"NAME","enter":"invited","excludeModerators":true}`,
				"conversation",
			)
			return c.all(author, `post {"conversation":"CLOSED","text":"hello"}`) &&
				c.shows(c.moderator, `purge_messages {"user":"AUTHOR","since":0}`, `"deleted":1`)
		},
		"a paused newcomer changes a room's title": func(c *community) bool {
			newcomer := c.account(c.unique("newcomer"), "member")
			defer c.call(c.owner, `pause_newcomers {"paused":false}`)
			return c.all(newcomer, `make_room {"name":"NAME"}`) && c.all(c.owner, `pause_newcomers {"paused":true}`) &&
				c.all(newcomer, `change_room {"room":"NAME","title":"Spam"}`)
		},
		"a private room takes a user who refuses group chats": func(c *community) bool {
			shy := c.cast("SHY", c.account(c.unique("shy"), "member"))
			return c.all(shy, `set_privacy {"refuseGroups":true}`) && c.all(
				c.bystander,
				`make_room {"name":"NAME","enter":"invited"}`,
				`set_room_role {"room":"NAME","user":"SHY","role":"speaker"}`,
			)
		},
		"a mention reaches a user outside the token's contacts": func(c *community) bool {
			sender := c.tokenUser(c.unique("sender"), testclient.Grants{"contacts": []string{}})
			return c.shows(sender, `post {"conversation":"CONVERSATION","text":"hi","mentions":["TOKEN_USER"]}`,
				`"mentions":["TOKEN_USER"]`)
		},
		"a token that whispers within its room writes to a user who has left": func(c *community) bool {
			sender := c.tokenUser(c.unique("sender"), testclient.Grants{"whisper": "room"})
			c.must(sender, `join {"room":"ROOM"}`)
			c.values["CHAT"] = c.field(sender, `open_conversation {"users":["BYSTANDER"],"name":"Two"}`, "id")
			return c.all(c.bystander, "leave") && c.all(sender, `post {"conversation":"CHAT","text":"hello"}`)
		},
		"a token for one room looks up any user": func(c *community) bool {
			grants := testclient.Grants{"room": "elsewhere", "whisper": "room", "call": false, "list": false}
			return c.shows(c.tokenUser(c.unique("user"), grants), `people {"users":["OWNER"]}`, "OWNER")
		},
		"a whisper is stored by dropping an earlier one of its sender": func(c *community) bool {
			c.values["ABSENT"] = c.unique("absent")
			whispers := slices.Repeat([]string{`whisper {"to":"ABSENT","text":"hello"}`}, 1001)
			return c.all(c.tokenUser(c.unique("sender"), nil), whispers...)
		},
		"a promoted room loses its listen link": func(c *community) bool {
			return c.all(c.owner, "leave", `join {"room":"NAME"}`, `set_listen_link {"room":"NAME","enabled":true}`,
				`make_room {"name":"NAME"}`) && !c.shows(c.owner, `broadcast_settings {"room":"NAME"}`, "listenToken")
		},
		"a guest who signs up loses the room of their invitation": func(c *community) bool {
			c.must(c.owner, `make_room {"name":"NAME","enter":"invited"}`)
			token := c.field(c.owner, `invite {"room":"NAME"}`, "token")
			if token == "0" { // the first release has no such invitations
				return false
			}
			guest := &user{http: c.HTTPClient("")}
			guest.socket = c.Connect(c.t, client.ConnectParams{Token: token, Name: "Guest", Conversations: true})
			c.call(c.owner, `room_access {"room":"NAME"}`) // waits until the use is stored
			account := fmt.Sprintf(`{"login":%q,"password":"correct horse","name":"Guest","resume":%q,"link":%q}`,
				c.unique("guest"), guest.socket.Hello.Resume, c.field(c.owner, `make_link {"kind":"invite"}`, "secret"))
			return c.fetch(guest, http.MethodPost, "/v1/account/sign_up", account) &&
				!c.all(guest, `open_conversation {"room":"NAME"}`)
		},
		"a call to a busy user leaves no trace": func(c *community) bool {
			first := c.tokenUser(c.unique("first"), nil)
			busy := c.cast("BUSY", c.tokenUser(c.unique("busy"), nil))
			c.values["CALL"] = c.field(first, `call {"to":"BUSY","media":"audio"}`, "id")
			c.values["DIRECT"] = c.field(c.bystander, `open_conversation {"user":"BUSY"}`, "id")
			isRefused := c.all(busy, `answer {"call":"CALL","accept":true}`) &&
				!c.all(c.bystander, `call {"to":"BUSY","media":"audio"}`)
			return isRefused && !c.eventuallyShows(busy, `posts {"conversation":"DIRECT"}`, `"missed"`)
		},
	}
}

// eventuallyShows is like shows for what the server stores in the background. It waits a second for a release that
// never does.
func (c *community) eventuallyShows(u *user, request, text string) bool {
	for range 100 {
		if c.shows(u, request, text) {
			return true
		}
		time.Sleep(10 * time.Millisecond)
	}
	return false
}
