package cluster

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestEncryptedRoomSurvivesADrain(t *testing.T) {
	t.Parallel()
	c := startCluster(t,
		clusterConfig{nodes: 2, args: []string{"--database", database.NewPostgres(t).URL(), "--drain-timeout=1h"}})
	draining, staying := c.members[0], c.members[1]
	key, engine := client.GenerateRoomKey(), testclient.Engine(t, client.EngineConfig{})
	params := func() client.JoinParams {
		encryption, err := client.NewEncryption("secret", key)
		require.NoError(t, err)
		return client.JoinParams{Room: "secret", Encryption: encryption}
	}

	// A bot, which reconnects by itself, is in the room on the node that drains.
	var made client.MadeBot
	backend := client.HTTP{URL: staying.endpoint().URL, Key: testclient.TestKey.Flag()}
	require.NoError(t, backend.Call(t.Context(), "make_bot", map[string]string{"name": "Echo"}, &made))
	var dials atomic.Int32
	balance := func(ctx context.Context, network, _ string) (net.Conn, error) {
		target := staying
		if dials.Add(1) == 1 {
			target = draining
		}
		return new(net.Dialer).DialContext(ctx, network, target.httpAddress())
	}
	bots := make(chan *client.Client, 1)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		_ = client.RunBot(ctx, client.BotProgram{ // ends with ctx
			URL:      draining.endpoint().URL,
			Token:    made.Token,
			Commands: map[string]string{"come": "Joins"},
			Options:  client.Options{NetDial: balance},
			Answer:   func(_ context.Context, bot *client.Client, _ client.CommandEvent) { bots <- bot },
		})
	})
	ada := staying.member(t, "ada")
	tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
	ada.WantCommand(tea, "come")
	ada.MustPost(tea, "/come")
	bot := &testclient.Person{T: t, Client: wait.Receive(t, "the command", bots)}
	bot.JoinWith(params(), engine, client.MediaConfig{Slots: 2})
	ada.JoinWith(params(), engine, client.MediaConfig{Slots: 2})
	ada.WantHears(bot)

	draining.drain(t)
	late := staying.member(t, "late")
	late.JoinWith(params(), engine, client.MediaConfig{Slots: 2})
	late.WantHears(bot)
	bot.WantHears(ada)
	require.Empty(t, testclient.Received[any](ada, "participant_left"))
}
