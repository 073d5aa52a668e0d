package access

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
)

// postsIn returns a room's stored messages as "author: text", or for a system message as "author: change".
func postsIn(u *user, room string) (lines []string) {
	u.t.Helper()
	id := u.must("open_conversation", object{"room": room}).field("conversation", "id")
	var posts []struct {
		From    struct{ Name string }
		Text    string
		Readers struct{ Change string }
	}
	require.NoError(u.t, json.Unmarshal([]byte(u.must("posts", object{"conversation": id}).field("posts")), &posts))
	for _, p := range posts {
		lines = append(lines, p.From.Name+": "+cmp.Or(p.Readers.Change, p.Text))
	}
	return lines
}

// cohosted is the ephemeral room tea on two nodes, whose second host has created all kinds of links.
type cohosted struct {
	boss, ann               *user
	key, link, invited, pin string
	at                      testclient.Endpoint
	db                      *storage.DB
}

func withCohostedRoom(t *testing.T, test func(t *testing.T, r cohosted)) {
	t.Helper()
	inprocess.TestPair(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		withPhones(cfg)
		cfg.Guests = false
	}, func(t *testing.T, a, b *inprocess.Server) {
		r := cohosted{boss: newOwner(t, a), at: unchecked(b), db: a.DB}
		time.Sleep(spread)
		r.ann = newAccount(t, r.at, "ann", "")
		r.boss.must("join", object{"room": tea})
		r.ann.must("join", object{"room": tea})
		time.Sleep(spread)
		r.boss.must("moderate", object{"user": r.ann.id, "action": "role", "role": host})
		time.Sleep(spread)
		r.key = r.ann.must("create_stream_key", object{"room": tea, "name": "OBS"}).field("token")
		r.link = r.ann.must("set_listen_link", object{"room": tea, "enabled": true}).field("listenToken")
		r.invited = r.ann.must("invite", object{}).field("token")
		r.pin = r.ann.must("set_dial_in", object{"room": tea, "enabled": true}).field("pin")
		r.ann.must("chat", object{"text": "hello"})
		time.Sleep(time.Second)
		test(t, r)
	})
}

