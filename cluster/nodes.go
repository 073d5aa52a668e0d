// Package cluster provides membership ([Members]), room ownership ([Directory]) and RPC between nodes ([Nodes]).
package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/cluster/clocks"
	"hubbub/cluster/link"
	"hubbub/cluster/node"
	"hubbub/cluster/pause"
	"hubbub/cluster/rpc"
)

// ownerProbeTimeout limits pinging an owner node that another node reported as unreachable.
const ownerProbeTimeout = 300 * time.Millisecond

// Nodes connects this node to the cluster. It tracks live nodes and carries RPCs; see [rpc.Peers].
//
// Create it with [New] or [Standalone], register handlers with [rpc.Handle], and call Start. After that it is safe for
// concurrent use.
type Nodes struct {
	// Members, Directory and Links are nil on a standalone node. Links is also nil before Start.
	Members   *Members
	Directory *Directory
	Links     *link.Mesh

	self     node.Process
	log      *slog.Logger
	keys     [][]byte
	socket   net.PacketConn // for links
	rooms    Rooms
	handlers map[string]rpc.Handler      // by kind of request
	streams  map[string]func(rpc.Stream) // by kind of stream; other kinds go to rooms
	departed departureLog
	missed   *backlog // nil on a standalone node

	clocks       *clocks.Offsets // nil on a standalone node
	pauses       pause.Watch
	watching     sync.WaitGroup
	stopWatching context.CancelFunc // nil before Start
}

// Rooms is the room replication layer. Its methods are called concurrently.
type Rooms interface {
	// ClaimChanged is called for DirectoryConfig.OnChange.
	ClaimChanged(room string, now Claim, known bool)
	// ServeStream and ReceiveDatagram are methods of link.Handler.
	ServeStream(ctx context.Context, s *link.Stream)
	ReceiveDatagram(from node.Process, b []byte)
}

// Standalone returns the Nodes of a single server, which need neither Start nor Close.
func Standalone(self node.Process) *Nodes {
	return &Nodes{self: self, log: slog.New(slog.DiscardHandler), handlers: make(map[string]rpc.Handler)}
}

// New opens two sockets: one for gossip, and one for links at the next port. The node sends nothing
// before Start. Each key has 32 bytes. cfg.OnChange and cfg.OnClock are not used.
func New(cfg MembersConfig) (*Nodes, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	n := &Nodes{log: cfg.Logger, keys: cfg.Keys, handlers: make(map[string]rpc.Handler), missed: newBacklog()}
	cfg.OnChange = func(e MemberEvent) {
		if e.Kind == MemberLeft {
			n.departed.record(e.Node.Process)
			n.clocks.Forget(e.Node.Name)
		}
	}
	isMember := func(name string) bool {
		_, found := n.Members.Find(name)
		return found
	}
	n.clocks = clocks.New(clocks.Config{Paused: n.pauses.Report, IsMember: isMember, Log: cfg.Logger})
	cfg.OnClock = n.clocks.Observe
	if err := n.openSockets(cfg); err != nil {
		return nil, err
	}
	n.self = n.Members.Self().Process
	n.Directory = NewDirectory(DirectoryConfig{
		Members: n.Members, Logger: cfg.Logger,
		OnChange: func(room string, now Claim, known bool) { n.rooms.ClaimChanged(room, now, known) },
		Call: func(ctx context.Context, to node.Process, body []byte) ([]byte, error) {
			return n.Links.Request(ctx, to, kindDirectory, body)
		},
		Probe: func(ctx context.Context, p node.Process) bool {
			ctx, cancel := context.WithTimeout(ctx, ownerProbeTimeout)
			defer cancel()
			return n.Links.Ping(ctx, p) == nil
		},
	})
	n.handlers[kindDirectory] = n.Directory.ServeRequest
	rpc.Handle(n, kindBehind, n.serveBehind)
	return n, nil
}

// openSockets creates n.Members with its gossip socket, and opens the link socket on the next port. With port 0, it
// retries until both are free.
func (n *Nodes) openSockets(cfg MembersConfig) (err error) {
	given, _ := netip.ParseAddrPort(cfg.Listen) // invalid without a host
	_, port, _ := net.SplitHostPort(cfg.Listen)
	for range portAttempts {
		if n.Members, err = NewMembers(cfg); err != nil {
			return err
		}
		listen := n.Members.Self().Link
		if given.Addr().IsUnspecified() {
			listen = netip.AddrPortFrom(given.Addr(), listen.Port())
		}
		if n.socket, err = n.Members.cfg.Network.ListenLinks(cfg.Name, listen); err == nil {
			return nil
		}
		err = errors.Join(fmt.Errorf("listen on link port (gossip port + 1): %w", err), n.Members.stop())
		if port != "0" {
			break
		}
	}
	return err
}

