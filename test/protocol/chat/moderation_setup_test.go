package chat

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// onEachDatabase runs a test in real time on SQLite and on PostgreSQL.
func onEachDatabase(t *testing.T, test func(t *testing.T, s *fileServer)) {
	t.Helper()
	t.Parallel()
	t.Run("sqlite", func(t *testing.T) { test(t, serveFiles(t, scenario.Unlimited)) })
	t.Run("postgres", func(t *testing.T) {
		db := database.Open(t, storage.Location{Postgres: database.PostgresURL(t)})
		test(t, serveFiles(t, func(cfg *server.Config) { cfg.Storage, cfg.Unlimited = db, true }))
	})
}

func moderator(t *testing.T, at testclient.Endpoint, user string) *person {
	t.Helper()
	token := testclient.Token(t, user, testclient.Grants{"admin": true})
	return at.Connect(t, client.ConnectParams{Token: token, Conversations: true})
}

// historyOf returns a conversation's newest messages as a user sees them.
func historyOf(p *person, conversation string) []client.Post {
	p.T.Helper()
	posts, err := p.Posts(p.T.Context(), client.PostsParams{Conversation: conversation})
	require.NoError(p.T, err)
	return posts
}

func unreadMentions(p *person, room string) int {
	p.T.Helper()
	return p.MustOpenConversation(client.OpenParams{Room: room}).Mentions
}

// overHTTP calls a method without a connection.
func overHTTP(p *person, method string, params, result any) error {
	return p.At.HTTPClient(testclient.Token(p.T, p.User(), nil)).Call(p.T.Context(), method, params, result)
}

// backend returns a client with the API key.
func (s *fileServer) backend() client.HTTP {
	key := s.HTTPClient("")
	key.Key = testclient.TestKey.Flag()
	return key
}