// working lists which of the room's links work.
func (r cohosted) working() (kinds []string) {
	time.Sleep(spread)
	bearer := func(token string) *user { return &user{t: r.boss.t, at: r.at, name: "stranger", token: token} }
	guest := bearer(r.invited)
	for kind, works := range map[string]bool{
		"key":        admitsStream(bearer(r.key), "whip"),
		"link":       admitsStream(bearer(r.link), "whep"),
		"invitation": guest.connect().ok() && guest.call("open_conversation", object{"room": tea}).ok(),
		"pin":        r.boss.must("dial_in", object{"room": tea}).field("pin") == r.pin,
	} {
		if works {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

func TestPromotedRoomKeepsItsLinksWhileTheirCreatorIsNotDemoted(t *testing.T) {
	all := []string{"key", "link", "invitation", "pin"}
	for name, c := range map[string]struct {
		params object
		want   []string
	}{
		"an open room":            {object{"name": tea}, all},
		"a private one":           {object{"name": tea, "enter": "invited"}, nil},
		"a private one, if asked": {object{"name": tea, "enter": "invited", "keepLinks": true}, all},
	} {
		t.Run(name, func(t *testing.T) {
			withCohostedRoom(t, func(t *testing.T, r cohosted) {
				require.Empty(t, r.boss.must("make_room", c.params).field("incomplete"))
				assert.ElementsMatch(t, c.want, r.working())
				r.ann.must("leave", object{})
				r.boss.must("leave", object{})
				time.Sleep(time.Minute)
				assert.ElementsMatch(t, c.want, r.working(), "after the room was empty")

				r.boss.must("set_room_role", object{"room": tea, "user": r.ann.id, "role": speaker})
				assert.Empty(t, r.working())
			})
		})
	}
}

func TestKeepingALinksCreatorAsASpeakerDoesNotChangeWhetherItWorks(t *testing.T) {
	for name, c := range map[string]struct {
		loseHostRole func(r cohosted)
		want         []string
	}{
		"by leaving and returning": {
			loseHostRole: func(r cohosted) {
				r.ann.must("leave", object{})
				r.ann.must("join", object{"room": tea})
			},
			want: []string{"key", "link", "invitation", "pin"},
		},
		"by a demotion": {
			loseHostRole: func(r cohosted) {
				r.boss.must("moderate", object{"user": r.ann.id, "action": "role", "role": speaker})
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withCohostedRoom(t, func(t *testing.T, r cohosted) {
				c.loseHostRole(r)
				time.Sleep(spread)
				r.boss.must("make_room", object{
					"name": tea, "enter": "invited", "keepParticipants": true, "keepLinks": true,
				})
				assert.ElementsMatch(t, c.want, r.working())
				require.Equal(t, "speaker", r.ann.must("join", object{"room": tea}).field("participant", "role"))

				r.boss.must("set_room_role", object{"room": tea, "user": r.ann.id})
				assert.Empty(t, r.working(), "after their removal")
			})
		})
	}
}

func TestPromotedRoomKeepsItsChatOnRequest(t *testing.T) {
	for name, c := range map[string]struct {
		params object
		want   []string
	}{
		"by default": {object{"name": tea}, []string{"ann: again"}},
		"on request": {
			object{"name": tea, "keepChat": true, "announceReaders": true},
			[]string{"ann: hello", "boss: promoted", "ann: again"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withCohostedRoom(t, func(t *testing.T, r cohosted) {
				require.Empty(t, r.boss.must("make_room", c.params).field("incomplete"))
				r.ann.must("chat", object{"text": "again"})
				time.Sleep(spread)
				assert.Equal(t, c.want, postsIn(r.boss, tea))
				assert.Equal(
					t,
					len(c.want) > 1,
					hasReceived(&member{user: r.ann}, "permanent, with its earlier messages"),
				)
			})
		})
	}
}

// refuseMessages makes the disk seem full to each new message, until the returned function is called.
func refuseMessages(t *testing.T, db *storage.DB) (repair func()) {
	t.Helper()
	database.Exec(t, db, `CREATE TABLE ballast (data)`)
	database.Exec(t, db, `PRAGMA max_page_count = 2000`)
	database.Exec(t, db, `CREATE TRIGGER fill BEFORE INSERT ON posts
		BEGIN INSERT INTO ballast VALUES (zeroblob(20000000)); END`)
	return func() { database.Exec(t, db, `DROP TRIGGER fill`) }
}

func TestPromotionOutlastsAnOutageAndItsCaller(t *testing.T) {
	withCohostedRoom(t, func(t *testing.T, r cohosted) {
		r.ann.must("chat", object{"text": "second"})
		time.Sleep(spread)
		repair := refuseMessages(t, r.db)

		refusal := r.boss.call("make_room", object{"name": tea, "keepChat": true, "announceReaders": true})
		require.Equal(t, http.StatusServiceUnavailable, refusal.Code, refusal)
		require.NoError(t, r.boss.session.Close(1001, "reload"))
		time.Sleep(time.Second)
		repair()
		time.Sleep(5 * time.Second)

		assert.Equal(t, []string{"ann: hello", "ann: second", "boss: promoted"}, postsIn(r.ann, tea))
	})
}

func TestDeletingAPromotedRoomDeletesItsEarlierChat(t *testing.T) {
	withCohostedRoom(t, func(t *testing.T, r cohosted) {
		r.boss.must("make_room", object{"name": tea, "keepChat": true})
		r.boss.must("remove_room", object{"room": tea})
		time.Sleep(spread)
		for _, u := range []*user{r.boss, r.ann} {
			assert.Equal(t, "[]", u.must("history", object{}).field("messages"), u.name)
		}
	})
}

func TestParticipantWhoMayStayResumesOnAnotherNode(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		boss := newOwner(t, a)
		for i := range 4 { // rooms of either node
			name, guest := fmt.Sprint("room", i), newUser(t, unchecked(a), "gus", "")
			boss.must("make_room", object{"name": name})
			guest.must("join", object{"room": name})
			boss.must("change_room", object{"room": name, "enter": "invited"})
			time.Sleep(spread)
			guest.session = scenario.Resume(b, guest.session)
			guest.must("join", object{"room": name})
			guest.must("leave", object{})
			time.Sleep(spread)
			assert.Equal(t, http.StatusForbidden, guest.session.ErrorCode("join", object{"room": name}))
		}
	})
}

func TestKeptChatIsNotUnread(t *testing.T) {
	withCohostedRoom(t, func(t *testing.T, r cohosted) {
		r.boss.must("make_room", object{"name": tea, "keepChat": true, "announceReaders": true})
		time.Sleep(spread)
		unread := func(u *user) string {
			return u.must("open_conversation", object{"room": tea}).field("conversation", "unread")
		}
		assert.Equal(t, "0", unread(r.boss))
		assert.Equal(t, "1", unread(r.ann), "only the system message")
	})
}

func TestPrivatePromotionKeepsParticipantsOnRequest(t *testing.T) {
	withCohostedRoom(t, func(t *testing.T, r cohosted) {
		bob, eve := newAccount(t, r.at, "bob", ""), newAccount(t, r.at, "eve", "")
		bob.must("join", object{"room": tea})
		time.Sleep(spread)
		r.boss.must("make_room", object{
			"name": tea, "enter": "invited", "removeUnadmitted": true, "keepParticipants": true, "keepChat": true,
		})
		time.Sleep(time.Minute)
		bob.must("leave", object{})
		r.ann.must("leave", object{})

		assert.Equal(t, "speaker", bob.must("join", object{"room": tea}).field("participant", "role"))
		assert.Equal(t, "host", r.ann.must("join", object{"room": tea}).field("participant", "role"))
		assert.False(t, eve.call("open_conversation", object{"room": tea}).ok())
	})
}

func TestInvitedGuestOfAPromotedRoomHasOneWayIn(t *testing.T) {
	withCohostedRoom(t, func(t *testing.T, r cohosted) {
		guest := newUser(t, r.at, "gus", r.invited)
		guest.must("join", object{"room": tea})
		time.Sleep(spread)
		r.boss.must("make_room", object{
			"name": tea, "enter": "invited", "removeUnadmitted": true, "keepParticipants": true, "keepLinks": true,
		})
		time.Sleep(spread)
		require.True(t, guest.isConnected())
		assert.NotContains(t, r.boss.must("room_people", object{"room": tea}).field("people"), guest.id)

		r.boss.must("set_room_role", object{"room": tea, "user": guest.id, "role": speaker})
		r.boss.must("set_room_role", object{"room": tea, "user": guest.id})
		time.Sleep(spread)
		require.False(t, guest.isConnected())
		assert.False(t, guest.connect().ok() && guest.call("open_conversation", object{"room": tea}).ok())
	})
}

func TestResumeKeepsARoleThatOnlyNewJoinersLack(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		boss := newOwner(t, a)
		time.Sleep(spread)
		ann, bob := newAccount(t, unchecked(b), "ann", ""), newAccount(t, unchecked(b), "bob", "")
		for _, u := range []*user{boss, ann, bob} {
			u.must("join", object{"room": tea})
		}
		boss.must("moderate", object{"user": ann.id, "action": "role", "role": host})
		time.Sleep(spread)
		boss.must("make_room", object{"name": tea})
		time.Sleep(spread)
		boss.must("change_room", object{"room": tea, "speak": "hosts"})
		time.Sleep(spread)

		for u, want := range map[*user]role{ann: host, bob: speaker} {
			u.session = scenario.Resume(a, u.session)
			assert.EqualValues(t, want, u.must("join", object{"room": tea}).field("participant", "role"), u.name)
			u.must("leave", object{})
			assert.Equal(t, "listener", u.must("join", object{"room": tea}).field("participant", "role"), u.name)
		}
	})
}

