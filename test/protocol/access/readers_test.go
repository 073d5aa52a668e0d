package access

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// accessPage is the result of room_access.
type accessPage struct {
	Everyone string
	Total    int
	Readers  []reader
	Grants   []grant
	Names    map[string]string

	Participants []struct{ ID string }
}

type reader struct {
	User                                 struct{ ID, Name string }
	Reason, Role, Rank, Group, By, Grant string
	Bot, Inactive, Protected, Suspended  bool
}

type grant struct {
	ID, Kind, Room, By string
	Uses               int
	LastUse, Expires   int64
	Suspended          bool
}

func decode[T any](t require.TestingT, r response) (result T) {
	require.NoError(t, json.Unmarshal(r.result, &result))
	return result
}

func (u *user) accessPage() accessPage {
	u.t.Helper()
	return decode[accessPage](u.t, u.must("room_access", object{"room": tea}))
}

func (p accessPage) reader(u *user) (found reader) {
	if i := slices.IndexFunc(p.Readers, func(r reader) bool { return r.User.ID == u.id }); i >= 0 {
		return p.Readers[i]
	}
	return found
}

func (p accessPage) covers(u *user) bool {
	return p.reader(u).Reason != "" || p.Everyone == "guests" || p.Everyone == "accounts" && !u.isGuest()
}

// working returns the IDs of the grants of a kind that are not suspended.
func (p accessPage) working(kind string) (ids []string) {
	for _, g := range p.Grants {
		if g.Kind == kind && !g.Suspended {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

func TestAccessPageNamesParticipantsWhomEveryoneCovers(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		member := newAccount(t, d.at, "member", "")
		for _, enter := range []string{"link", "members"} {
			d.boss.must("change_room", object{"room": tea, "enter": enter})
			member.must("join", object{"room": tea})
			require.Equal(t, []struct{ ID string }{{member.id}}, d.boss.accessPage().Participants, enter)
			member.must("leave", nil)
			require.Empty(t, d.boss.accessPage().Participants, enter)
		}
	})
}

func TestAccessPageMarksACreatorWhomTheCallerCannotRemove(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		other := newAccount(t, d.at, "other", "")
		d.host.must("make_room", object{"name": "nook", "enter": "invited", "protectCreator": true})
		d.host.must("set_room_role", object{"room": "nook", "user": other.id, "role": "host"})
		for _, viewer := range []*user{other, d.boss} {
			page := decode[accessPage](t, viewer.must("room_access", object{"room": "nook"}))
			removal := viewer.call("set_room_role", object{"room": "nook", "user": d.host.id, "role": nil})
			require.Equal(t, viewer == other, page.reader(d.host).Protected, viewer.name)
			require.Equal(t, viewer != other, removal.ok(), viewer.name)
			require.False(t, page.reader(other).Protected, viewer.name)
		}
	})
}

// readership is a community in which anything may happen to the ways into its room.
type readership struct {
	*community

	users       []*user // without the boss
	invitations []response
	listenToken string
}

// TestAccessPageMatchesWhoCanRead takes random steps that give and take access. After each, the list must name exactly
// the users who can read the room, and the invitations and listen link that work.
func TestAccessPageMatchesWhoCanRead(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		ended := withCommunity(t, func(c *community) { rt.Repeat(newReadership(c).steps()) })
		if rt.Failed() {
			rt.FailNow()
		}
		if ended != nil {
			panic(ended)
		}
	})
}

func newReadership(c *community) *readership {
	r := &readership{community: c}
	for _, m := range c.members[1:] {
		if m.isKey {
			continue
		}
		m.must("leave", nil) // a participant stays after `enter` has changed, and hears without reading
		r.users = append(r.users, m.user)
		if m.isAccount && m.rank == moderatorRank {
			r.users = append(
				r.users,
				newUser(c.t, c.elsewhere(), "bot", m.must("make_bot", object{"name": "bot"}).field("token")),
			)
		}
	}
	r.users = append(r.users, newAccount(c.t, c.elsewhere(), "eve", ""))
	c.boss.must("post", object{"conversation": c.posts, "text": "secret"})
	return r
}

