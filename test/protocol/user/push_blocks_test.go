package user

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
)

func TestQueuedPushFollowsALaterBlock(t *testing.T) {
	t.Parallel()
	h := servePush(t, nil)
	ada := h.ada()
	phone, ben := h.member(ada, "ben")
	_, cem := h.member(ada, "cem")
	on := h.subscribe(phone)
	c := ada.MustOpenConversation(client.OpenParams{Users: []string{ben, cem}})
	seq := ada.MustPost(c.ID, "rude").Seq
	require.Equal(t, map[string]push{on: {Conversation: c.ID, Seq: seq}}, h.next(1))

	p := phone.connect(client.ConnectParams{})
	require.NoError(t, p.Block(t.Context(), ada.User()))
	p.MustLeave()
	ada.MustCall("edit", object{"conversation": c.ID, "seq": seq, "text": "ruder"}, nil)
	require.Equal(t, map[string]push{on: {Conversation: c.ID, Seq: seq, Over: "read"}}, h.next(1))
}