func TestPromotionDuringAPartitionIsIncomplete(t *testing.T) {
	inprocess.TestSplittablePair(t, scenario.TokensAndGuests,
		func(t *testing.T, network *simnet.Network, a, b *inprocess.Server) {
			boss := newOwner(t, a)
			boss.must("join", object{"room": tea})
			newUser(t, unchecked(b), "gus", "").must("join", object{"room": tea})
			network.Split(map[string]int{"b": 1})
			time.Sleep(20 * time.Second)
			assert.Equal(t, "true", boss.must("make_room", object{"name": tea, "keepChat": true}).field("incomplete"))
			network.Split(nil)
		})
}

func TestRoleFromAVisitIsMarked(t *testing.T) {
	withCohostedRoom(t, func(t *testing.T, r cohosted) {
		r.boss.must("make_room", object{"name": tea})
		r.boss.must("moderate", object{"user": r.ann.id, "action": "role", "role": listener})
		time.Sleep(spread)
		isMarked := func(method, list string) bool {
			return strings.Contains(r.boss.must(method, object{"room": tea}).field(list), `"visitOnly":true`)
		}
		assert.True(t, isMarked("room_access", "readers"))
		assert.True(t, isMarked("room_people", "people"))

		r.boss.must("set_room_role", object{"room": tea, "user": r.ann.id, "role": listener})
		assert.False(t, isMarked("room_access", "readers"))
		assert.False(t, isMarked("room_people", "people"))
	})
}

