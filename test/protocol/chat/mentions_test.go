package chat

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestGroupMentionHidesMembersFromOtherUsers(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, s *fileServer) {
		mod, ada, cy := moderator(t, s.Endpoint, "mod"), s.user("ada").Person, s.user("cy").Person
		s.user("ben")
		id := mod.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		team, err := mod.MakeGroup(t.Context(), "Team", "ada", "ben", "mod")
		require.NoError(t, err)
		unreadMentions(cy, "tea")
		mod.MustPost(id, "hi", team.Mention())
		for _, seen := range []client.Post{ada.WantPost("hi"), historyOf(ada, id)[0]} {
			require.Equal(t, []any{true, []string{team.Mention(), "ada"}}, []any{seen.Mentioned, seen.Mentions})
		}
		for _, seen := range []client.Post{cy.WantPost("hi"), historyOf(cy, id)[0]} {
			require.Equal(t, []any{false, []string{team.Mention()}}, []any{seen.Mentioned, seen.Mentions})
		}
		require.Equal(t, 1, unreadMentions(ada, "tea"))

		require.NoError(t, ada.MarkRead(t.Context(), id, 1))
		edited, err := mod.Edit(t.Context(), id, 1, "ho", historyOf(mod, id)[0].Mentions)
		require.NoError(t, err)
		require.Equal(t, []string{team.Mention()}, edited.Mentions)
		require.Zero(t, unreadMentions(ada, "tea"), "she was mentioned before")

		mod.MustCall(
			"delete",
			map[string]any{"conversation": id, "seq": mod.MustPost(id, "oops", team.Mention()).Seq},
			nil,
		)
		require.Zero(t, unreadMentions(ada, "tea"))
	})
}

func TestGroupMentionListsMembersForModeratorsAndBots(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		author, mod := moderator(t, s.Endpoint, "author"), moderator(t, s.Endpoint, "mod")
		ada, cy := s.Reader(t, "ada"), s.Reader(t, "cy")
		s.Reader(t, "ben")
		backend := s.HTTPClient("")
		backend.Key = testclient.TestKey.Flag()
		var made client.MadeBot
		require.NoError(t, backend.Call(t.Context(), "make_bot", map[string]any{"name": "Pager"}, &made))
		bot := s.Connect(t, client.ConnectParams{Token: made.Token, Conversations: true})
		team, err := author.MakeGroup(t.Context(), "Team", "ada", "ben", "cy")
		require.NoError(t, err)
		cy.MustCall("block", map[string]any{"user": "author"}, nil)

		room := author.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		mod.In("tea")
		bot.In("tea")
		private := author.MustOpenConversation(client.OpenParams{Users: []string{ada.User(), "mod", bot.User()}}).ID
		for id, want := range map[string][]string{room: {team.Mention(), "ada", "ben"}, private: {team.Mention(), "ada"}} {
			author.MustPost(id, "in "+id, team.Mention())
			for _, reader := range []*person{mod, bot} {
				require.Equal(t, want, reader.WantPost("in "+id).Mentions)
				require.Equal(t, want, historyOf(reader, id)[0].Mentions)
			}
		}
	})
}

func TestStoredListOfGroupMembersIsShortened(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		mod, ada := moderator(t, s.Endpoint, "mod"), s.Reader(t, "ada")
		id := mod.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		team, err := mod.MakeGroup(t.Context(), "Team")
		require.NoError(t, err)
		mod.MustPost(id, "hi")
		members := `"ada"`
		for i := range 999 {
			members += fmt.Sprintf(`,"user-%03d"`, i)
		}
		database.Exec(t, s.DB, `UPDATE posts SET details = $1`, `{"mentions":["cy","`+team.Mention()+`",`+members+`]}`)
		require.Equal(t, []string{"cy", team.Mention(), "ada"}, historyOf(ada, id)[0].Mentions)
		_, err = mod.Edit(t.Context(), id, 1, "ho", historyOf(mod, id)[0].Mentions)
		require.NoError(t, err)
	})
}
