package cluster

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
	"golang.org/x/time/rate"

	"hubbub/cluster/node"
	"hubbub/internal/task"
)

// MemberEvent is a change of another member. A node that restarts leaves and joins.
type MemberEvent struct {
	Kind MemberEventKind
	Node node.Member
}

// MemberEventKind is the kind of a MemberEvent.
type MemberEventKind int

// Kinds of MemberEvent.
const (
	MemberJoined  MemberEventKind = iota + 1
	MemberLeft                    // it left, or is believed dead
	MemberUpdated                 // Draining or Load changed
)

// MembersConfig has the settings of a node's membership.
type MembersConfig struct {
	Name    string // unique in the cluster, at most ownership.MaxOwner bytes
	Version string
	HTTP    string
	// Listen is the HOST:PORT for gossip (UDP and TCP), and is advertised to other nodes. Port 0 picks a free port. For
	// an unspecified host, an interface address is advertised, preferably a private one.
	Listen string
	// Join lists seed nodes as HOST:PORT. They are tried in turn until one responds, and again when all other members
	// are gone.
	Join []string
	// Keys have 16, 24 or 32 bytes each. The first one encrypts, and each of them can decrypt. At
	// least one is needed.
	Keys [][]byte
	// OnChange, if not nil, is called for each change of the other members, in order, from one goroutine. It may block;
	// changes in the meantime are coalesced.
	OnChange func(MemberEvent)
	// OnClock, if not nil, gets the time in each response to this node's probes. It must not block.
	OnClock func(name string, theirs time.Time, roundTrip time.Duration)
	// Logger may be nil.
	Logger *slog.Logger
	// LongTimeouts is for tests with real sockets on busy machines, in which no node dies. It lengthens the timeouts
	// for failure detection, home nodes, links, push/pull and leaving.
	LongTimeouts bool
	// Network is for tests on virtual time; nil means the system's sockets.
	Network Network

	// forget is how long memberlist gossips to dead nodes; 0 means gossipToDeadTime.
	forget time.Duration
}

