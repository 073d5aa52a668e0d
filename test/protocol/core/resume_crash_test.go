package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
)

func TestMuteAndDemotionOutliveAllReplicas(t *testing.T) {
	for _, resumeOn := range []string{"witness", "started later"} {
		t.Run(resumeOn, func(t *testing.T) {
			inprocess.TestNode(t,
				func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
					testSilencingAfterTwoCrashes(
						&mirrorTest{t: t, network: network, db: database.File(t), start: start}, resumeOn != "witness")
				})
		})
	}
}

func TestResumeWaitsForANodeToJoinItsCluster(t *testing.T) {
	inprocess.TestNode(t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			m := &mirrorTest{t: t, network: network, db: database.File(t), start: start}
			gus := m.join("first").Guest(t, "Gus").In("tea")
			nodes := gossip.Listen(t, network, "starting", m.nodes...)
			starting := start(func(cfg *server.Config) {
				scenario.TokensAndGuests(cfg)
				cfg.Nodes, cfg.ClusterKeys, cfg.Storage = nodes, [][]byte{gossip.Key}, m.db
			})
			time.AfterFunc(time.Second, func() { assert.NoError(t, nodes.Start(starting.Node.Rooms())) })

			again := starting.Connect(t, client.ConnectParams{Name: "Gus", Resume: gus.Hello.Resume})
			require.True(t, again.Hello.Resumed)
		})
}

func testSilencingAfterTwoCrashes(m *mirrorTest, onNewNode bool) {
	t := m.t
	a, b := m.join("a"), m.join("b")
	host := a.Member(t, "host", object{"role": "host"}).In("tea")
	muted, demoted := a.Member(t, "muted", nil).In("tea"), b.Member(t, "demoted", nil).In("tea")
	pardoned, gone := b.Member(t, "pardoned", nil).In("tea"), b.Member(t, "gone", nil).In("tea")
	survivor := m.join("witness") // it has no replica
	host.MustModerate(client.Order{User: "demoted", Action: "role", Role: "listener"})
	for _, user := range []string{"muted", "pardoned", "gone"} {
		host.MustModerate(client.Order{User: user, Action: "server_mute"})
	}
	host.MustModerate(client.Order{User: "pardoned", Action: "server_unmute"})
	gone.MustLeaveRoom()
	time.Sleep(time.Second)
	if onNewNode {
		survivor = m.join("later")
	}

	m.network.Split(map[string]int{"a": 1, "b": 1})
	time.Sleep(15 * time.Second)
	resume := func(p *person) *person {
		next := survivor.Connect(t, client.ConnectParams{Resume: p.Hello.Resume}).In("tea")
		require.NotEqual(t, p.Joined.Room.CreatedAt, next.Joined.Room.CreatedAt, "the room is a new one")
		return next
	}
	require.Equal(t, "listener", resume(demoted).Joined.Participant.Role)
	muted = resume(muted)
	require.True(t, muted.Joined.Participant.ServerMuted)
	require.False(t, resume(pardoned).Joined.Participant.ServerMuted)
	require.False(t, resume(gone).Joined.Participant.ServerMuted, "a session outside the room carries nothing")

	resume(host).MustModerate(client.Order{User: "muted", Action: "server_unmute"})
	require.False(t, muted.MustUpdate(client.Change{Muted: new(false)}).Muted)
}
