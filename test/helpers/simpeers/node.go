package simpeers

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/task"
)

const (
	// linkTimeout is how long a request waits on a link that has gone silent.
	linkTimeout = time.Second
	// retryInterval is the delay between redeliveries of a broadcast.
	retryInterval = time.Second
	latency       = 3 * time.Millisecond // at most, each way
	// While the network is degraded, one in lossOdds packets is lost, and another is delayed by up to maxDelay.
	lossOdds = 5
	maxDelay = 1500 * time.Millisecond
)

var errUnreachable = errors.New("node is unreachable")

// Node is one process of a node. It implements [rpc.Peers] and [online.Locator].
type Node struct {
	Ctx   context.Context //nolint:containedctx // ends when the process crashes
	Tasks *task.Group
	Hub   *online.Hub

	cluster  *Cluster
	index    int
	self     node.Process
	crash    context.CancelFunc
	handlers map[string]rpc.Handler

	// Guarded by the cluster's lock.
	paused, cutFromStore time.Time     // until when
	tripped              time.Time     // when the circuit breaker opened; zero while it is closed
	suspicion            map[*Node]int // ticks for which a process has been unreachable
}

// panicLog fails the test when a task.Guard logs a panic.
type panicLog struct{ c *Cluster }

func (l panicLog) Write(line []byte) (int, error) {
	l.c.t.Errorf("%s", line)
	return len(line), nil
}

func (c *Cluster) boot(index int) {
	n := &Node{
		cluster: c, index: index, handlers: make(map[string]rpc.Handler), suspicion: make(map[*Node]int),
		self: node.Process{Name: "n" + strconv.Itoa(index), Boot: time.Since(c.began).String()},
	}
	counter := prometheus.NewCounter(prometheus.CounterOpts{Name: "unused"})
	n.Ctx, n.crash = context.WithCancel(c.ctx)
	n.Tasks = task.NewGroup(task.NewGuard(slog.New(slog.NewTextHandler(panicLog{c}, nil)), counter))
	n.Hub = online.NewHub(n.Ctx, online.Config{
		Nodes: n, Locator: n, Tasks: n.Tasks, Lost: counter, Log: slog.New(slog.DiscardHandler),
	})
	c.service.Start(n)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes[index], c.processes = n, append(c.processes, n)
}

// String returns the node's name.
func (n *Node) String() string { return n.self.Name }

// Responds reports whether the process is neither paused nor crashed.
func (n *Node) Responds() bool {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	return n.responds()
}

func (n *Node) responds() bool { return n.Ctx.Err() == nil && !time.Now().Before(n.paused) }

// Await waits while the process is paused. It returns false if it has crashed.
func (n *Node) Await() bool { return n.cluster.await(n.Ctx, &n.paused) }

// await waits until a time that may be postponed meanwhile. It returns false if ctx has ended.
func (c *Cluster) await(ctx context.Context, until *time.Time) bool {
	for {
		c.mu.Lock()
		left := time.Until(*until)
		c.mu.Unlock()
		if left <= 0 || task.Sleep(ctx, left) != nil {
			return ctx.Err() == nil
		}
	}
}

// Self implements [rpc.Peers].
func (n *Node) Self() node.Process { return n.self }

// IsStandalone implements [rpc.Peers].
func (*Node) IsStandalone() bool { return false }

// Register implements [rpc.Peers].
func (n *Node) Register(kind string, handle rpc.Handler) { n.handlers[kind] = handle }

// peers returns the other nodes that this one believes to be alive, or dead.
func (n *Node) peers(alive bool) (found []*Node) {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	for _, other := range n.cluster.nodes {
		if other != nil && other.index != n.index && alive == (n.suspicion[other] < suspicionTicks) {
			found = append(found, other)
		}
	}
	return found
}

// Others implements [rpc.Peers].
func (n *Node) Others() (others []node.Member) {
	for _, other := range n.peers(true) {
		others = append(others, node.Member{Process: other.self})
	}
	return others
}

// Absent implements [rpc.Peers].
func (n *Node) Absent() (absent []node.Process) {
	for _, other := range n.peers(false) {
		absent = append(absent, other.self)
	}
	return absent
}

// Find implements [rpc.Peers].
func (n *Node) Find(p node.Process) (node.Member, bool) {
	return node.Member{Process: p}, p == n.self || n.find(p) != nil
}

func (n *Node) find(p node.Process) *Node {
	for _, other := range n.peers(true) {
		if other.self == p {
			return other
		}
	}
	return nil
}

// transmit carries a packet to another node, and reports whether that has received it.
func (n *Node) transmit(to *Node) bool {
	if !n.Await() {
		return false
	}
	c := n.cluster
	c.mu.Lock()
	delay, lost := Between(c.random, 0, latency), c.isCut(n, to)
	if time.Now().Before(c.lossy) {
		switch c.random.IntN(lossOdds) {
		case 0:
			lost = true
		case 1:
			delay = Between(c.random, 0, maxDelay)
		}
	}
	c.mu.Unlock()
	return !lost && c.Sleep(delay) && to.Await()
}

// Request implements [rpc.Peers]. The handler may run after it has returned.
func (n *Node) Request(ctx context.Context, to node.Process, kind string, body []byte) ([]byte, error) {
	other := n.find(to)
	if !n.Await() || other == nil || ctx.Err() != nil {
		return nil, errUnreachable
	}
	var (
		response []byte
		failure  error
		done     = make(chan struct{})
	)
	n.cluster.Go(func() {
		if n.transmit(other) {
			response, failure = other.handlers[kind](other.Ctx, n.self, body)
			if other.transmit(n) {
				close(done)
			}
		}
	})
	defer n.Await()
	select {
	case <-done:
		return response, failure
	case <-ctx.Done():
	case <-time.After(linkTimeout):
	}
	return nil, errUnreachable
}

// Broadcast implements [rpc.Peers].
func (n *Node) Broadcast(ctx context.Context, kind, _ string, event any) {
	var first sync.WaitGroup
	for _, other := range slices.Concat(n.peers(true), n.peers(false)) {
		send := func(ctx context.Context) bool {
			_, err := rpc.Call[struct{}](ctx, n, other.self, kind, event)
			return err == nil
		}
		first.Go(func() {
			if send(ctx) {
				return
			}
			n.Tasks.Go(func() {
				for sent := false; !sent && other.Ctx.Err() == nil && task.Sleep(n.Ctx, retryInterval) == nil; {
					sent = send(n.Ctx)
				}
			})
		})
	}
	first.Wait()
}

// IsBehind implements [rpc.Peers]. Broadcasts are not modeled as a condition of other events.
func (*Node) IsBehind(context.Context, node.Process) bool { return false }
