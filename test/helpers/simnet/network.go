// Package simnet provides an in-memory network for cluster tests on virtual time. Time advances only when all nodes
// are idle, so production timeouts work regardless of machine load.
package simnet

import (
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	quicsim "github.com/quic-go/quic-go/testutils/simnet"
)

// Network implements cluster.Network. A port names a node, whatever the host. Safe for concurrent
// use.
type Network struct {
	mu     sync.Mutex
	last   uint16
	gossip map[uint16]*transport
	links  map[uint16]link
	side   map[string]int
	muted  string
	cut    map[[2]string]bool   // by sender and receiver
	paused map[string]time.Time // until when
	random *rand.Rand           // nil on a perfect network
	loss   float64
	delay  time.Duration
}

// lingering exceeds any timeout that a stopped node may still be waiting on.
const lingering = 10 * time.Second

// Test runs a test with its own network in a [synctest] bubble.
func Test(t *testing.T, test func(t *testing.T, n *Network)) {
	t.Helper()
	today := time.Now().Round(0)
	synctest.Test(t, func(t *testing.T) {
		// A synctest bubble starts in the year 2000, when link certificates are not valid.
		time.Sleep(time.Until(today))
		t.Cleanup(func() { time.Sleep(lingering) })
		test(t, &Network{
			last: 1000, gossip: make(map[uint16]*transport), links: make(map[uint16]link),
			cut: make(map[[2]string]bool), paused: make(map[string]time.Time),
		})
	})
}

// Split partitions the network by node name. Unlisted nodes are on side 0, so nil heals the partition.
func (n *Network) Split(side map[string]int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.side = side
}

// Mute drops the packets that a node sends, while it still receives. The name "" mutes no node.
func (n *Network) Mute(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.muted = name
}

// Cut drops the packets from one node to another, or lets them pass again.
func (n *Network) Cut(from, to string, cut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut[[2]string{from, to}] = cut
}

// Pause holds the packets from and to a node for a while. Its timers keep running.
func (n *Network) Pause(name string, d time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.paused[name] = time.Now().Add(d)
}

// Degrade drops a fraction of all packets, and delays each of the others by up to delay.
func (n *Network) Degrade(seed uint64, loss float64, delay time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.random, n.loss, n.delay = rand.New(rand.NewPCG(seed, 0)), loss, delay
}

// carry calls deliver when a packet arrives, or never. It does not block.
func (n *Network) carry(from, to string, deliver func()) {
	if n.Partitioned(from, to) {
		return
	}
	n.mu.Lock()
	wait, lost := max(0, time.Until(n.paused[from]), time.Until(n.paused[to])), false
	if n.random != nil {
		wait += time.Duration(n.random.Float64() * float64(n.delay))
		lost = n.random.Float64() < n.loss
	}
	n.mu.Unlock()
	switch {
	case lost:
	case wait > 0:
		time.AfterFunc(wait, deliver)
	default:
		deliver()
	}
}

// isHeld reports whether a TCP connection between two nodes makes no progress.
func (n *Network) isHeld(a, b string) bool {
	if n.Partitioned(a, b) || n.Partitioned(b, a) {
		return true
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return time.Until(n.paused[a]) > 0 || time.Until(n.paused[b]) > 0
}

// Partitioned reports whether packets from one node to another are dropped.
func (n *Network) Partitioned(from, to string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.side[from] != n.side[to] || n.muted != "" && n.muted == from || n.cut[[2]string{from, to}]
}

// ListenLinks opens a node's socket for links.
func (n *Network) ListenLinks(name string, at netip.AddrPort) (net.PacketConn, error) {
	return quicsim.NewSimConn(net.UDPAddrFromAddrPort(at), link{network: n, name: name}), nil
}

// link is a node's socket for links. It implements [quicsim.Router] for that socket.
type link struct {
	network *Network
	name    string
	socket  quicsim.PacketReceiver
}

func portOf(addr net.Addr) uint16 { return netip.MustParseAddrPort(addr.String()).Port() }

func (l link) AddNode(at net.Addr, socket quicsim.PacketReceiver) {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()
	l.socket = socket
	l.network.links[portOf(at)] = l
}

func (l link) SendPacket(p quicsim.Packet) error {
	l.network.mu.Lock()
	to, listens := l.network.links[portOf(p.To)]
	l.network.mu.Unlock()
	if listens {
		l.network.carry(l.name, to.name, func() { to.socket.RecvPacket(p) })
	}
	return nil
}