func (r *readership) steps() map[string]func(*rapid.T) {
	anyone := func(t *rapid.T) *user { return r.users[rapid.IntRange(0, len(r.users)-1).Draw(t, "user")] }
	actor := func(t *rapid.T) *user {
		if rapid.Bool().Draw(t, "boss") {
			return r.boss.user
		}
		return anyone(t)
	}
	some := func(t *rapid.T) []string {
		ids := []string{}
		for _, g := range r.boss.accessPage().Grants {
			if rapid.Bool().Draw(t, g.Kind) {
				ids = append(ids, g.ID)
			}
		}
		return ids
	}
	one := func(t *rapid.T, label string, of ...any) any { return rapid.SampledFrom(of).Draw(t, label) }
	return map[string]func(*rapid.T){
		"": r.compare,
		"enter": func(t *rapid.T) {
			r.boss.must("change_room", object{
				"room": tea, "enter": one(t, "enter", "invited", "invited", "invited", "members", "link"),
				"excludeModerators": rapid.Bool().Draw(t, "exclude"), "keepGrants": some(t),
			})
		},
		"role": func(t *rapid.T) {
			role := one(t, "role", "host", "speaker", "banned", nil)
			actor(t).call("set_room_role", object{"room": tea, "user": anyone(t).id, "role": role})
		},
		"promote": func(t *rapid.T) {
			u, role := anyone(t), one(t, "role", "host", "host", "speaker", "listener")
			if u.isConnected() && u.call("join", object{"room": tea}).ok() {
				r.boss.call("moderate", object{"room": tea, "user": u.id, "action": "role", "role": role})
				u.call("leave", nil)
			}
		},
		"group": func(t *rapid.T) {
			r.boss.call(
				"change_group",
				object{"group": r.group, one(t, "change", "add", "remove").(string): []string{anyone(t).id}},
			)
		},
		"account": func(t *rapid.T) {
			change := one(
				t,
				"change",
				object{"state": "active"},
				object{"state": "disabled"},
				object{"role": "moderator"},
				object{"role": "member"},
			)
			u := anyone(t)
			params := object{"user": u.id}
			maps.Copy(params, change.(object))
			r.boss.call("change_person", params)
			if params["state"] != "active" || u.isConnected() {
				return
			}
			// Disabling has revoked their token.
			if u.name == "bot" {
				u.token = r.boss.must("change_bot", object{"user": u.id, "token": "new"}).field("token")
			} else if in, err := u.at.HTTPClient("").SignIn(r.t.Context(), u.name, password); err == nil {
				u.token = in.Token
			}
		},
		"invite": func(t *rapid.T) {
			if made := actor(t).call("invite", object{"room": tea}); made.field("token") != "" {
				r.invitations = append(r.invitations, made)
				guest := &user{t: r.t, at: r.elsewhere(), name: "guest", token: made.field("token")}
				if guest.connect().ok() {
					r.users = append(r.users, guest)
				}
			}
		},
		"listen link": func(t *rapid.T) {
			if made := actor(t).call("set_listen_link", object{"room": tea, "enabled": true}); made.ok() {
				r.listenToken = made.field("listenToken")
			}
		},
		"revoke": func(t *rapid.T) {
			actor(
				t,
			).call("revoke_grants", object{"room": tea, "grants": some(t), "invitations": one(t, "all", false, false, true)})
		},
		"adopt":    func(t *rapid.T) { actor(t).call("adopt_grants", object{"room": tea, "grants": some(t)}) },
		"sign out": func(t *rapid.T) { actor(t).call("sign_out_others", object{"keepGrants": some(t)}) },
	}
}

// reads reports whether a user can read the room in any way, and requires all ways to agree.
func (r *readership) reads(t *rapid.T, u *user) bool {
	if !u.isConnected() && !u.connect().ok() {
		if !u.isGuest() {
			return false
		}
		u = &user{t: u.t, at: u.at, name: u.name, guest: u.guest} // without their invitation
		if !u.connect().ok() {
			return false
		}
		defer u.session.MustLeave()
	}
	reads := u.call("posts", object{"conversation": r.posts}).ok()
	found := u.call("search", object{"text": "secret"})
	require.Equal(t, reads, strings.Contains(string(found.result), `"secret"`), "%s searches: %s", u.name, found)
	return reads
}

func (r *readership) compare(t *rapid.T) {
	time.Sleep(spread)
	for _, u := range r.users {
		reads := r.reads(t, u)
		page := r.boss.accessPage()
		if listed := page.reader(u); listed.Inactive || listed.Suspended {
			require.False(t, reads, "%s reads, and is listed as kept out: %+v", u.name, listed)
			continue
		}
		if !reads && page.reader(u).Reason == "" && page.Everyone != "" {
			continue // an open room does not list whom it keeps out
		}
		require.Equal(t, reads, page.covers(u), "%s (%s) reads, and is listed as %+v", u.name, u.id, page.reader(u))
	}
	page := r.boss.accessPage()
	for _, made := range r.invitations {
		guest := &user{t: r.t, at: r.elsewhere(), name: "newcomer", token: made.field("token")}
		admitted := guest.connect().ok()
		if admitted {
			require.True(t, r.reads(t, guest))
			guest.session.MustLeave()
		}
		require.Equal(t, admitted, slices.Contains(page.working("invitation"), made.field("id")), "%+v", page)
	}
	player := &user{t: r.t, at: r.elsewhere(), token: r.listenToken}
	plays := r.listenToken != "" && player.request(http.MethodGet, "/v1/listen/tea/events", "").ok()
	require.Equal(t, plays, len(page.working("listen_link")) == 1, "%+v", page)
}