// Start joins the cluster. Call it once.
func (n *Nodes) Start(rooms Rooms) (err error) {
	if n.IsStandalone() {
		return nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	n.rooms, n.stopWatching = rooms, cancel
	n.watching.Go(func() { n.pauses.Run(ctx) })
	cfg := link.Config{
		Self: n.self, Socket: n.socket, Address: n.Members.Address, Keys: n.keys,
		Handler:        incoming{Rooms: rooms, handlers: n.handlers, streams: n.streams},
		ConnectionLost: n.linkLost, Logger: n.log, LastPause: n.LastPause,
	}
	if n.Members.cfg.LongTimeouts {
		cfg.IdleTimeout = time.Minute
	}
	if n.Links, err = link.New(cfg); err != nil {
		return fmt.Errorf("start cluster links: %w", err)
	}
	return n.Members.Start()
}

func (n *Nodes) linkLost(p node.Process) {
	n.departed.record(p)
	n.clocks.LinkLost()
}

// ClockSkew returns how far this node's clock is ahead of the cluster's time; see package clocks.
func (n *Nodes) ClockSkew() time.Duration {
	if n.IsStandalone() {
		return 0
	}
	return n.clocks.Skew()
}

// Close leaves the cluster gracefully, until ctx ends, and stops.
func (n *Nodes) Close(ctx context.Context) error {
	if n.IsStandalone() {
		return nil
	}
	if n.stopWatching != nil {
		defer n.watching.Wait()
		defer n.stopWatching()
	}
	n.missed.close()
	if err := n.Members.Close(ctx); err != nil {
		// Failure detection on the other nodes takes over.
		n.log.Warn("failed to leave cluster gracefully", "err", err)
	}
	var err error
	if n.Links != nil {
		err = n.Links.Close()
	} else {
		_ = n.socket.Close() // closed already if Start has failed
	}
	n.Directory.Close()
	return err
}

// Collectors returns the metrics of gossip, claims and links. Call it after Start.
func (n *Nodes) Collectors() []prometheus.Collector {
	if n.IsStandalone() {
		return nil
	}
	skew := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "hubbub_cluster_clock_skew_seconds",
		Help: "How far this node's clock is ahead of the median of all nodes. It is 0 within one second.",
	}, func() float64 { return n.ClockSkew().Seconds() })
	return []prometheus.Collector{n.Links, n.Directory, skew}
}

// AwaitReady blocks until the node has joined the cluster or ctx ends.
func (n *Nodes) AwaitReady(ctx context.Context) {
	if !n.IsStandalone() {
		n.Members.AwaitReady(ctx)
	}
}

// IsRefused reports whether a running cluster does not admit this node, whose rooms would then be separate copies.
func (n *Nodes) IsRefused() bool { return !n.IsStandalone() && n.Members.IsRefused() }

// SetDraining announces that this node is shutting down and takes no new rooms.
func (n *Nodes) SetDraining() {
	if !n.IsStandalone() {
		n.Members.SetDraining(true)
	}
}

// IsStandalone reports whether clustering is disabled.
func (n *Nodes) IsStandalone() bool { return n.Members == nil }

// Self returns this process.
func (n *Nodes) Self() node.Process { return n.self }

// Others returns all other nodes that are alive.
func (n *Nodes) Others() []node.Member {
	if n.IsStandalone() {
		return nil
	}
	var others []node.Member
	for _, other := range n.Members.Alive() {
		if other.Name != n.self.Name {
			others = append(others, other)
		}
	}
	return others
}

// Find returns the node of a process, or false if the process is not alive. A restarted node is a different process.
func (n *Nodes) Find(p node.Process) (node.Member, bool) {
	if n.IsStandalone() {
		return node.Member{}, false
	}
	found, ok := n.Members.Find(p.Name)
	return found, ok && found.Process == p
}

// HasDeparted reports whether a process left or lost its last link within the given time.
func (n *Nodes) HasDeparted(p node.Process, within time.Duration) bool {
	return n.departed.within(p, within)
}

// IsLinked reports whether a process has sent this one anything within the link timeout.
func (n *Nodes) IsLinked(p node.Process) bool { return !n.IsStandalone() && n.Links.IsConnected(p) }

// LastPause returns the latest pause of this process. A standalone node has none, since its clients have no other.
func (n *Nodes) LastPause() node.Pause { return n.pauses.Last() }

// errStandalone is returned for an RPC on a standalone node.
var errStandalone = errors.New("node is not part of a cluster")

// maxDeparted limits the processes in a departureLog.
const maxDeparted = 1024

// departureLog records when processes departed. The zero value is empty. It is safe for concurrent use.
type departureLog struct {
	mu   sync.Mutex
	when map[node.Process]time.Time
}

func (d *departureLog) record(p node.Process) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.when == nil || len(d.when) >= maxDeparted {
		d.when = make(map[node.Process]time.Time)
	}
	d.when[p] = time.Now()
}

// within reports whether p departed within limit.
func (d *departureLog) within(p node.Process, limit time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	at, gone := d.when[p]
	return gone && time.Since(at) <= limit
}

// since returns the processes that departed within limit.
func (d *departureLog) since(limit time.Duration) (recent []node.Process) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for p, at := range d.when {
		if time.Since(at) <= limit {
			recent = append(recent, p)
		}
	}
	return recent
}
