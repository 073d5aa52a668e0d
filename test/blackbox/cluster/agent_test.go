package cluster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

func TestAgentResumesAfterItsNodeDies(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 2})
	dying, staying := c.members[0], c.members[1]
	connect := func(n *node, user, resume string) *testclient.Agent {
		a := n.endpoint().Agent(t, client.ConnectParams{
			Token: testclient.Token(t, "bot:"+user, testclient.Grants{"agent": true}), Resume: resume,
		}, false)
		a.In("tea")
		return a
	}
	bot, ada := connect(dying, "bot", ""), connect(staying, "ada", "")
	ada.Say(testclient.PCM(400, 120_000))
	bot.Say(testclient.PCM(700, 60_000))
	bot.Hears(0, 400)
	ada.Hears(0, 700)

	require.NoError(t, dying.Kill())
	ada.WantState(bot.ID(), "reconnecting")
	resumed := connect(staying, "bot", bot.Hello.Resume)
	require.Equal(t, bot.ID(), resumed.ID())
	require.True(t, resumed.Joined.Participant.Agent)
	resumed.Say(testclient.PCM(1000, 60_000))
	resumed.Hears(0, 400)
	ada.Hears(0, 1000)
}
