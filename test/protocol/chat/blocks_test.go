package chat

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestBlockDropsEveryKindOfMention(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, s *fileServer) {
		ben, ada, cy := moderator(t, s.Endpoint, "ben"), s.user("ada").Person, s.user("cy").Person
		id := ben.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		team, err := ben.MakeGroup(t.Context(), "Team", "ada", "cy")
		require.NoError(t, err)
		require.Zero(t, unreadMentions(ada, "tea")+unreadMentions(cy, "tea"))
		require.NoError(t, ada.Block(t.Context(), "ben"))

		for _, mentions := range [][]string{{"*"}, {team.Mention()}, {"ada", "cy"}} {
			ben.MustPost(id, mentions[0], mentions...)
			require.True(t, cy.WantPost(mentions[0]).Mentioned)
			seen := ada.WantPost(mentions[0])
			require.False(t, seen.Mentioned)
			require.Subset(t, []string{"cy"}, seen.Mentions)
		}
		seq := ben.MustPost(id, "plain").Seq
		for _, p := range []*person{ada, cy} {
			require.NoError(t, p.MarkRead(t.Context(), id, seq))
		}
		_, err = ben.Edit(t.Context(), id, seq, "edited", []string{"*"})
		require.NoError(t, err)
		require.Equal(t, []int{0, 1}, []int{unreadMentions(ada, "tea"), unreadMentions(cy, "tea")})
		ben.MustPost(id, "again", "*")
		require.Equal(t, []int{0, 2}, []int{unreadMentions(ada, "tea"), unreadMentions(cy, "tea")})
		for i, post := range historyOf(ada, id) {
			require.Equal(t, i+1, post.Seq)
			require.False(t, post.Mentioned)
		}
	})
}

func TestBlockDropsTypingAndReactionsOnAllNodes(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensOnly, func(t *testing.T, a, b *inprocess.Server) {
		ada, ben, cy := a.Reader(t, "ada"), b.Reader(t, "ben"), a.Reader(t, "cy")
		id := cy.MustOpenConversation(client.OpenParams{Users: []string{"ada", "ben"}}).ID
		direct := ben.MustOpenConversation(client.OpenParams{User: "ada"}).ID
		ada.MustPost(id, "hello")
		require.NoError(t, ada.Block(t.Context(), "ben"))

		require.Equal(t, 403, ben.ErrorCode("post", map[string]any{"conversation": direct, "text": "hi"}))
		_, err := ben.React(t.Context(), id, 1, "👎", false)
		require.NoError(t, err)
		ben.MustCall("typing", map[string]any{"conversation": id}, nil)
		ben.MustPost(id, "last")
		ada.WantPost("last")
		testclient.Await(cy, "typing", func(e client.TypingEvent) bool { return e.User.ID == "ben" })
		require.Empty(t, testclient.Received[client.TypingEvent](ada, "typing"))
		require.Len(t, testclient.Received[client.PostEvent](ada, "post"), 1)
		for _, e := range testclient.Received[client.ConversationEvent](ada, "conversation") {
			require.NotEqual(t, direct, e.Conversation.ID)
		}
		require.Empty(t, historyOf(ada, id)[0].Reactions)
		require.Len(t, historyOf(cy, id)[0].Reactions, 1)
	})
}

func TestBotGetsNoCommandsFromBlockedUser(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		link, err := s.Node.FirstOwner(t.Context())
		require.NoError(t, err)
		ada := s.Owner(t, link)
		bot := s.Connect(t, client.ConnectParams{Token: ada.MustMakeBot("Dice").Token})
		require.NoError(t, bot.SetCommands(t.Context(), map[string]string{"roll": "Rolls dice"}))
		id := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		seq := bot.MustPost(id, "[Roll](/roll)").Seq
		ada.MustPost(id, "/roll")
		require.Len(t, testclient.Received[client.CommandEvent](bot, "command"), 1)
		require.NoError(t, bot.Block(t.Context(), ada.User()))
		ada.MustPost(id, "/roll")
		require.Equal(
			t,
			403,
			ada.ErrorCode("press", map[string]any{"conversation": id, "seq": seq, "command": "/roll"}),
		)
		require.Len(t, testclient.Received[client.CommandEvent](bot, "command"), 1)
	})
}

func TestBlockedMessageDoesNotMoveAGroupUp(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, s *fileServer) {
		ada, ben, cy := s.user("ada").Person, s.user("ben").Person, s.user("cy").Person
		group := cy.MustOpenConversation(client.OpenParams{Users: []string{"ada", "ben"}}).ID
		direct := cy.MustOpenConversation(client.OpenParams{User: "ada"}).ID
		require.NoError(t, ada.Block(t.Context(), "ben"))
		first := cy.MustPost(group, "first")
		for cy.MustPost(direct, "second").Time <= first.Time {
			time.Sleep(time.Millisecond) // until the times differ
		}
		ben.MustPost(group, "blocked")

		type listed struct {
			ID     string
			LastAt int64
			Latest struct{ Text string }
		}
		var list struct{ Conversations []listed }
		ada.MustCall("conversations", object{}, &list)
		require.Len(t, list.Conversations, 2)
		last := list.Conversations[1]
		require.Equal(t, []any{group, first.Time, "first"}, []any{last.ID, last.LastAt, last.Latest.Text})
		cy.MustCall("conversations", object{"conversation": group}, &list)
		require.Equal(t, "blocked", list.Conversations[0].Latest.Text)
	})
}
