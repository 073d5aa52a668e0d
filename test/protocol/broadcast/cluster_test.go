package broadcast

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

func TestBroadcastSpansNodes(t *testing.T) {
	tier.All(t)
	t.Parallel()
	nodes, at := startThreeNodes(t)
	owner := at[0].Member(t, "ada", nil).WithSlots(tea, 2)
	host := at[1].Member(t, "bea", testclient.Grants{"role": "host"}).WithSlots(tea, 2)
	studio.Hum(t, owner.Media, 400)
	studio.Hum(t, host.Media, 700)
	token, key := broadcasts.SetLink(host, true), broadcasts.StreamKey(host)

	// The third node has no participant, and may not know the room yet.
	wait.Until(t, "the link on the third node", func() bool {
		return broadcasts.Request(t, at[2], http.MethodHead, "/v1/listen/tea", token, "").Status == http.StatusOK
	})
	heard, stop := broadcasts.Listen(t, at[2], token)
	heard.Want(t, 400, 700)
	require.NoError(t, host.PlaySound(t.Context(), "bell"))
	heard.WantClip(t, tone.BellOvertone)
	stop()
	broadcasts.WantStatus(host, client.BroadcastStatus{Public: true})

	viewer := broadcasts.Play(t, at[2], token)
	obs := broadcasts.PublishLikeOBS(t, at[1], key.Token, "actpass")
	viewer.Ear.Want(t, 400, 700, 1000)
	require.Equal(
		t,
		http.StatusOK,
		broadcasts.Request(t, at[0], http.MethodDelete, obs.Location(), key.Token, "").Status,
	)
	viewer.Ear.Want(t, 400, 700)

	local, _ := broadcasts.Listen(t, at[1], token)
	require.NoError(t, nodes[0].Kill())
	viewer.Ear.Want(t, 700)
	local.Want(t, 700)
	broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, Listeners: 2})
	require.NoError(t, nodes[2].Kill())
	broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})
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

func TestMutedPresenterIsHeardAcrossNodesAndBroadcast(t *testing.T) {
	tier.All(t)
	t.Parallel()
	_, at := startThreeNodes(t)
	host := at[0].Member(t, "ada", testclient.Grants{"role": "host"}).WithSlots(tea, 2)
	token := broadcasts.SetLink(host, true)
	studio.PresentMuted(t, at[1], tea, 700)
	heard, _ := broadcasts.Listen(t, at[0], token)
	heard.Want(t, 700)
	host.MustModerate(client.Order{User: "presenter", Action: "server_mute"})
	studio.Hum(t, host.Media, 400)
	heard.Want(t, 400)
}
