// Package recordings starts recordings and waits for what they store.
package recordings

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// Set starts or stops the recording of a user's room.
func Set(p *testclient.Person, on bool) {
	p.T.Helper()
	require.NoError(p.T, p.Record(wait.Context(p.T), on))
}

// AwaitFile waits for the post of a recording, and returns its file.
func AwaitFile(p *testclient.Person) client.File {
	p.T.Helper()
	post := testclient.Await(
		p,
		"post",
		func(e client.PostEvent) bool { return len(e.Post.Files) > 0 && e.Post.Files[0].Recording != nil },
	).Post
	return post.Files[0]
}

// AwaitPost waits for the recording of a room.
func AwaitPost(t *testing.T, who *testclient.Person, room string) client.Post {
	t.Helper()
	conversation := who.MustOpenConversation(client.OpenParams{Room: room}).ID
	if posts := scenario.Posts(who, conversation); len(posts) > 0 {
		return posts[0]
	}
	return testclient.Await(
		who,
		"post",
		func(e client.PostEvent) bool { return e.Post.Conversation == conversation },
	).Post
}

// AwaitPieces waits until this many nodes have each written most of 150 frames to the database.
func AwaitPieces(t *testing.T, at storage.Location, nodes int) {
	t.Helper()
	db, err := storage.OpenShared(t.Context(), at)
	require.NoError(t, err)
	defer db.Close()      //nolint:errcheck // nothing was written
	const most = 150 * 60 // the size of all frames; chunks add a few bytes per frame
	wait.Until(t, "recording chunks", func() bool {
		var writers int
		database.Scan(t, db, &writers, `SELECT count(*) FROM
			(SELECT 1 FROM recording_pieces GROUP BY writer HAVING sum(length(content)) >= $1) AS writers`, most)
		return writers == nodes
	})
}
