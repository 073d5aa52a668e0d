package chat

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/database"
	"hubbub/test/inprocess"
	"hubbub/test/scenario"
)

func TestGroupMentionDoesNotListMembers(t *testing.T) {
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
