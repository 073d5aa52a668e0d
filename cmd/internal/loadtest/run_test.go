package loadtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/process"
	"hubbub/test/helpers/wait"
)

func TestLostConnectionsAreCounted(t *testing.T) {
	server, err := process.Build(t.Context())
	require.NoError(t, err)
	process.NoteSources(t)
	cluster, err := process.StartCluster(t.Context(), 1, wait.Timeout, func(flags []string) (*process.Process, error) {
		return process.Start(process.Config{Command: append([]string{server, "serve", "--data=memory"}, flags...)})
	})
	require.NoError(t, err)
	g, err := New(Plan{Rooms: 1, Participants: 2, Speakers: 1, Microphones: 1, Slots: 1, Audio: Speech})
	require.NoError(t, err)
	defer func() { _ = g.Close() }() // nobody can leave
	joins := g.Join(t.Context(), Server{URLs: cluster.URLs()}, Pace{Concurrency: 2})
	before := g.disconnections(joins)
	require.NoError(t, cluster.Stop())
	require.Empty(t, before)
	wait.Until(t, "both are disconnected", func() bool { return len(g.disconnections(joins)) == 2 })
}
