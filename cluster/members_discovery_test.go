package cluster

import (
	"bytes"
	"context"
	"net/netip"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

// distantNetwork makes the round trip of gossip packets longer than probeTimeout.
type distantNetwork struct{ *simnet.Network }

func (n distantNetwork) ListenGossip(
	ctx context.Context, name, address string,
) (memberlist.NodeAwareTransport, netip.AddrPort, error) {
	transport, at, err := n.Network.ListenGossip(ctx, name, address)
	return distantTransport{transport}, at, err
}

type distantTransport struct{ memberlist.NodeAwareTransport }

func (t distantTransport) WriteToAddress(b []byte, to memberlist.Address) (time.Time, error) {
	b = bytes.Clone(b)
	time.AfterFunc(probeTimeout*3/4, func() { _, _ = t.NodeAwareTransport.WriteToAddress(b, to) })
	return time.Now(), nil
}

func TestDistantNodesRejoinAfterALongPartition(t *testing.T) {
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		cluster := newTestNet()
		distant := func(c *MembersConfig) { c.Network, c.LongTimeouts = distantNetwork{network}, false }
		east := cluster.add(t, "east", nil, distant)
		west := cluster.add(t, "west", []*testNode{east}, distant)
		bothKnow := func(size int) bool { return allKnow([]*testNode{east, west}, size) }
		wait.Until(t, "the nodes know each other", func() bool { return bothKnow(2) })

		network.Split(map[string]int{"west": 1})
		<-time.After(3 * gossipToDeadTime) // virtual time
		require.True(t, bothKnow(1), "the partition went unnoticed")
		network.Split(nil)
		<-time.After(3 * discoveryInterval)
		require.True(t, bothKnow(2), "the partition has not healed")
	})
}

func TestNodeServesAloneOnlyIfNoSeedIsRunning(t *testing.T) {
	inBubble(t, func(t *testing.T, cluster *testNet) {
		first := cluster.add(t, "first", nil, nil)
		stranger := cluster.addRefused(t, "stranger", first, bytes.Repeat([]byte{1}, 32))
		namesake := cluster.addRefused(t, "first", first, testKey)
		time.Sleep(4 * loneTimeout)
		require.True(t, stranger.members.IsRefused(), "a node with another key")
		require.True(t, namesake.members.IsRefused(), "a second node of one name")
		require.False(t, stranger.members.Ready() || namesake.members.Ready() || first.members.IsRefused())

		first.kill()
		time.Sleep(2 * loneTimeout)
		require.True(t, stranger.members.Ready() && namesake.members.Ready(), "a survivor")
		require.False(t, stranger.members.IsRefused())
	})
}

func TestProbesCarryTheTime(t *testing.T) {
	inBubble(t, func(t *testing.T, cluster *testNet) {
		ahead := make(chan time.Duration, 1000)
		first := cluster.add(t, "first", nil, func(c *MembersConfig) {
			c.OnClock = func(_ string, theirs time.Time, _ time.Duration) { ahead <- time.Until(theirs) }
		})
		cluster.add(t, "second", []*testNode{first}, nil)
		require.Less(t, wait.Receive(t, "a reading", ahead).Abs(), time.Millisecond)
	})
}

func TestNodeThatIsTwoReleasesOlderIsRefused(t *testing.T) {
	m := newTestNet().add(t, "first", nil, nil).members
	old := m.Self()
	old.Capability = node.Oldest - 1
	meta, err := encodeMeta(old)
	require.NoError(t, err)
	err = gossipEvents{m}.NotifyAlive(&memberlist.Node{Name: "old", Addr: old.Addr.Addr().AsSlice(), Meta: meta})
	require.ErrorContains(t, err, "too old")
}
