package media

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// longSong lasts longer than any test waits.
func longSong(t *testing.T) io.Reader { return testclient.Song(t, 10_000, 100, 1) }

// numbers returns 0 to n-1.
func numbers(n int) []int {
	all := make([]int, n)
	for i := range all {
		all[i] = i
	}
	return all
}

func TestPlayInDeliversEveryFrameOfLargePackets(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	audience := s.Guest(t, "Ada").JoinAsAudience("tea")
	require.NoError(t, s.Guest(t, "Player").PlayIn(wait.Context(t), "tea", testclient.Song(t, 24, 320, 6)))
	wait.Until(t, "the last frame", func() bool { return len(audience.Frames()) >= 24 })
	require.Equal(t, numbers(24), audience.Frames())
}

func TestPlayInRejectsAFileBeforeJoining(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada := s.Guest(t, "Ada").In("tea")
		err := s.Guest(t, "Player").PlayIn(t.Context(), "tea", strings.NewReader("ID3 and so on"))
		require.ErrorIs(t, err, client.ErrUnplayable)
		require.ErrorContains(t, err, "convert it with: ffmpeg -i INPUT")
		require.Empty(t, testclient.Received[any](ada, "participant_joined"))
	})
}

func TestPlayInReportsABitrateAboveTheCap(t *testing.T) {
	tier.CI(t) // the server enforces the cap after 5 s
	t.Parallel()
	s := inprocess.Start(t, nil)
	require.NoError(t, s.Guest(t, "Host").In("tea").SetQuality(t.Context(), 16))
	player, err := client.Dial(t.Context(), s.WebSocket(), client.Options{NetDial: s.NetDial}) // without OnNotification
	require.NoError(t, err)
	t.Cleanup(player.Abort)
	_, err = player.Connect(t.Context(), client.ConnectParams{Name: "Player"})
	require.NoError(t, err)
	err = player.PlayIn(wait.Context(t), "tea", testclient.Song(t, 3000, 1000, 1))
	require.ErrorIs(t, err, client.ErrUnplayable)
	require.ErrorContains(t, err, "-b:a 16k")
}

func TestPlayInFailsWhenInaudible(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	host, player := s.Guest(t, "Host"), s.From("192.0.2.1").Guest(t, "Player")
	audience := host.JoinAsAudience("tea")
	order := func(action, role string) {
		host.MustModerate(client.Order{User: player.User(), Action: action, Role: role})
	}
	player.In("tea")
	order("mute", "")
	require.ErrorContains(t, player.PlayIn(wait.Context(t), "tea", longSong(t)), "muted")
	player.In("tea")
	order("role", "listener")
	require.ErrorContains(t, player.PlayIn(wait.Context(t), "tea", longSong(t)), "listener")
	player.In("tea")
	order("role", "speaker")

	ended := make(chan error, 1)
	go func(ctx context.Context, song io.Reader) { ended <- player.PlayIn(ctx, "tea", song) }(t.Context(), longSong(t))
	audience.WantMore(5)
	order("remove", "")
	require.Error(t, wait.Receive(t, "the end of playback", ended))
}
