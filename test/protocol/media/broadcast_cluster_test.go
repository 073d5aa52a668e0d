package media

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestBroadcastSpansNodes(t *testing.T) {
	wait.Slow(t)
	t.Parallel()
	nodes, at := startThreeNodes(t)
	owner := at[0].Member(t, "ada", nil).WithSlots(tea, 2)
	host := at[1].Member(t, "bea", testclient.Grants{"role": "host"}).WithSlots(tea, 2)
	hum(t, owner.Media, 400)
	hum(t, host.Media, 700)
	token, key := setLink(host, true), streamKey(host)

	// The third node has no participant, and may not know the room yet.
	wait.Until(t, "the link on the third node", func() bool {
		return request(t, at[2], http.MethodHead, "/v1/listen/tea", token, "").status == http.StatusOK
	})
	heard, stop := listen(t, at[2], token)
	heard.want(t, 400, 700)
	require.NoError(t, host.PlaySound(t.Context(), "bell"))
	heard.wantClip(t, bellOvertone)
	stop()
	wantBroadcastStatus(host, client.BroadcastStatus{Public: true})

	viewer := play(t, at[2], token)
	obs := publishLikeOBS(t, at[1], key.Token, "actpass")
	viewer.ear.want(t, 400, 700, 1000)
	require.Equal(t, http.StatusOK, request(t, at[0], http.MethodDelete, obs.location(), key.Token, "").status)
	viewer.ear.want(t, 400, 700)

	local, _ := listen(t, at[1], token)
	require.NoError(t, nodes[0].Kill())
	viewer.ear.want(t, 700)
	local.want(t, 700)
	wantBroadcastStatus(host, client.BroadcastStatus{Public: true, Listeners: 2})
	require.NoError(t, nodes[2].Kill())
	wantBroadcastStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})
}

func startThreeNodes(t *testing.T) (process.Cluster, []testclient.Endpoint) {
	t.Helper()
	path, err := process.Build(t.Context())
	require.NoError(t, err)
	process.NoteSources(t)
	nodes, err := process.StartCluster(t.Context(), 3, wait.Timeout, func(flags []string) (*process.Process, error) {
		return process.Start(
			process.Config{
				Command: append(
					[]string{path, "serve", "--data=memory", "--lanes=1", "--api-key=" + testclient.TestKey.Flag()},
					flags...),
			},
		)
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = nodes.Stop() }) // reports the killed nodes
	var at []testclient.Endpoint
	for _, url := range nodes.URLs() {
		at = append(at, testclient.Endpoint{URL: url})
	}
	return nodes, at
}
