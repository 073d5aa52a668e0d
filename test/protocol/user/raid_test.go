package user

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// ownedOnEachDatabase runs a test on SQLite in virtual time, where no purge runs out of time, and on PostgreSQL.
func ownedOnEachDatabase(t *testing.T, test func(t *testing.T, s *accountServer, owner *person)) {
	t.Helper()
	t.Parallel()
	t.Run("sqlite", func(t *testing.T) {
		inprocess.Test(t, unlimited, func(t *testing.T, node *inprocess.Server) {
			s := own(t, node)
			test(t, s, s.ada())
		})
	})
	t.Run("postgres", func(t *testing.T) {
		db := database.Open(t, storage.Location{Postgres: database.PostgresURL(t)})
		s := serve(t, func(cfg *server.Config) { cfg.Storage, cfg.Unlimited = db, true })
		test(t, s, s.ada())
	})
}

func TestAccountsAreListedByJoinDateAndInvite(t *testing.T) {
	ownedOnEachDatabase(t, func(t *testing.T, s *accountServer, owner *person) {
		var old, public struct{ ID, Secret string }
		owner.MustCall("make_link", object{"kind": "invite", "uses": 2}, &old)
		s.browser().signUp("zed", old.Secret)
		later := time.Now().Add(time.Millisecond)
		wait.Until(t, "the next invite is newer", func() bool { return time.Now().After(later) })
		owner.MustCall("make_link", object{"kind": "invite", "uses": 2}, &public)
		s.browser().signUp("bob", public.Secret)
		s.browser().signUp("max", public.Secret)
		s.browser().signUp("cyd", old.Secret)

		var page struct {
			Accounts []struct {
				Login  string
				Invite struct{ ID, Creator string }
			}
		}
		list := func(params object) (logins []string) {
			page.Accounts = nil
			owner.MustCall("accounts", params, &page)
			for _, a := range page.Accounts {
				logins = append(logins, a.Login)
			}
			return logins
		}
		require.Equal(t, []string{"ada", "bob", "cyd", "max", "zed"}, list(object{}))
		require.Equal(t, []string{"cyd", "max", "bob", "zed", "ada"}, list(object{"order": "joined"}))
		require.Equal(t, []string{"zed", "ada"}, list(object{"order": "joined", "after": "bob"}))
		require.Equal(t, []string{"max", "bob", "cyd", "zed", "ada"}, list(object{"order": "invite"}))
		require.Equal(t, []string{"cyd", "zed", "ada"}, list(object{"order": "invite", "after": "bob"}))
		require.Equal(t, []string{"bob", "max"}, list(object{"invite": public.ID}), "the link is used up")
		require.Equal(t, struct{ ID, Creator string }{public.ID, "The ada"}, page.Accounts[0].Invite)
		require.Equal(t, []string{"max"}, list(object{"invite": public.ID, "search": "m"}))
		require.Equal(t, old.ID, auditLog(owner, object{"action": "account.created"})[0].Details["invite"])
	})
}

func (s *accountServer) reader(owner *person, login string) *person {
	b, _ := s.member(owner, login)
	return b.connect(client.ConnectParams{Conversations: true})
}

func visiblePosts(p *person, conversation string) (shown []client.Post) {
	var page struct{ Posts []client.Post }
	p.MustCall("posts", object{"conversation": conversation, "skipPurged": true}, &page)
	return slices.DeleteFunc(page.Posts, func(post client.Post) bool { return post.Purged })
}

func TestRaidIsBannedWithEverythingItDid(t *testing.T) {
	ownedOnEachDatabase(t, func(t *testing.T, s *accountServer, owner *person) {
		ctx := t.Context()
		mod, ben := s.staff(owner, "mod", "moderator"), s.reader(owner, "ben")
		x, y := s.reader(owner, "xx"), s.reader(owner, "yy")
		raiders := []string{x.User(), y.User()}
		tea := owner.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		ben.MustOpenConversation(client.OpenParams{Room: "tea"})
		rules := ben.MustPost(tea, "rules")
		since := time.UnixMilli(rules.Time + 1)
		wait.Until(t, "the period begins", func() bool { return time.Now().After(since) })
		for _, p := range []*person{ben, x, y} {
			p.MustCall("react", object{"conversation": tea, "seq": rules.Seq, "emoji": "👍"}, nil)
		}
		x.MustCall("change_account", object{"name": "Insult", "about": "Scam"}, nil)
		begin := func(by *person, with client.OpenParams, answered bool) string {
			id := by.MustOpenConversation(with).ID
			if by.MustPost(id, "scam"); answered {
				ben.MustPost(id, "who is this?")
			}
			return id
		}
		group := client.OpenParams{Users: []string{ben.User(), y.User()}}
		unanswered := []string{begin(x, client.OpenParams{User: ben.User()}, false), begin(x, group, false)}
		y.MustPost(unanswered[1], "it works")
		direct, chat := begin(y, client.OpenParams{User: ben.User()}, true), begin(x, group, true)
		spam, bulk := 4, strings.HasSuffix(t.Name(), "sqlite")
		if bulk {
			spam = 320 // more than are sent one by one
		}
		for i := range spam {
			[]*person{x, y}[i%2].MustPost(tea, "spam", ben.User())
		}

		for user, code := range map[string]int{owner.User(): 403, mod.User(): 400, "unknown": 404} {
			require.Equal(t, code, mod.ErrorCode("ban_accounts", object{"users": []string{x.User(), user}}))
		}
		require.Zero(t, x.ErrorCode("ping", object{}), "a refused request bans nobody")
		mod.MustCall("ban_accounts", object{"users": raiders, "resetProfile": true}, nil)
		result, err := mod.PurgeUsers(ctx, raiders, "", since)
		require.NoError(t, err)
		require.Equal(t, client.PurgeResult{Deleted: spam + 1}, result)

		testclient.Await(ben, "post", func(e client.PostEvent) bool { return e.Post.Seq == spam+1 && e.Post.Purged })
		if bulk {
			testclient.Await(
				ben,
				"posts_purged",
				func(e struct{ Conversation string }) bool { return e.Conversation == tea },
			)
		}
		shown := visiblePosts(ben, tea)
		require.Len(t, shown, 1)
		require.Equal(t, []client.Reaction{{Emoji: "👍", Count: 1, Users: []string{ben.User()}}}, shown[0].Reactions)
		require.Len(t, visiblePosts(ben, chat), 1)
		require.Equal(t, "scam", visiblePosts(ben, direct)[0].Text, "an answered direct conversation stays")
		listed, err := ben.Conversations(ctx)
		require.NoError(t, err)
		require.Len(t, listed, 3)
		for _, c := range listed {
			require.NotContains(t, unanswered, c.ID)
			require.Equal(t, []any{0, 0, ben.User()}, []any{c.Unread, c.Mentions, c.Latest.From.ID})
		}
		var banned struct{ Accounts []client.Account }
		mod.MustCall("accounts", object{"state": "disabled"}, &banned)
		require.Len(t, banned.Accounts, 2)
		require.Equal(t, []string{"xx", ""}, []string{banned.Accounts[0].Name, banned.Accounts[0].About})
		for _, action := range []string{"user.banned", "message.purged"} {
			entries := auditLog(owner, object{"action": action})
			require.Len(t, entries, 2)
			require.ElementsMatch(t, raiders, []string{entries[0].Target.ID, entries[1].Target.ID})
		}
	})
}