// Members tracks cluster membership by gossip (memberlist, which is SWIM with Lifeguard: Das et al. 2002, Dadgar et al.
// 2018). All gossip is encrypted and authenticated with the cluster keys.
//
// A dead node is detected in about three seconds. Partitioned nodes try to rejoin every two seconds.
//
// Call NewMembers, optionally NewDirectory, then Start, and finally Close. The other methods are safe for concurrent
// use at any time.
type Members struct {
	cfg       MembersConfig
	log       *slog.Logger
	transport memberlist.NodeAwareTransport
	started   atomic.Pointer[memberlist.Memberlist] // nil until Start
	// claims is the Directory whose claims are gossiped too, or nil. The methods that gossip calls
	// must not call Members or memberlist, nor wait for a goroutine that does.
	claims *Directory

	mu      sync.Mutex // guards changes of current and lost
	current atomic.Pointer[view]
	lost    map[node.Process]lostMember

	readyOnce sync.Once     // closes ready
	ready     chan struct{} // closed when this node is Ready
	refused   atomic.Bool   // running seeds do not admit this node
	hasJoined atomic.Bool   // it has exchanged state with another node, at any time
	closed    atomic.Bool
	published node.Member // only used by publishChanges
	publish   chan struct{}
	conflict  rate.Sometimes // rate limits warnings about duplicate names
	tooOld    rate.Sometimes // likewise, about old releases

	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// NewMembers opens the sockets of a node, which sends nothing before Start. It fails when the
// configuration is invalid or the address is in use.
func NewMembers(cfg MembersConfig) (*Members, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Network == nil {
		cfg.Network = sockets{cfg.Logger}
	}
	m := &Members{
		cfg:      cfg,
		log:      cfg.Logger,
		lost:     make(map[node.Process]lostMember),
		publish:  make(chan struct{}, 1),
		ready:    make(chan struct{}),
		conflict: rate.Sometimes{Interval: conflictLogInterval},
		tooOld:   rate.Sometimes{Interval: conflictLogInterval},
	}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	var boot [8]byte
	_, _ = rand.Read(boot[:])
	self := node.Member{
		Process: node.Process{Name: cfg.Name, Boot: hex.EncodeToString(boot[:])},
		HTTP:    cfg.HTTP,
		Version: cfg.Version, Capability: node.Current,
	}

	if len(cfg.Keys) == 0 {
		return nil, errors.New("cluster key is required")
	}
	if err := validName(cfg.Name); err != nil {
		return nil, err
	}
	transport, addr, err := cfg.Network.ListenGossip(m.ctx, cfg.Name, cfg.Listen)
	if err != nil {
		return nil, err
	}
	self.Addr, self.Link = addr, netip.AddrPortFrom(addr.Addr(), addr.Port()+1)
	if _, err := encodeMeta(self); err != nil {
		discard(transport)
		return nil, err
	}
	m.transport = transport
	m.published = self
	m.current.Store(newView(self, nil))
	if len(cfg.Join) == 0 {
		m.setReady()
	}
	return m, nil
}

// Start starts gossip and discovery. Call it once, before Close.
func (m *Members) Start() error {
	keyring, err := memberlist.NewKeyring(m.cfg.Keys, m.cfg.Keys[0])
	if err != nil {
		return fmt.Errorf("load cluster keys: %w", err)
	}
	time.Sleep(task.UntilTick(gossipInterval)) // so that memberlist's tickers fire together with the others
	alone := m.current.Load()                  // others may join from here on
	list, err := memberlist.Create(m.gossipConfig(keyring))
	if err != nil {
		return fmt.Errorf("join the cluster: %w", err)
	}
	m.started.Store(list)
	m.running.Go(func() { m.notifyChanges(alone) })
	m.running.Go(func() { m.publishChanges(list) })
	m.running.Go(func() { m.discover(list) })
	return nil
}

// Self returns this node as it is now.
func (m *Members) Self() node.Member { return m.current.Load().self }

// Alive returns all nodes that are believed alive, by name. This node is one of them.
func (m *Members) Alive() []node.Member { return slices.Clone(m.current.Load().sorted) }

// Find returns a node that is believed alive, by name.
func (m *Members) Find(name string) (node.Member, bool) {
	n, ok := m.current.Load().nodes[name]
	return n, ok
}

// Address returns the address at which a process listens for links, or the zero value if the
// process is not alive.
func (m *Members) Address(p node.Process) netip.AddrPort {
	n, _ := m.Find(p.Name)
	if n.Process != p {
		return netip.AddrPort{}
	}
	return n.Link
}

// Ready reports whether this node has joined the cluster and has got the state of another node. It
// is always true for a node without nodes to join, and after loneTimeout if none of them is running.
func (m *Members) Ready() bool {
	select {
	case <-m.ready:
		return true
	default:
		return false
	}
}

// IsRefused reports whether a running cluster does not admit this node, for its key, name or release.
func (m *Members) IsRefused() bool { return !m.hasJoined.Load() && m.refused.Load() }

func (m *Members) setReady() { m.readyOnce.Do(func() { close(m.ready) }) }

// AwaitReady waits until the node is ready, or ctx ends.
func (m *Members) AwaitReady(ctx context.Context) {
	select {
	case <-m.ready:
	case <-ctx.Done():
	}
}

// SetDraining sets whether this node is shutting down. It propagates within a second.
func (m *Members) SetDraining(draining bool) {
	m.changeSelf(func(n *node.Member) { n.Draining = draining })
	task.Wake(m.publish)
}

// SetLoad sets this node's participant count. It propagates within a few seconds.
func (m *Members) SetLoad(participants int) {
	m.changeSelf(func(n *node.Member) { n.Load = participants })
}

// Close leaves the cluster gracefully, until ctx ends, and stops. It is idempotent.
func (m *Members) Close(ctx context.Context) error {
	if m.closed.Swap(true) {
		return nil
	}
	var leaveErr error
	if list := m.started.Load(); list != nil {
		timeout := leaveTimeout
		if m.cfg.LongTimeouts {
			timeout = time.Minute
		}
		leaveErr = leave(ctx, list, timeout)
	}
	return errors.Join(leaveErr, m.stop())
}

// leave announces this node's departure.
func leave(ctx context.Context, list *memberlist.Memberlist, timeout time.Duration) error {
	if deadline, ok := ctx.Deadline(); ok {
		timeout = max(time.Millisecond, min(timeout, time.Until(deadline)))
	}
	if err := list.Leave(timeout); err != nil {
		return fmt.Errorf("leave the cluster: %w", err)
	}
	return nil
}

// stop ends all goroutines without announcing a departure.
func (m *Members) stop() error {
	m.cancel()
	list := m.started.Load()
	if list == nil {
		discard(m.transport)
		return nil
	}
	m.running.Wait()
	if err := list.Shutdown(); err != nil {
		return fmt.Errorf("stop gossip: %w", err)
	}
	return nil
}
