package loadtest

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/process"
	"hubbub/test/helpers/wait"
)

// The video exceeds the server's initial estimate, so it arrives steadily only if feedback and keyframe requests work.
func TestVideoCall(t *testing.T) {
	server, err := process.Build(t.Context())
	require.NoError(t, err)
	process.NoteSources(t)
	cluster, err := process.StartCluster(t.Context(), 1, wait.Timeout, func(flags []string) (*process.Process, error) {
		return process.Start(
			process.Config{
				Command: append([]string{server, "serve", "--data=memory", "--limits=off", "--lanes=2"}, flags...),
			},
		)
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, cluster.Stop()) }()
	g, err := New(
		Plan{
			Rooms:        1,
			Participants: 2,
			Speakers:     2,
			Microphones:  2,
			Slots:        1,
			Audio:        Speech,
			Video:        Video{Bitrate: 500_000},
		},
	)
	require.NoError(t, err)
	defer func() { require.NoError(t, g.Close()) }()
	for _, j := range g.Join(t.Context(), Server{URLs: cluster.URLs()}, Pace{Concurrency: 2}) {
		require.NoError(t, j.Err)
	}
	g.StartMeasuring()
	g.Speak()
	require.NoError(t, g.AwaitSpeakers(wait.Context(t)))
	got := g.StopMeasuring()
	assert.GreaterOrEqual(t, got.Video.Packets, uint64(2*steadyFrames))
	assert.Positive(t, got.Video.Latency.P50)
	assert.Zero(t, got.Unexpected)
}
