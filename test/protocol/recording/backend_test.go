package recording

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestBackendRecordsOverHTTP(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensOnly)
	key := s.HTTPClient("")
	key.Key = testclient.TestKey.Flag()
	ada, ben := s.Reader(t, "ada"), s.Reader(t, "ben")
	ada.MustMakeRoom("tea", client.RoomSettings{})
	ada.MustOpenConversation(client.OpenParams{Room: "tea"})
	ada.WithSlots("tea", 1)
	ben.WithSlots("tea", 1)
	require.NoError(t, key.Record(t.Context(), "tea", true))
	ada.Voice.Say(25, testclient.Loud, true)
	ben.WantHears(ada)
	require.NoError(t, key.Record(t.Context(), "tea", false))

	post := testclient.Await(ada, "post", func(e client.PostEvent) bool { return len(e.Post.Files) > 0 }).Post
	assert.Equal(t, "key:tests", post.From.ID)
	assert.Equal(t, "ada", post.Files[0].Recording.Speakers[0].User.ID)
	audio, err := key.Download(t.Context(), post.Files[0].ID+"/parts/0")
	require.NoError(t, err)
	require.NoError(t, audio.Close())
}