func TestChangesOfReadersGetALineInTheChat(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		boss := newOwner(t, s)
		ann, bob := newAccount(t, unchecked(s), "ann", ""), newAccount(t, unchecked(s), "bob", "")
		group := boss.must("make_group", object{"name": "Team"}).field("group", "id")
		for _, announces := range []bool{false, true} {
			room := fmt.Sprint("room-", announces)
			boss.must("make_room", object{"name": room, "announceReaders": announces})
			boss.must("change_room", object{"room": room, "enter": "invited", "excludeModerators": true})
			boss.must("set_room_role", object{"room": room, "user": ann.id, "role": speaker})
			boss.must("set_room_role", object{"room": room, "user": ann.id, "role": host}) // she reads it already
			boss.must("set_room_role", object{"room": room, "user": ann.id})
			bob.must("accept_invitation", object{"token": boss.must("invite", object{"room": room}).field("token")})
			bob.must("leave_room", object{"room": room})
			boss.must("set_room_group", object{"room": room, "group": group, "role": speaker})
		}
		assert.Empty(t, postsIn(boss, "room-false"))
		assert.Equal(t, []string{
			"boss: enter", "boss: moderators_excluded", "boss: added", "boss: removed", "bob: joined", "bob: left",
			"boss: group_added",
		}, postsIn(boss, "room-true"))

		chat := ann.must("open_conversation", object{"users": []string{boss.id}, "name": "Plans"}).
			field("conversation", "id")
		ann.must("change_conversation", object{"conversation": chat, "add": []string{bob.id}, "announce": true})
		read := func() string { return boss.must("posts", object{"conversation": chat}).field("posts") }
		assert.Contains(t, read(), "Added bob")
		assert.False(t, ann.call("delete", object{"conversation": chat, "seq": 1}).ok(), "she hides it")

		newKey(t, unchecked(s)).must("remove_account", object{"user": bob.id})
		time.Sleep(time.Minute)
		assert.NotContains(t, read(), "bob")
	})
}

func TestNarrowingSaysWhatHasEnded(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		boss := newOwner(t, s)
		boss.must("make_room", object{"name": tea, "enter": "members"})
		kept, ended := boss.must("invite", object{"room": tea}), boss.must("invite", object{"room": tea})
		boss.must("set_listen_link", object{"room": tea, "enabled": true})
		assert.Empty(t, boss.must("change_room", object{"room": tea, "topic": "Tea"}).field("ended"))

		r := boss.must("change_room", object{"room": tea, "enter": "invited", "keepGrants": []string{kept.field("id")}})
		assert.Contains(t, r.field("ended"), ended.field("id"))
		assert.Contains(t, r.field("ended"), `"listen_link"`)
		assert.NotContains(t, r.field("ended"), kept.field("id"))
		assert.Equal(t, "true", r.field("endedInvitations"))
	})
}
