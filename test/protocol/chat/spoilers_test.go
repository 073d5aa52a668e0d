package chat

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/spoiler"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
)

func TestLatestMessageHidesSpoilerThatItWouldCut(t *testing.T) {
	t.Parallel()
	ada, conversation := sender(t)
	ada.MustPost(conversation, "so ||"+strings.Repeat("the butler ", 30)+"|| "+strings.Repeat("é", 300))
	var result struct {
		Conversations []struct{ Latest struct{ Text string } }
	}
	ada.MustCall("conversations", object{}, &result)
	require.Equal(t, "so "+spoiler.Mask+" "+strings.Repeat("é", 193), result.Conversations[0].Latest.Text)
}

func TestLinkInSpoilerGetsNoPreview(t *testing.T) {
	t.Parallel()
	site, asked := website(t)
	ada := inprocess.Start(t, fetching).Reader(t, "ada")
	conversation := ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID
	seq := ada.MustPost(conversation, "||"+site+"/ending|| "+site+"/trailer").Seq
	wantLink(ada, seq, "about /trailer")
	require.EqualValues(t, 1, asked.Load())

	var edited struct{ Post object }
	ada.MustCall("edit", object{"conversation": conversation, "seq": seq, "text": "||" + site + "/trailer||"}, &edited)
	require.Contains(t, edited.Post, "text")
	require.NotContains(t, edited.Post, "link")
}
