package cluster

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/wait"
)

func TestPartitionHeals(t *testing.T) {
	wait.Slow(t)
	t.Parallel()
	repeat(t, func(t *testing.T, f *measurements) {
		c := startCluster(t, clusterConfig{nodes: 3, redis: true, network: createNetwork(t, 3)})
		room, all := c.fillRoom(t, 6, c.members...)
		alone, rest := on(c.members[0], all), notOn(c.members[0], all)
		require.Equal(t, c.members[0].name, c.owner(t, room).name)
		from := time.Now()
		c.network.partition(t, 0)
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

		healed := time.Now()
		c.network.reconnectNode(t, 0)
		c.owner(t, room)
		f.add(t, "healed: one owner", time.Since(healed), 10*time.Second)
		wantAllHeard(t, everyone)
		wantSameRoster(t, everyone)
		f.add(t, "healed: one roster, and everybody hears everybody", time.Since(healed), 10*time.Second)
		wantUntouched(t, everyone)
		// Both sides' chat histories have merged.
		all[0].startChatting(50 * time.Millisecond)
		all[1].startChatting(50 * time.Millisecond)
		wantWritten(t, 5, all[:2]...)
		wantSameChat(t, everyone...)
	})
}
