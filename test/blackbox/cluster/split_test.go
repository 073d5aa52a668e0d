package cluster

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestPartitionHeals(t *testing.T) {
	t.Parallel()
	repeat(t, func(t *testing.T, f *measurements) {
		c := startCluster(t, clusterConfig{nodes: 3, redis: true, network: createNetwork(t, 3)})
		room, all := c.fillRoom(t, 6, c.members...)
		alone, rest := on(c.members[0], all), notOn(c.members[0], all)
		require.Equal(t, c.members[0].name, c.owner(t, room).name)
		for _, p := range all[:3] {
			p.startChatting(150 * time.Millisecond)
		}
		wantWritten(t, 1, all[:3]...)
		from := time.Now()
		heal := c.network.isolate(t, 0)
		// The other side elects a new owner, while the old one keeps serving its clients.
		(&cluster{members: c.members[1:]}).owner(t, room)
		(&cluster{members: c.members[:1]}).owner(t, room)
		sleep(time.Until(from.Add(full(10*time.Second, 4*time.Second))))
		wantAllHeard(t, alone)
		wantAllHeard(t, rest)
		to := time.Now()
		f.silence(t, "split: silence on the lone owner's side", longestSilence(alone, alone, from, to),
			100*time.Millisecond)
		f.silence(t, "split: silence on the side that lost the owner", longestSilence(rest, rest, from, to),
			2*time.Second)
		newcomers := []*person{
			c.joinWithAudio(t, c.members[0], room, "alone"),
			c.joinWithAudio(t, c.members[2], room, "rest"),
		}
		everyone := slices.Concat(all, newcomers)
		wantWritten(t, 3, all[:3]...)
		stopSending(all...) // so that only the merge can make the clients refetch
		written := all[0].written()
		require.NotNil(t, written[len(written)-1].unsaved, "the isolated node reports its messages as unsaved")

		healed := time.Now()
		require.NoError(t, heal())
		c.owner(t, room)
		f.add(t, "healed: one owner", time.Since(healed), 10*time.Second)
		wantAllHeard(t, everyone)
		wantSameRoster(t, everyone)
		f.add(t, "healed: one roster, and everybody hears everybody", time.Since(healed), 10*time.Second)
		wantUntouched(t, everyone)
		wantMergedChat(t, func(*node) bool { return false }, everyone...)
		// Sequence numbers are stable again.
		all[0].startChatting(50 * time.Millisecond)
		all[1].startChatting(50 * time.Millisecond)
		wantWritten(t, 5, all[:2]...)
		wantSameChat(t, everyone...)
	})
}

func TestRoomMovesOnceAroundBrokenLink(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 3, network: createNetwork(t, 3)})
	bridge := c.members[2]
	// The node that reaches both has a participant in every other room. Several rooms cover different home nodes.
	var rooms [][]*person
	for i := range 6 {
		room := testclient.Unique("room")
		var all []*person
		for _, n := range c.members[:2+i%2] {
			all = append(all, c.joinWithoutMedia(t, n, room, n.name))
		}
		require.Equal(t, c.members[0], c.owner(t, room))
		rooms = append(rooms, all)
	}
	everyone := slices.Concat(rooms...)

	c.network.cutLink(t, 0, 1)
	var moved view
	wait.Until(t, "all rooms are on the node that reaches both", func() bool {
		moved, _ = bridge.view()
		return !slices.ContainsFunc(everyone, func(p *person) bool { return moved.Rooms[p.room].Owner != bridge.name })
	})
	// This outlasts the timeouts of links and of the failure detector.
	for _, p := range everyone {
		p.startChatting(200 * time.Millisecond)
	}
	wantWritten(t, full(100, 20), everyone...)
	for _, all := range rooms {
		wantSameRoster(t, all)
		wantSameChat(t, all...)
	}
	for _, n := range c.members {
		now, err := n.view()
		require.NoError(t, err)
		assert.Equal(t, moved.Rooms, now.Rooms, "the owners and epochs on %s", n.name)
	}
}
