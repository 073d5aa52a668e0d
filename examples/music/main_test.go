package main

import (
	"bytes"
	"context"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/botserver"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestExamplePlaysAudio(t *testing.T) {
	const folder = "../../web/e2e/src"
	ada := botserver.Start(t, "Gramophone")
	t.Setenv("MUSIC", folder)
	ctx, leave := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx) }()

	room := ada.MustMakeRoom("kitchen", client.RoomSettings{})
	heard := make(chan []byte, 10_000)
	ear, err := testclient.Engine(t, client.EngineConfig{}).
		NewMedia(client.MediaConfig{Slots: 1, OnPacket: func(p client.Packet) { heard <- bytes.Clone(p.Payload) }})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, ear.Close()) })
	_, err = ear.Join(wait.Context(t), ada.Client, client.JoinParams{Room: room.Name})
	require.NoError(t, err)
	require.NoError(t, ear.Connected(wait.Context(t)))

	ada.WantCommand(room.Conversation, "play")
	ada.MustPost(room.Conversation, "/play ../../nothing")
	ada.WantPost("I can’t play that.")
	ada.MustPost(room.Conversation, "/play speech")
	content, err := os.ReadFile(folder + "/speech.opus")
	require.NoError(t, err)
	for i := range 50 { // a second
		packet := wait.Receive(t, "a packet", heard)
		at := bytes.Index(content, packet)
		require.GreaterOrEqual(t, at, 0, "packet %d is not the next of the file", i)
		content = content[at+len(packet):]
	}
	ada.MustPost(room.Conversation, "/stop")
	testclient.Await(ada, "participant_left", func(client.LeftEvent) bool { return true })
	leave()
	require.ErrorIs(t, <-ended, context.Canceled)
}
