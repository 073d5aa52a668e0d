package cluster

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/wait"
)

func TestDecisionsDuringDatabaseOutageOutliveTheirRoomAndNode(t *testing.T) {
	t.Parallel()
	db := database.NewPostgres(t)
	c := startCluster(t, clusterConfig{nodes: 2, args: []string{"--database", db.URL()}})
	one, two := c.members[0], c.members[1]
	host := one.member(t, "host")
	host.MustMakeRoom("tea", client.RoomSettings{})
	host.In("tea")
	one.member(t, "banned").In("tea")
	isRefused := func(n *node) bool {
		p := n.member(t, "banned")
		defer p.MustLeave()
		return client.Code(p.TryJoin("tea")) == client.CodeForbidden
	}

	db.Kill()
	host.MustModerate(client.Order{User: "banned", Action: "ban"})
	host.MustLeave()
	c.wantGone(t, "tea")
	wait.Until(t, "the other node has the ban", func() bool { return isRefused(two) })

	require.NoError(t, one.Kill())
	db.Restart()
	c.startAgain(t, one)
	require.NoError(t, c.awaitConvergence())
	wait.Until(t, "the other node has saved the ban", func() bool { return isRefused(one) })
}

func TestDrainWaitsForTheDatabase(t *testing.T) {
	t.Parallel()
	db := database.NewPostgres(t)
	c := startCluster(t, clusterConfig{nodes: 2, args: []string{"--database", db.URL()}})
	one, two := c.members[0], c.members[1]
	host := one.member(t, "host")
	host.MustMakeRoom("tea", client.RoomSettings{})
	host.In("tea")

	db.Kill()
	host.MustChat("written during the outage")
	host.MustLeave()
	require.NoError(t, one.terminate())
	wait.Until(t, "the node waits", func() bool { return strings.Contains(one.Log(), "waiting for the database") })
	db.Restart()
	require.NoError(t, one.Wait(wait.Timeout))
	reader := two.member(t, "reader").In("tea")
	wait.Until(t, "the message is stored", func() bool {
		var history struct{ Messages []client.Message }
		return reader.Call(t.Context(), "history", map[string]any{}, &history) == nil && len(history.Messages) == 1
	})
}
