package loadtest

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/process"
	"hubbub/test/helpers/wait"
)

// Speakers on one node are heard on all three, in merged packets too, and each node is reported
// apart.
func TestRoomSpansMultipleNodes(t *testing.T) {
	server, err := process.Build(t.Context())
	require.NoError(t, err)
	process.NoteSources(t)
	cluster, err := process.StartCluster(t.Context(), 3, wait.Timeout, func(flags []string) (*process.Process, error) {
		return process.Start(process.Config{Command: append([]string{
			server, "serve", "--data=memory", "--limits=off", "--lanes=2", "--merge-sound-above=3",
		}, flags...)})
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, cluster.Stop()) }()
	const speakers, listeners = 2, 4 // listeners of each node
	g, err := New(Plan{
		Rooms:            1,
		Participants:     speakers + 3*listeners,
		Speakers:         speakers,
		Microphones:      speakers,
		SpeakersTogether: true,
		Slots:            speakers,
		Audio:            Speech,
	})
	require.NoError(t, err)
	defer func() { require.NoError(t, g.Close()) }()
	joins := g.Join(t.Context(), Server{URLs: cluster.URLs()}, Pace{Concurrency: 3})
	for i, j := range joins {
		require.True(t, j.Err == nil && j.Answered > 0 && j.Connected >= j.Answered, "participant %d joins: %+v", i, j)
	}
	g.Speak()
	require.NoError(t, g.AwaitSpeakers(wait.Context(t)))
	g.StartMeasuring()
	wait.Until(t, "all nodes merge audio", func() bool { return mergedEverywhere(g, 3) })
	got := g.StopMeasuring()
	report, err := newReport(joins)
	require.NoError(t, err)
	report.add(got, g.receiver.missingByNode(g.hasJoined))
	var received uint64
	for i, want := range []NodeReport{{Name: "n1", Participants: speakers + listeners}, {Name: "n2", Participants: listeners}, {Name: "n3", Participants: listeners}} {
		n := report.Nodes[i]
		assert.True(t,
			n.Name == want.Name && n.Participants == want.Participants && n.Unheard == 0 && n.Latency.P50 > 0,
			"node %d is reported as %+v, want %+v with audio", i, n, want)
		received += n.Received
	}
	assert.True(
		t,
		len(report.Nodes) == 3 && received == report.Received && got.Unexpected == 0 &&
			got.Latency.Max >= got.Latency.P50,
		"the nodes received %d packets, everyone %d: %+v",
		received,
		report.Received,
		got,
	)
}

// mergedEverywhere reports whether listeners on this many nodes received merged packets.
func mergedEverywhere(g *Generator, count int) bool {
	g.receiver.mu.Lock()
	defer g.receiver.mu.Unlock()
	merged := slices.DeleteFunc(slices.Collect(maps.Values(g.receiver.nodes)),
		func(t *tally) bool { return t.Merged < 20 })
	return len(merged) == count
}

func TestServersAreAssignedRoundRobin(t *testing.T) {
	for _, test := range []struct {
		together bool
		want     []int // by participant: two rooms with two speakers and three listeners each
	}{
		{false, []int{0, 1, 0, 1, 2, 1, 2, 1, 2, 0}},
		{true, []int{0, 0, 0, 1, 2, 1, 1, 1, 2, 0}},
	} {
		plan := Plan{Rooms: 2, Participants: 5, Speakers: 2, SpeakersTogether: test.together}
		for number, want := range test.want {
			assert.Equal(t, want, plan.serverIndex(number, 3), "together %t: participant %d", test.together, number)
		}
	}
}
