package main

import (
	"encoding/json"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/loadtest"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// reportOf parses the output of `hubbub loadtest --json`.
func reportOf(t *testing.T, got cli.Result) (r loadtest.Report) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(got.Printed(t)), &r), got.Stdout)
	return r
}

func TestLoadtest(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--media-ip=127.0.0.1", "--room-limit=4", "--limits=off", cli.TestKey)
	args := []string{"loadtest", "--url=" + s.URL, "--participants=4", "--duration=1s", "--ramp-up=0s"}
	with := func(more ...string) []string { return slices.Concat(args, more) }
	t.Run("measures the audio that everyone received", func(t *testing.T) {
		began := time.Now()
		got := cli.Run(
			t,
			nil,
			with(
				cli.TestKey,
				"--json",
				"--rooms=2",
				"--speakers=2",
				"--ramp-up=100ms",
				"--duration=2s",
				"--max-loss=5",
			)...)
		r := reportOf(t, got)
		assert.Equal(t, []int{8, 0, 0}, []int{r.Participants, r.Failed, r.Unheard}, "participants, failed, unheard")
		assert.Positive(t, r.Join.P50)
		assert.Positive(t, r.Latency.P50)
		assert.Contains(t, got.Stderr, "talking", "progress")
		// In each room two hear two speakers and two hear one. A busy machine sends late, not
		// early.
		const perSecond = 2 * (2*2 + 2*1) * 50
		assert.LessOrEqual(t, float64(r.Received), perSecond*time.Since(began).Seconds())
		measured := time.Duration(float64(r.Received) / r.PacketsPerSec * float64(time.Second))
		assert.WithinRange(t, began.Add(measured), began.Add(2*time.Second), time.Now())
	})
	t.Run("a violated threshold is named and gives exit code 1", func(t *testing.T) {
		got := cli.Run(t, []string{"HUBBUB_API_KEY=" + testclient.TestKey.Flag()}, with("--max-join=1ns")...)
		assert.Equal(t, exitFailed, got.Code)
		assert.Contains(t, got.Stderr, "--max-join")
		assert.Contains(t, got.Stdout, "latency")
	})
	t.Run("a server that rejects all joins gives exit code 1", func(t *testing.T) {
		cli.Run(t, nil, args...).WantRefusal(t, exitFailed, "unauthorized")
	})
	t.Run("rooms are limited", func(t *testing.T) {
		r := reportOf(t, cli.Run(t, nil, with(cli.TestKey, "--json", "--participants=6", "--max-failed=2")...))
		assert.Equal(t, []int{4, 2}, []int{r.Participants, r.Failed}, "participants, failed")
		assert.Contains(t, r.FirstErrorText, "room_full")
	})
}

// The dashboard's loss and round-trip panels divide by these counters.
func TestLoadtestFeedsLossAndRoundTripMetrics(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--media-ip=127.0.0.1")
	cli.Launch(t, cli.Command(t, nil, "loadtest", "--url="+s.URL, "--participants=2", "--speakers=1", "--duration=5m",
		"--ramp-up=0s"))
	positive := regexp.MustCompile(`(?m)^hubbub_sfu_(reported_packets_total|round_trip_seconds_count)\S* [1-9]`)
	wait.Until(t, "receiver reports arrive", func() bool {
		_, metrics := cli.Get(t, s.Admin+"/metrics")
		counted := make(map[string]bool)
		for _, match := range positive.FindAllStringSubmatch(metrics, -1) {
			counted[match[1]] = true
		}
		return len(counted) == 2
	})
}

// A room's participants are spread over the nodes that --url names, and each node is reported, and
// judged, by itself.
func TestLoadtestOfSeveralNodes(t *testing.T) {
	t.Parallel()
	cluster := cli.StartNodes(t, 2, "--data=memory", "--limits=off")
	t.Cleanup(func() { assert.NoError(t, cluster.Stop()) })
	args := []string{
		"loadtest", "--url=" + cluster[0].URL, "--url=" + cluster[1].URL, "--participants=5", "--speakers=1",
		"--duration=1s", "--ramp-up=0s",
	}
	r := reportOf(t, cli.Run(t, nil, append(args, "--json")...))
	require.Len(t, r.Nodes, 2)
	first, second := r.Nodes[0], r.Nodes[1]
	assert.Equal(t, []any{"n1", 3, 2}, []any{first.Name, first.Participants, second.Participants})
	assert.Positive(t, min(first.Received, second.Received))
	assert.Equal(t, r.Received, first.Received+second.Received)

	got := cli.Run(t, nil, append(args, "--max-latency=1ns")...)
	for _, want := range []string{"--max-latency: ", " on node n1", " on node n2"} {
		assert.Contains(t, got.Stderr, want)
	}
	assert.Regexp(t, `\n *n1 .*\n *n2 .*\n$`, got.Stdout, "a line for each node")
}
