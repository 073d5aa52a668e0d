package cluster

import (
	"bytes"
	"context"
	"net/netip"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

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
