package chat

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

func TestClientsLearnThatAUserWasErased(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, s *fileServer) {
		ada, ben := s.user("ada").Person, s.user("ben").Person
		id := ben.MustOpenConversation(client.OpenParams{User: "ada"}).ID
		ben.MustPost(id, "hello")
		require.NoError(t, s.backend().EraseUser(t.Context(), "ben"))
		testclient.Await(ada, "user_erased", func(e struct{ User string }) bool { return e.User == "ben" })
		require.True(t, historyOf(ada, id)[0].Deleted)
	})
}