func TestModeratorsRemoveReactionsAndResetAName(t *testing.T) {
	ownedOnEachDatabase(t, func(t *testing.T, s *accountServer, owner *person) {
		ann, ben := s.reader(owner, "ann"), s.reader(owner, "ben")
		tea := owner.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		seq := owner.MustPost(tea, "news").Seq
		for _, emoji := range []string{"👍", "💩", "🎉"} {
			for _, p := range []*person{ann, ben} {
				p.MustCall("react", object{"conversation": tea, "seq": seq, "emoji": emoji}, nil)
			}
		}
		_, err := ann.RemoveReactions(t.Context(), tea, seq, "", ben.User())
		testclient.WantError(t, err, 403)
		for _, step := range []struct {
			emoji, user string
			counts      []int
		}{
			{"", "unknown", []int{2, 2, 2}},
			{"👍", ann.User(), []int{1, 2, 2}},
			{"💩", "", []int{1, 2}},
			{"", ben.User(), []int{1}},
			{"", "", nil},
		} {
			post, err := owner.RemoveReactions(t.Context(), tea, seq, step.emoji, step.user)
			require.NoError(t, err)
			var counts []int
			for _, r := range post.Reactions {
				counts = append(counts, r.Count)
			}
			require.Equal(t, step.counts, counts, step)
		}

		ann.MustPost(tea, "hello")
		owner.MustCall("change_person", object{"user": ann.User(), "resetProfile": true}, nil)
		ann.MustPost(tea, "again")
		for _, post := range visiblePosts(ben, tea)[1:] {
			require.Equal(t, "ann", post.From.Name)
		}
	})
}

func TestMembersRefusePrivateConversations(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		mod := s.Member(t, "mod", testclient.Grants{"admin": true})
		ann, friend, stranger := s.Reader(t, "ann"), s.Reader(t, "friend"), s.Reader(t, "stranger")
		ann.MustPost(ann.MustOpenConversation(client.OpenParams{User: "friend"}).ID, "hi")
		group := stranger.MustOpenConversation(client.OpenParams{Users: []string{"friend"}, Name: "g"}).ID
		direct := stranger.MustOpenConversation(client.OpenParams{User: "ann"}).ID
		attempts := func() []int {
			return []int{
				stranger.ErrorCode("post", object{"conversation": direct, "text": "scam"}),
				stranger.ErrorCode("whisper", object{"to": "ann", "text": "scam"}),
				stranger.ErrorCode("open_conversation", object{"users": []string{"ann", "friend"}}),
				stranger.ErrorCode("change_conversation", object{"conversation": group, "add": []string{"ann"}}),
			}
		}
		require.NoError(t, ann.SetPrivacy(t.Context(), true, true))
		testclient.Await(ann, "user_state", func(s client.UserState) bool { return s.RefuseDirect && s.RefuseGroups })
		require.Equal(t, []int{403, 403, 403, 403}, attempts())
		for _, p := range []*person{friend, mod} {
			p.MustPost(p.MustOpenConversation(client.OpenParams{User: "ann"}).ID, "hello")
		}
		ann.MustCall("set_privacy", object{"refuseGroups": false}, nil)
		require.Equal(t, []int{403, 403, 0, 0}, attempts())

		ann.MustCall("change_conversation", object{"conversation": group, "leave": true, "stayOut": true}, nil)
		require.Equal(t, 403, attempts()[3])
		stranger.MustCall("change_conversation", object{"conversation": group, "remove": []string{"ann"}}, nil)
		require.Equal(t, 403, attempts()[3], "a removal does not end it")
		database.Exec(t, s.DB, `UPDATE removed_members SET stays_out_until = $1`, time.Now().UnixMilli())
		require.NoError(t, ann.SetPrivacy(t.Context(), false, false))
		require.Equal(t, []int{0, 0, 0, 0}, attempts())
	})
}
