package chat

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

func TestOwnerRemovesMemberFromGroupChat(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, s *fileServer) {
		oldest, ben, cy, ada := s.user("oldest"), s.user("ben"), s.user("cy"), s.user("ada")
		group := ada.MustOpenConversation(client.OpenParams{Users: []string{"ben", "cy"}})
		require.Equal(t, "ada", group.Owner)
		id := group.ID
		change := func(by *uploader, field string, value any) int {
			return by.ErrorCode("change_conversation", map[string]any{"conversation": id, field: value})
		}
		ada.MustPost(id, "secret")
		file := ada.post(id, "plan.txt", "plan")
		require.Equal(t, 403, change(ben, "remove", []string{"cy"}))
		require.Equal(t, 400, change(ada, "remove", []string{"ada"}))

		group, err := ada.RemoveFromGroupChat(t.Context(), id, "cy")
		require.NoError(t, err)
		require.Len(t, group.People, 2)
		testclient.Await(
			cy.Person,
			"conversation",
			func(e client.ConversationEvent) bool { return e.Conversation.Left },
		)
		notice := testclient.Await(
			ben.Person,
			"post",
			func(e client.PostEvent) bool { return e.Post.Removed != nil },
		).Post
		require.Equal(t, []string{"ada", "cy"}, []string{notice.From.ID, notice.Removed.ID})
		_, err = ada.Edit(t.Context(), id, notice.Seq, "forged", nil)
		testclient.WantError(t, err, 403)
		for _, method := range []string{"posts", "pins", "post", "typing", "search"} {
			require.Equal(t, 404, cy.ErrorCode(method, map[string]any{"conversation": id, "text": "secret"}), method)
		}
		found, _, err := cy.Search(t.Context(), client.SearchParams{Text: "secret"})
		require.NoError(t, err)
		require.Empty(t, found)
		_, err = cy.web.Download(t.Context(), file.ID)
		testclient.WantError(t, err, 404)

		require.Equal(t, 403, change(ben, "add", []string{"cy"}))
		require.Zero(t, change(ada, "leave", true))
		testclient.Await(
			ben.Person,
			"conversation",
			func(e client.ConversationEvent) bool { return e.Conversation.Owner == "ben" },
		)
		require.Zero(t, change(ben, "add", []string{"oldest", "ada", "cy"}))
		for _, p := range []*uploader{oldest, ada} {
			require.Equal(t, 403, change(p, "remove", []string{"ben"}), "joining does not make an owner")
		}

		require.NoError(t, s.backend().EraseUser(t.Context(), "cy"))
		require.True(t, historyOf(ben.Person, id)[notice.Seq-1].Deleted, "it named the erased user")
	})
}
