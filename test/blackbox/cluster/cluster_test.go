package cluster

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// clusterConfig configures a cluster.
type clusterConfig struct {
	nodes   int // a single node runs standalone, without cluster flags
	redis   bool
	args    []string // extra flags for all nodes
	binary  string   // of the first start; "": the server under test
	network *network // nil: loopback, each node at an address of its own
}

// cluster is a set of nodes under one key.
type cluster struct {
	clusterConfig
	members []*node
	redis   *redis // nil without
	key     string // --cluster-key
	engine  *client.Engine
	local   *loopback.Network // the addresses of its nodes, unless they have a network of their own

	// lateAudio is set from a freeze until the recovery. A node that resumes sends audio that another path has overtaken,
	// which the server forwards in arrival order (sfu/rewrite).
	lateAudio atomic.Bool
}

// startCluster starts a cluster for one test and waits until membership converges. Such a test takes seconds, and is
// left to `make test-all`, except for the failover of an owner node.
func startCluster(t *testing.T, l clusterConfig) *cluster {
	t.Helper()
	if name, _, _ := strings.Cut(t.Name(), "/"); name != "TestOwnerNodeFailover" {
		tier.All(t)
	}
	process.NoteSources(t)
	if l.redis {
		program.Find(t, "redis-server")
	}
	c, err := launch(l)
	if c != nil {
		t.Cleanup(func() { assert.NoError(t, c.stop()) })
	}
	require.NoError(t, err)
	return c
}

func newKey() string {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	return base64.StdEncoding.EncodeToString(key)
}

// launch starts a cluster. The result must be stopped, even on error.
func launch(l clusterConfig) (*cluster, error) {
	c := &cluster{clusterConfig: l, key: newKey()}
	var err error
	c.engine, err = client.NewEngine(client.EngineConfig{
		// Servers on loopback are reached from there, those in namespaces from the host end of their
		// bridge.
		LocalIP: func(ip net.IP) bool {
			if l.network == nil {
				return ip.IsLoopback()
			}
			return ip.String() == l.network.gateway
		},
		// On a busy machine, bandwidth estimation would see congestion and pause video for up to 32 s.
		NoTransportCC: !*measuring,
	})
	if err != nil {
		return nil, err
	}
	if c.local, err = loopback.Reserve(); err != nil {
		return nil, err
	}
	if l.redis {
		c.redis = &redis{host: c.local.Host(100)}
		if l.network != nil {
			c.redis.host = l.network.gateway
		}
		if err := c.redis.start(); err != nil {
			return c, err
		}
	}
	for i := range l.nodes {
		n := &node{name: fmt.Sprintf("n%d", i+1), address: c.local.Host(i + 1), binary: l.binary}
		n.links = n.address
		if l.network != nil {
			l.network.attach(n, i)
		}
		c.members = append(c.members, n)
	}
	for i, n := range c.members {
		if err := c.start(n, c.members[:min(i, 1)]); err != nil {
			return c, err
		}
	}
	err = c.awaitConvergence()
	return c, err
}

// start runs a node with the given nodes, except itself, as seeds.
func (c *cluster) start(n *node, through []*node) error {
	n.args = slices.Concat([]string{"--api-key", testclient.TestKey.Flag()}, c.args)
	if c.redis != nil {
		n.args = append(n.args, "--redis", "redis://"+c.redis.address())
	}
	if c.nodes > 1 {
		n.args = append(n.args, "--cluster-listen", n.gossip(), "--cluster-key", c.key)
	}
	var join []string
	for _, other := range through {
		if other != n {
			join = append(join, other.gossip())
		}
	}
	if len(join) > 0 {
		n.args = append(n.args, "--cluster-join", strings.Join(join, ","))
	}
	return n.start()
}

// startAgain restarts a stopped node without waiting for it.
func (c *cluster) startAgain(t *testing.T, n *node) {
	t.Helper()
	require.NoError(t, n.CheckLog())
	require.NoError(t, c.start(n, c.members))
}

// restart has a node drain and starts it again, as the server under test. It waits until the others
// know it.
func (c *cluster) restart(t *testing.T, n *node) {
	t.Helper()
	n.drain(t)
	n.binary = serverBinary
	c.startAgain(t, n)
	require.NoError(t, c.awaitConvergence())
}

// up returns the running nodes.
func (c *cluster) up() []*node {
	return slices.DeleteFunc(slices.Clone(c.members), func(n *node) bool { return !n.running() })
}

// awaitConvergence waits until all running nodes are ready and see exactly each other as alive.
func (c *cluster) awaitConvergence() (problem error) {
	up := c.up()
	var names []string
	for _, n := range up {
		names = append(names, n.name)
	}
	poll(wait.Timeout, func() bool {
		for _, n := range up {
			if !n.running() {
				problem = fmt.Errorf("node %s has ended:\n%s", n.name, n.Log())
				return true
			}
			if v, err := n.view(); err != nil || !n.ready() || !slices.Equal(v.alive(), names) {
				problem = errors.Join(
					fmt.Errorf("node %s: ready %t, sees %v of %v", n.name, n.ready(), v.alive(), names),
					err,
				)
				return false
			}
		}
		problem = nil
		return true
	})
	return problem
}

// owner waits until all running nodes agree on a running owner of a room, and returns it.
func (c *cluster) owner(t *testing.T, room string) (owner *node) {
	t.Helper()
	var err error
	poll(wait.Timeout, func() bool { owner, err = c.agreedOwner(room); return err == nil })
	require.NoError(t, err)
	return owner
}

// agreedOwner returns the owner that all running nodes agree on, if it is running.
func (c *cluster) agreedOwner(room string) (*node, error) {
	var reported claim
	claims := make(map[claim][]string)
	for _, n := range c.up() {
		v, err := n.view()
		if err != nil {
			return nil, err
		}
		reported = v.Rooms[room]
		claims[reported] = append(claims[reported], n.name)
	}
	if owner := c.named(reported.Owner); owner != nil && len(claims) == 1 {
		return owner, nil
	}
	return nil, fmt.Errorf("the nodes do not agree on who owns %s: %+v", room, claims)
}

// named returns the running node with this name, or nil.
func (c *cluster) named(name string) *node {
	for _, n := range c.up() {
		if n.name == name {
			return n
		}
	}
	return nil
}

// wantGone waits until no node knows of a room.
func (c *cluster) wantGone(t *testing.T, room string) {
	t.Helper()
	for _, n := range c.up() {
		wait.Until(t, room+" is gone on "+n.name, func() bool {
			v, err := n.view()
			_, listed := v.Rooms[room]
			return err == nil && !listed
		})
	}
}

// printLogsOnFailure prints the log of each node's latest process if the test has failed.
func (c *cluster) printLogsOnFailure(t *testing.T) {
	t.Helper()
	if t.Failed() {
		for _, n := range c.members {
			t.Logf("the log of %s:\n%s", n.name, n.Log())
		}
	}
}

// stop stops all nodes and reports their errors.
func (c *cluster) stop() error {
	var problems []error
	// Concurrently, so that no node drains to another.
	for _, n := range c.up() {
		problems = append(problems, n.terminate())
	}
	for _, n := range c.members {
		problems = append(problems, n.finish())
	}
	if c.redis != nil {
		c.redis.kill()
	}
	return errors.Join(append(problems, c.local.Close())...)
}
