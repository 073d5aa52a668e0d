package cluster

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"log"
	"log/slog"
	"time"

	"github.com/hashicorp/memberlist"

	"hubbub/cluster/node"
)

// Parameters of memberlist.
const (
	gossipLabel    = "hubbub"
	gossipInterval = 100 * time.Millisecond
	// gossipNodes is the number of nodes that are sent gossip at each interval.
	gossipNodes   = 3
	probeInterval = 500 * time.Millisecond
	// Indirect probes, by way of other nodes, take as long again within the interval.
	probeTimeout      = 200 * time.Millisecond
	suspicionMult     = 4
	suspicionMaxMult  = 2 // suspicion timeout multiplier while only one node suspects
	slowdownMax       = 4 // probe timeout multiplier while this node is slow itself
	pushPullInterval  = 10 * time.Second
	gossipToDeadTime  = 30 * time.Second
	streamTimeout     = 5 * time.Second
	retransmitMult    = 6
	handoffQueueDepth = 4096
	packetSize        = 1400
	// maxBroadcast limits a claims message, in bytes, so that it always fits into a memberlist packet.
	maxBroadcast = 1200

	leaveTimeout        = 2 * time.Second
	conflictLogInterval = 30 * time.Second
)

var errNotStarted = errors.New("gossip not started")

// memberlist calls the methods of both from its own goroutines.
type (
	// gossipDelegate exchanges a Directory's claims through memberlist.
	gossipDelegate struct{ m *Members }
	// gossipEvents receives membership events from memberlist.
	gossipEvents struct{ m *Members }
)

func (m *Members) gossipConfig(keyring *memberlist.Keyring) *memberlist.Config {
	self := m.Self()
	c := memberlist.DefaultLANConfig()
	c.Name = self.Name
	c.Label = gossipLabel
	c.Transport = m.transport
	c.AdvertiseAddr, c.AdvertisePort = self.Addr.Addr().String(), int(self.Addr.Port())
	c.BindPort = int(self.Addr.Port())
	c.Keyring = keyring
	c.GossipVerifyIncoming, c.GossipVerifyOutgoing = true, true

	c.GossipInterval, c.GossipNodes = gossipInterval, gossipNodes
	c.GossipToTheDeadTime = cmp.Or(m.cfg.forget, gossipToDeadTime)
	c.ProbeInterval, c.ProbeTimeout = probeInterval, probeTimeout
	c.SuspicionMult, c.SuspicionMaxTimeoutMult = suspicionMult, suspicionMaxMult
	c.AwarenessMaxMultiplier = slowdownMax
	c.PushPullInterval = pushPullInterval
	c.TCPTimeout = streamTimeout
	c.RetransmitMult = retransmitMult
	if m.cfg.LongTimeouts {
		c.SuspicionMult, c.TCPTimeout = 100, time.Minute
	}
	c.HandoffQueueDepth = handoffQueueDepth
	c.UDPBufferSize = packetSize
	c.DeadNodeReclaimTime = time.Second // a node may come back at another address
	c.EnableCompression = false         // claims are compact already, and LZW is slow

	c.Delegate = gossipDelegate{m}
	c.Events, c.Alive, c.Conflict = gossipEvents{m}, gossipEvents{m}, gossipEvents{m}
	c.Merge, c.Ping = gossipEvents{m}, gossipDelegate{m}
	c.Logger = log.New(gossipLog{m.log}, "", 0)
	return c
}

// NodeMeta implements memberlist.Delegate.
func (d gossipDelegate) NodeMeta(int) []byte {
	meta, err := encodeMeta(d.m.Self())
	if err != nil {
		// This cannot happen: NewMembers has encoded the metadata once, and the parts that change
		// later take less than the space left.
		d.m.log.Error("failed to encode node metadata", "err", err)
	}
	return meta
}

// NotifyMsg implements memberlist.Delegate. It does not block, and copies b, which memberlist reuses.
func (d gossipDelegate) NotifyMsg(b []byte) {
	if d.m.claims != nil {
		d.m.claims.receive(bytes.Clone(b))
	}
}

// GetBroadcasts implements memberlist.Delegate. It returns one message, as full as possible.
func (d gossipDelegate) GetBroadcasts(overhead, limit int) [][]byte {
	if d.m.claims == nil {
		return nil
	}
	message := d.m.claims.nextMessage(min(limit-overhead, maxBroadcast))
	if message == nil {
		return nil
	}
	return [][]byte{message}
}

// LocalState implements memberlist.Delegate. It returns all claims for a push/pull.
func (d gossipDelegate) LocalState(bool) []byte {
	if d.m.claims == nil {
		return nil
	}
	return d.m.claims.state()
}

// MergeRemoteState implements memberlist.Delegate. It merges the claims of a push/pull.
func (d gossipDelegate) MergeRemoteState(b []byte, _ bool) {
	if d.m.claims != nil {
		d.m.claims.merge(b)
	}
	if len(d.m.current.Load().nodes) > 1 { // the state may be this node's own, if it joined itself
		d.m.hasJoined.Store(true)
		d.m.setReady()
	}
}

// AckPayload implements memberlist.PingDelegate. It is the time in Unix microseconds.
func (gossipDelegate) AckPayload() []byte { return binary.AppendVarint(nil, time.Now().UnixMicro()) }

// NotifyPingComplete implements memberlist.PingDelegate. Nodes before node.GroupCalls send no payload.
func (d gossipDelegate) NotifyPingComplete(other *memberlist.Node, roundTrip time.Duration, payload []byte) {
	if micros, size := binary.Varint(payload); size > 0 && d.m.cfg.OnClock != nil {
		d.m.cfg.OnClock(other.Name, time.UnixMicro(micros), roundTrip)
	}
}

// send sends one packet to a member. There NotifyMsg gets it.
func (m *Members) send(to node.Member, message []byte) error {
	list := m.started.Load()
	if list == nil {
		return errNotStarted
	}
	return list.SendToAddress(memberlist.Address{Addr: to.Addr.String(), Name: to.Name}, message)
}

// sendReliably sends a message of any size by TCP. It takes up to streamTimeout.
func (m *Members) sendReliably(to node.Member, message []byte) error {
	list := m.started.Load()
	if list == nil {
		return errNotStarted
	}
	return list.SendReliable(&memberlist.Node{Name: to.Name, Addr: to.Addr.Addr().AsSlice(), Port: to.Addr.Port()},
		message)
}

// gossipLog writes memberlist's log at debug level. Most of its errors come from unauthenticated packets, and Members
// logs joins and leaves itself.
type gossipLog struct{ log *slog.Logger }

func (w gossipLog) Write(line []byte) (int, error) {
	if w.log.Enabled(context.Background(), slog.LevelDebug) {
		w.log.Debug("gossip", "line", string(bytes.TrimSpace(line)))
	}
	return len(line), nil
}
