package cluster

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testclient"
)

func TestBotFollowsADrainAndKeepsPlaying(t *testing.T) {
	t.Parallel()
	c := startCluster(t,
		clusterConfig{nodes: 2, args: []string{"--database", database.NewPostgres(t).URL(), "--drain-timeout=1h"}})
	draining, staying := c.members[0], c.members[1]
	var made client.MadeBot
	backend := client.HTTP{URL: staying.endpoint().URL, Key: testclient.TestKey.Flag()}
	require.NoError(t, backend.Call(t.Context(), "make_bot", map[string]string{"name": "Gramophone"}, &made))
	ada := staying.member(t, "ada")
	tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
	audience := ada.JoinAsAudience("tea")

	// Like a load balancer that notices the drain late, the first retry reaches the draining node too.
	var dials atomic.Int32
	balance := func(ctx context.Context, network, _ string) (net.Conn, error) {
		target := staying
		if dials.Add(1) <= 2 {
			target = draining
		}
		return new(net.Dialer).DialContext(ctx, network, target.httpAddress())
	}
	song := testclient.Song(t, 20_000, 100, 1)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		_ = client.RunBot(ctx, client.BotProgram{ // ends with ctx
			URL:      draining.endpoint().URL,
			Token:    made.Token,
			Commands: map[string]string{"play": "Plays"},
			Options:  client.Options{NetDial: balance},
			Answer: func(ctx context.Context, bot *client.Client, command client.CommandEvent) {
				t.Log("playback ended:", bot.PlayIn(ctx, command.Room, song))
			},
		})
	})
	ada.WantCommand(tea, "play")
	ada.MustPost(tea, "/play")
	audience.WantMore(10)

	draining.drain(t)
	audience.WantMore(25)
	frames := audience.Frames()
	require.Len(t, slices.Compact(slices.Sorted(slices.Values(frames))), len(frames), "a part of the song was repeated")
	t.Logf("%d of %d frames arrived", len(frames), slices.Max(frames)+1)
	require.Len(t, testclient.Received[any](ada, "participant_joined"), 1)
	require.Empty(t, testclient.Received[any](ada, "participant_left"))
}
