package main

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/botserver"
	"hubbub/test/helpers/testclient"
)

func TestExampleRollsDice(t *testing.T) {
	ada := botserver.Start(t, "Dice")
	ctx, leave := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx) }()

	tea := ada.MustOpenConversation(client.OpenParams{Room: ada.MustMakeRoom("tea", client.RoomSettings{}).Name})
	ada.WantCommand(tea.ID, "roll")
	sent, err := ada.Post(t.Context(), client.PostParams{Conversation: tea.ID, Text: "/roll 3d2"})
	require.NoError(t, err)
	answer := testclient.Await(ada, "post", func(e client.PostEvent) bool { return e.Post.Reply == sent.Seq })
	require.Regexp(t, `^.Boss. rolled \*\*[3-6]\*\* \[Again\]\(/roll 3d2\)$`, answer.Post.Text)
	require.NoError(t, ada.Press(t.Context(), tea.ID, answer.Post.Seq, "/roll 3d2"))
	testclient.Await(ada, "post", func(e client.PostEvent) bool { return e.Post.Seq == answer.Post.Seq+1 })
	leave()
	require.ErrorIs(t, <-ended, context.Canceled)
}

func TestUnknownDice(t *testing.T) {
	for _, text := range []string{"two", "0d6", "1d1", "1000d6", "-1d6"} {
		require.Contains(t, roll(client.CommandEvent{Text: text}), "no such dice", text)
	}
	require.Contains(t, roll(client.CommandEvent{From: client.User{Name: "`[A](/b)"}}), "`'[A](/b)` rolled")
}
