package user

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// community is a server whose owner, Ada, is on one node and whose members are on another, if there are two.
type community struct {
	*accountServer // the members' node

	owner *person
}

// inCommunity runs a test on one node with SQLite, and on two with PostgreSQL.
func inCommunity(t *testing.T, test func(t *testing.T, s community)) {
	t.Helper()
	t.Parallel()
	t.Run("sqlite", func(t *testing.T) {
		s := serve(t, unlimited)
		test(t, community{s, s.ada()})
	})
	t.Run("cluster", func(t *testing.T) {
		nodes := serveNodes(t, nil)
		test(t, community{nodes[1], nodes[0].ada()})
	})
}

// join signs up a member and connects them.
func (s community) join(login string) *person {
	s.t.Helper()
	b, _ := s.member(s.owner, login)
	return b.connect(client.ConnectParams{Conversations: true})
}

// counts returns the unread messages and mentions of each listed room.
func counts(p *person) map[string][2]int {
	p.T.Helper()
	all, err := p.Conversations(p.T.Context())
	require.NoError(p.T, err)
	byRoom := make(map[string][2]int)
	for _, c := range all {
		byRoom[c.Room] = [2]int{c.Unread, c.Mentions}
	}
	return byRoom
}

// inbox returns the texts of a user's mentions, with a star after the unread ones.
func inbox(p *person) (texts []string) {
	p.T.Helper()
	entries, err := p.Mentions(p.T.Context())
	require.NoError(p.T, err)
	for _, e := range entries {
		if e.Unread {
			e.Post.Text += "*"
		}
		texts = append(texts, e.Post.Text)
	}
	return texts
}

func TestMembersFollowRoomsTheyNeverOpened(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada, online, offline := s.owner, s.join("ben"), s.join("cy")
		require.Empty(t, counts(online))
		news := ada.MustMakeRoom("news", client.RoomSettings{}).Conversation
		ada.MustPost(news, "hello")
		testclient.Await(online, "conversation", func(e client.ConversationEvent) bool {
			return e.Conversation.ID == news && e.Conversation.Last == 1
		})
		ada.MustPost(news, "doors open", "*")
		require.True(t, online.WantPost("doors open").Mentioned)
		ada.MustPost(news, "and you", offline.User())
		require.Equal(t, [2]int{3, 1}, counts(online)["news"])
		require.Equal(t, [2]int{3, 2}, counts(offline)["news"])

		database.Exec(t, s.DB, `UPDATE posts SET at = at - 1000`)
		late := s.join("dee")
		ada.MustPost(news, "welcome")
		require.Equal(t, [2]int{1, 0}, counts(late)["news"], "only what came after the account")
		require.Empty(t, inbox(late))

		online.MustCall("change_conversation", object{"conversation": news, "leave": true}, nil)
		require.Empty(t, counts(online))
		ada.MustPost(news, "again")
		require.Equal(t, [2]int{1, 0}, counts(online)["news"])
	})
}

func TestFollowingBeginsAndEndsWithAccess(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada, ben, cy, dee := s.owner, s.join("ben"), s.join("cy"), s.join("dee")
		vault := ada.MustMakeRoom("vault", client.RoomSettings{Enter: new("invited")}).Conversation
		team, err := ada.MakeGroup(t.Context(), "Team")
		require.NoError(t, err)
		require.NoError(t, ada.SetRoomGroup(t.Context(), "vault", team.ID, "speaker"))
		ada.MustPost(vault, "secret", "*")
		require.Empty(t, counts(ben))
		require.Empty(t, inbox(ben))

		scenario.SetRole(ada, "vault", ben.User(), "speaker")
		ada.MustPost(vault, "for Ben", ben.User())
		_, err = ada.ChangeGroup(t.Context(), team.ID, client.GroupChange{Add: []string{cy.User()}})
		require.NoError(t, err)
		ada.MustPost(vault, "for both")
		require.Equal(t, [2]int{2, 1}, counts(ben)["vault"])
		require.Equal(t, [2]int{1, 0}, counts(cy)["vault"])
		require.Equal(t, "for Ben*", inbox(ben)[0])

		ben.MustCall("change_conversation", object{"conversation": vault, "notify": "nothing"}, nil)
		scenario.SetRole(ada, "vault", ben.User(), "")
		ada.MustPost(vault, "without Ben")
		require.Empty(t, counts(ben))
		require.Empty(t, inbox(ben))

		scenario.ChangeRoom(ada, "vault", client.RoomSettings{Enter: new("members")})
		ada.MustPost(vault, "for all")
		require.Equal(t, [2]int{1, 0}, counts(ben)["vault"])
		require.Equal(t, [2]int{3, 0}, counts(cy)["vault"])
		require.Equal(t, [2]int{1, 0}, counts(dee)["vault"])
		require.Equal(t, "nothing", ben.MustOpenConversation(client.OpenParams{Room: "vault"}).Notify)

		scenario.SetRole(ada, "vault", dee.User(), "banned")
		ada.MustPost(vault, "without Dee")
		scenario.SetRole(ada, "vault", dee.User(), "")
		require.Equal(t, [2]int{0, 0}, counts(dee)["vault"])
	})
}

