package compatibility

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"hubbub/test/helpers/accessmatrix"
	"hubbub/test/helpers/testclient"
)

// caller is a kind of user whose rights are recorded.
type caller struct {
	name string
	// create returns nil if the release has no such user.
	create func(*community) *user
	// standing are the owner's requests about the caller in each room.
	standing []string
}

func assign(role string) string {
	return `set_room_role {"room":"ROOM","user":"CALLER","role":"` + role + `"}`
}

func callers() []caller {
	account := func(role string) func(*community) *user {
		return func(c *community) *user { return c.account("caller", role) }
	}
	token := func(grants testclient.Grants) func(*community) *user {
		return func(c *community) *user { return c.tokenUser("caller", grants) }
	}
	admin := token(testclient.Grants{"admin": true, "list": true})
	return []caller{
		{name: "guest", create: func(c *community) *user { return c.withToken("") }},
		{name: "member", create: account("member"), standing: []string{assign("speaker")}},
		{name: "banned", create: account("member"), standing: []string{assign("banned")}},
		{name: "host", create: account("member"), standing: []string{assign("host")}},
		{name: "muted-host", create: account("member"), standing: []string{
			assign("host"), `moderate {"room":"ROOM","user":"CALLER","action":"server_mute"}`,
		}},
		{name: "timed-out-host", create: account("member"), standing: []string{
			assign("host"), `timeout {"user":"CALLER","duration":3600000}`,
		}},
		{name: "moderator", create: account("moderator")},
		{name: "owner", create: account("owner")},
		{name: "token", create: token(testclient.Grants{"list": true})},
		{name: "admin-token", create: admin},
		{name: "banned-admin-token", create: admin, standing: []string{assign("banned")}},
		{name: "api-key", create: (*community).apiKey},
		{name: "bot", create: func(c *community) *user {
			if token := c.field(c.owner, `make_bot {"name":"Bot"}`, "token"); token != "0" {
				return c.withToken(token)
			}
			return nil
		}},
	}
}

// place opens a room, and gives the caller their standing in it. It returns false if the release has no such standing.
func (who caller) place(c *community, u *user, room, enter string) bool {
	c.openRoom(room, enter, u)
	for _, request := range who.standing {
		if strings.HasPrefix(request, "moderate") {
			c.must(u, `join {"room":"ROOM"}`)
		}
		if _, ok := c.call(c.owner, request); !ok {
			return false
		}
	}
	if len(who.standing) > 0 {
		c.reconnect(u)
	}
	return true
}

// overHTTP begins the probe of a method for a caller who has also tried it over a WebSocket.
const overHTTP = "over HTTP: "

// probeAccess runs the scenes and the access matrix as one caller. Each has a server of their own, so that they find
// what another would have deleted.
func probeAccess(t *testing.T, b binary, o *observer, who caller) {
	c := newCommunity(t, b)
	u := who.create(c)
	if u == nil {
		return
	}
	for _, s := range scenes() {
		if !who.place(c, u, c.unique("room"), "link") {
			return
		}
		o.note(s.name, who.name, s.play(c, u))
	}
	if !who.place(c, u, "vault", "invited") {
		return
	}
	c.expand("FILE SOUND REMARK")
	for _, row := range accessmatrix.Rows() {
		verb, pattern, isRoute := strings.Cut(row.Name, " ")
		if isRoute {
			path := cmp.Or(row.Path, pattern)
			o.note(strings.TrimSpace(verb+" "+path+" "+row.Params), who.name, c.fetch(u, verb, path, row.Params))
			continue
		}
		request := strings.TrimSpace(row.Name + " " + row.Params)
		_, ok := c.call(u, request)
		o.note(request, who.name, ok)
		if u.socket != nil {
			_, ok = c.callOverHTTP(u, request)
			o.note(overHTTP+request, who.name, ok)
		}
	}
}

// scene is something that the matrix cannot show, because it needs a state, a target of some rank, or a look at the
// result. It plays in a new room, which the caller joins if they can.
type scene struct {
	name     string
	given    []string // requests of the owner
	requests []string // the caller's
	then     []string // the owner's again
	// All requests must succeed, and the result of the last must have shows and lack hides.
	shows, hides string
}

func (s scene) play(c *community, u *user) bool {
	c.call(u, `join {"room":"ROOM"}`)
	var result string
	for i, request := range slices.Concat(s.given, s.requests, s.then) {
		by := u
		if i < len(s.given) || i >= len(s.given)+len(s.requests) {
			by = c.owner
		}
		var ok bool
		if result, ok = c.call(by, request); !ok {
			return false
		}
	}
	return strings.Contains(result, c.expand(s.shows)) &&
		(s.hides == "" || !strings.Contains(result, c.expand(s.hides)))
}
