package access

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestPrivateRoomReachesOnlyWhomAGroupChatWould(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		at, boss := unchecked(s), newOwner(t, s)
		ann, shy := newAccount(t, at, "ann", ""), newAccount(t, at, "shy", "")
		shy.must("set_privacy", object{"refuseGroups": true})
		acme := newTokenUser(t, at, "acme:ada", testclient.Grants{"contacts": []string{"acme:*"}})
		colleague, stranger := newTokenUser(t, at, "acme:bob", nil), newTokenUser(t, at, "other:eve", nil)
		adds := func(by, other *user) bool {
			room := fmt.Sprint("room", time.Now().UnixMilli())
			time.Sleep(time.Second)
			by.must("make_room", object{"name": room, "enter": "invited"})
			return by.call("set_room_role", object{"room": room, "user": other.id, "role": speaker}).ok()
		}
		assert.False(t, adds(ann, shy))
		assert.True(t, adds(boss, shy))
		assert.False(t, adds(acme, stranger))
		assert.True(t, adds(acme, colleague))

		open := acme.must("make_room", object{"name": tea}).field("room", "conversation")
		mentions := func(text string) bool {
			acme.must("post", object{"conversation": open, "text": text, "mentions": []string{stranger.id}})
			time.Sleep(spread)
			return hasReceived(&member{user: stranger}, text)
		}
		assert.False(t, mentions("first"))
		stranger.must("open_conversation", object{"room": tea})
		assert.True(t, mentions("second"))
	})
}

func TestWhisperScopeHoldsInGroupChatsAndEdits(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := newTokenUser(t, unchecked(s), "ada", testclient.Grants{"whisper": "room"})
		bob := newTokenUser(t, unchecked(s), "bob", nil)
		ada.must("join", object{"room": tea})
		bob.must("join", object{"room": tea})
		open := func(u *user, with object) string {
			return u.must("open_conversation", with).field("conversation", "id")
		}
		direct := open(ada, object{"user": bob.id})
		own := open(ada, object{"users": []string{bob.id}, "name": "Hers"})
		his := open(bob, object{"users": []string{ada.id}, "name": "His"})
		for _, id := range []string{direct, own} {
			ada.must("post", object{"conversation": id, "text": "hi"})
		}
		bob.must("leave", object{})

		for _, id := range []string{direct, own} {
			assert.Equal(t, http.StatusForbidden, ada.call("post", object{"conversation": id, "text": "hi"}).Code)
			assert.Equal(
				t,
				http.StatusForbidden,
				ada.call("edit", object{"conversation": id, "seq": 1, "text": "ho"}).Code,
			)
		}
		assert.Equal(
			t,
			http.StatusForbidden,
			ada.call("change_conversation", object{"conversation": own, "name": "Hey"}).Code,
		)
		ada.must("post", object{"conversation": his, "text": "he has asked for it"})
	})
}

func TestTokenLooksUpOnlyUsersThatItCanMeet(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		at, boss := unchecked(s), newOwner(t, s)
		boss.must("make_room", object{"name": tea})
		ada := newTokenUser(
			t,
			at,
			"ada",
			testclient.Grants{"room": tea, "whisper": "room", "call": false, "list": false},
		)
		bob := newTokenUser(t, at, "bob", nil)
		time.Sleep(spread)
		finds := func() bool { return ada.must("people", object{"users": []string{bob.id}}).field("people") != "[]" }
		assert.False(t, finds())
		ada.must("open_conversation", object{"room": tea})
		bob.must("open_conversation", object{"room": tea})
		assert.True(t, finds())
	})
}

func TestPausedNewcomerPublishesNoText(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		boss := newOwner(t, s)
		eve := newAccount(t, unchecked(s), "eve", "")
		eve.must("make_room", object{"name": tea, "enter": "invited"})
		eve.must("join", object{"room": tea})
		boss.must("pause_newcomers", object{"paused": true})
		for _, request := range []struct {
			method string
			params object
		}{
			{"change_room", object{"room": tea, "title": "Spam"}},
			{"change_room", object{"room": tea, "enter": "members"}},
			{"set_room_role", object{"room": tea, "user": boss.id, "role": speaker}},
			{"invite", object{"room": tea}},
			{"change_account", object{"about": "spam"}},
			{"send_caption", object{"text": "spam"}},
		} {
			assert.Contains(t, eve.call(request.method, request.params).Message, "paused newcomers", request)
		}
		eve.must("update", object{"muted": false})
		eve.must("change_room", object{"room": tea, "slowMode": 5})
	})
}

func TestServerWidePurgeSparesARoomThatExcludesTheModerator(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		boss := newOwner(t, s)
		ann, mod := newAccount(t, unchecked(s), "ann", ""), newAccount(t, unchecked(s), "mod", "")
		boss.must("change_person", object{"user": mod.id, "role": "moderator"})
		for _, room := range []object{{"name": "open"}, {"name": tea, "enter": "invited", "excludeModerators": true}} {
			ann.must(
				"post",
				object{"conversation": ann.must("make_room", room).field("room", "conversation"), "text": "hi"},
			)
		}
		assert.Equal(t, "1", mod.must("purge_users", object{"users": []string{ann.id}, "since": 0}).field("deleted"))
		assert.Equal(t, []string{"ann: hi"}, postsIn(ann, tea))
		assert.Equal(t, "1", boss.must("purge_messages", object{"user": ann.id, "since": 0}).field("deleted"))
	})
}

func TestAccessListsAMemberWhoseGiverIsBanned(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		boss := newOwner(t, s)
		ann, bob := newAccount(t, unchecked(s), "ann", ""), newAccount(t, unchecked(s), "bob", "")
		boss.must("make_room", object{"name": tea, "enter": "invited"})
		boss.must("set_room_role", object{"room": tea, "user": ann.id, "role": host})
		ann.must("set_room_role", object{"room": tea, "user": bob.id, "role": speaker})
		boss.must("set_room_role", object{"room": tea, "user": ann.id, "role": banned})
		assert.Regexp(
			t,
			`"name":"bob"[^}]*}[^}]*"suspended":true`,
			boss.must("room_access", object{"room": tea}).field("readers"),
		)
	})
}
