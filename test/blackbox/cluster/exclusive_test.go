package cluster

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

func TestPausedNodeForwardsNothingSaidAfterUserMoved(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 2})
	one, two := c.members[0], c.members[1]
	withAudio := func(p *testclient.Person, room string) *testclient.Person {
		p.JoinWith(client.JoinParams{Room: room}, c.engine, client.MediaConfig{Slots: 2})
		return p
	}
	bea, cem := withAudio(one.member(t, "bea"), "den"), withAudio(one.member(t, "cem"), "den")
	laptop := withAudio(one.endpoint().Exclusive(t, "ada", ""), "den")
	withAudio(two.member(t, "dan"), "games")
	bea.WantHears(laptop)

	require.NoError(t, one.Signal(syscall.SIGSTOP))
	t.Cleanup(func() { _ = one.Signal(syscall.SIGCONT) })
	two.endpoint().Exclusive(t, "ada", "").In("games")
	at := bea.AudioSink.Count()
	first := laptop.Voice.Say(25, testclient.Loud, true)
	require.NoError(t, one.Signal(syscall.SIGCONT))

	bea.WantHears(cem)
	for _, frame := range bea.AudioSink.Heard(laptop.Voice, at) {
		require.Less(t, frame.Number, first)
	}
}