func TestRoomSetToAllDeliversEveryMessage(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ben := s.join("ben")
		tea := s.owner.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		ben.MustCall("change_conversation", object{"conversation": tea, "notify": "all"}, nil)
		counts(ben)
		s.owner.MustPost(tea, "plain")
		require.False(t, ben.WantPost("plain").Mentioned)
	})
}

func TestMarkUnreadAndReadAll(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada, ben := s.owner, s.join("ben")
		other := s.browser().signedInAs("ben")
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		ada.MustPost(tea, "one")
		ada.MustPost(tea, "two", ben.User())
		ada.MustPost(ada.MustOpenConversation(client.OpenParams{User: ben.User()}).ID, "direct")
		require.NoError(t, ben.MarkAllRead(t.Context()))
		require.Equal(t, map[string][2]int{"tea": {}, "": {}}, counts(ben))
		require.Equal(t, []string{"two"}, inbox(ben))
		testclient.Await(other, "read", func(e client.ReadEvent) bool { return e.Conversation == tea && e.Seq == 2 })

		now, err := ben.MarkUnread(t.Context(), tea, 2)
		require.NoError(t, err)
		require.Equal(t, []int{1, 1, 1}, []int{now.Read, now.Unread, now.Mentions})
		require.Equal(t, []string{"two*"}, inbox(ben))
		require.Equal(t, client.ReadEvent{Conversation: tea, Seq: 1, Unread: 1, Mentions: 1, MarkedUnread: true},
			testclient.Await(other, "read", func(e client.ReadEvent) bool { return e.MarkedUnread }))
		for _, seq := range []int{0, 3} {
			require.Equal(t, 404, ben.ErrorCode("mark_unread", object{"conversation": tea, "seq": seq}))
		}
	})
}

func TestBlockedUsersLeaveNothingUnread(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada, ben, cy := s.owner, s.join("ben"), s.join("cy")
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		cy.MustPost(tea, "fine")
		ada.MustPost(tea, "before", ben.User())
		require.Equal(t, [2]int{2, 1}, counts(ben)["tea"])
		require.NoError(t, ben.Block(t.Context(), ada.User()))
		ada.MustPost(tea, "after", "*")
		require.Equal(t, [2]int{1, 0}, counts(ben)["tea"])
		require.Empty(t, inbox(ben))

		ada.MustPost(ada.MustMakeRoom("news", client.RoomSettings{}).Conversation, "plain")
		testclient.Await(ben, "conversation", func(e struct{ Conversation struct{ Recount bool } }) bool {
			return e.Conversation.Recount
		})
	})
}

func TestDeletionsReachMembersWhoNeverOpenedTheRoom(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada := s.owner
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		news := ada.MustMakeRoom("news", client.RoomSettings{}).Conversation
		ben, cy := s.join("ben"), s.join("cy")
		require.Len(t, counts(ben), 2)
		require.Len(t, counts(cy), 2)
		require.Zero(t, cy.ErrorCode("change_conversation", object{"conversation": tea, "notify": "all"}))
		ada.MustPost(tea, "oops")
		ada.MustPost(news, "oops")

		require.Zero(t, ada.ErrorCode("edit", object{"conversation": tea, "seq": 1, "text": "sorry"}))
		testclient.Await(cy, "post", func(e struct{ Post client.Post }) bool { return e.Post.Text == "sorry" })
		require.Zero(t, ada.ErrorCode("delete", object{"conversation": tea, "seq": 1}))
		require.Zero(t, ada.ErrorCode("purge_messages", object{"user": ada.User(), "room": "news", "since": 0}))
		testclient.Await(cy, "post", func(e struct{ Post client.Post }) bool { return e.Post.Deleted })
		stale := map[any]bool{tea: true, news: true}
		testclient.Await(ben, "conversation", func(e struct{ Conversation object }) bool {
			if e.Conversation["recount"] == true {
				delete(stale, e.Conversation["id"])
			}
			return len(stale) == 0
		})
		require.Equal(t, map[string][2]int{"tea": {}, "news": {}}, counts(ben))
	})
}

func TestEveryoneIsPushedToMembersWhoNeverOpenedTheRoom(t *testing.T) {
	t.Parallel()
	h := servePush(t, nil)
	ada := h.ada()
	phone, _ := h.member(ada, "ben")
	onPhone := h.subscribe(phone)
	ada.MustPost(ada.MustMakeRoom("vault", client.RoomSettings{Enter: new("invited")}).Conversation, "secret", "*")
	news := ada.MustMakeRoom("news", client.RoomSettings{}).Conversation
	ada.MustPost(news, "doors open", "*")
	require.Equal(t, map[string]push{onPhone: {Conversation: news, Seq: 1}}, h.next(1))
	phone.wantShown(client.Conversation{ID: news}, "doors open")
}
