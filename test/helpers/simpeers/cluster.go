// Package simpeers simulates a cluster for one service, on virtual time: requests between nodes, membership, presence
// and access to a shared store, with seeded faults. A seed fixes the sequence of faults but not the scheduling of
// goroutines, so a failure prints its history.
package simpeers

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hubbub/cluster/node"
	"hubbub/internal/task"
)

const (
	size = 3
	// tick is how often membership, presence and circuit breakers change.
	tick = 250 * time.Millisecond
	// suspicionTicks is how long a node must be unreachable to be believed dead.
	suspicionTicks = 12
	// Recovery is how long after the last fault the nodes know each other and reach the store again.
	Recovery = 3 * time.Second
)

// Cluster is a set of nodes and their shared store. It is safe for concurrent use.
type Cluster struct {
	t       *testing.T
	seed    uint64
	began   time.Time
	service Service
	stop    context.CancelFunc
	ctx     context.Context //nolint:containedctx // the life of the simulation
	running sync.WaitGroup

	mu        sync.Mutex
	random    *rand.Rand // for delay and loss
	history   []string
	nodes     [size]*Node // the newest process of each name
	processes []*Node
	cut       [size][size]time.Time // until when packets from one node to another are lost
	lossy     time.Time             // until when requests are lost and delayed at random
	frozen    time.Time             // until when the store executes nothing
	outages   [][2]time.Time        // of the store, for any node
	healed    time.Time             // when the last fault ends
	presence  map[node.Process][]string
}

// Service is what a test runs on a Cluster.
type Service struct {
	// Start starts the service on a new process, before it gets requests.
	Start func(n *Node)
	// Wipe empties the shared store.
	Wipe func()
}

// Seeds runs a test for each seed from first on, in a [synctest] bubble. The test calls [Cluster.Start].
func Seeds(t *testing.T, first, count uint64, test func(t *testing.T, c *Cluster)) {
	t.Helper()
	for seed := first; seed < first+count; seed++ {
		t.Run("seed="+strconv.FormatUint(seed, 10), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := &Cluster{t: t, seed: seed, began: time.Now(), presence: make(map[node.Process][]string)}
				c.random = c.Random("network")
				c.ctx, c.stop = context.WithCancel(t.Context())
				defer c.close()
				test(t, c)
			})
		})
	}
}

// Start starts three nodes.
func (c *Cluster) Start(s Service) {
	c.service = s
	for i := range size {
		c.boot(i)
	}
	c.Go(func() { task.Every(c.ctx, tick, c.gossip) })
}

func (c *Cluster) close() {
	c.stop()
	c.running.Wait()
	for _, n := range c.processes {
		n.Tasks.Wait()
	}
	if c.t.Failed() {
		c.t.Log("history:\n" + strings.Join(c.history, "\n"))
	}
}

// Go runs f on a goroutine that the simulation waits for at its end.
func (c *Cluster) Go(f func()) { c.running.Go(f) }

// Sleep lets virtual time pass. It returns false if the simulation has ended.
func (c *Cluster) Sleep(d time.Duration) bool { return task.Sleep(c.ctx, d) == nil }

// Random returns a source that depends only on the seed and a name. It is for one goroutine.
func (c *Cluster) Random(name string) *rand.Rand {
	var key [32]byte
	copy(key[:], fmt.Sprint(c.seed, " ", name))
	return rand.New(rand.NewChaCha8(key))
}

// Between returns a random duration.
func Between(r *rand.Rand, least, most time.Duration) time.Duration {
	return least + time.Duration(r.Int64N(int64(most-least)))
}

// Logf adds a line to the history.
func (c *Cluster) Logf(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.history = append(c.history, fmt.Sprintf("%8.3f ", time.Since(c.began).Seconds())+fmt.Sprintf(format, args...))
}

// Node returns the newest process of the node with an index.
func (c *Cluster) Node(index int) *Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[index]
}

// Pick returns a random node that is running, as a load balancer does.
func (c *Cluster) Pick(r *rand.Rand) *Node {
	for {
		n := c.Node(r.IntN(size))
		if n.Responds() || !c.Sleep(tick) {
			return n
		}
	}
}

// gossip updates what each node believes about the others, and its entry in presence.
func (c *Cluster) gossip() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		if !n.responds() {
			continue
		}
		for _, other := range c.processes {
			if other.responds() && !c.isCut(n, other) && !c.isCut(other, n) {
				n.suspicion[other] = 0
			} else {
				n.suspicion[other]++
			}
		}
		if !time.Now().Before(c.frozen) && !time.Now().Before(n.cutFromStore) {
			if !n.tripped.IsZero() && c.hadOutage(n.tripped, time.Now()) {
				c.outages = append(c.outages, [2]time.Time{n.tripped, time.Now()}) // a pause may have prolonged it
			}
			n.tripped, c.presence[n.self] = time.Time{}, n.users()
		}
	}
}

func (c *Cluster) isCut(from, to *Node) bool { return time.Now().Before(c.cut[from.index][to.index]) }

// HadOutage reports whether any node could not use the store at some time between from and to.
func (c *Cluster) HadOutage(from, to time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hadOutage(from, to)
}

func (c *Cluster) hadOutage(from, to time.Time) bool {
	return slices.ContainsFunc(c.outages, func(o [2]time.Time) bool {
		return !o[0].After(to) && !o[1].Add(storeTimeout).Before(from)
	})
}
