// Package cluster tests a cluster end to end, with real processes, a real redis-server, reconnecting media clients and
// injected faults. Each test checks the state after a fault and prints the recovery time.
//
// `.ci/run` runs the tests without faults, and one failover. `make test-all` injects each fault once, with the race
// detector and lenient bounds. `make faults` (-faults) enforces the documented bounds at a larger scale.
//
// Files:
//
//	cluster, node, redis, namespaces           servers and network
//	person, seat, reconnect                    clients, connections and migration
//	record, talk                               observed rosters and versions; senders of chat and whispers
//	chat_log, chat_invariants                  a client's message list, and checks of the history
//	chaos, chaos_faults, chaos_invariants      seeded faults (-seed) and invariants
//	upgrade                                    rolling upgrade (`make upgrade`)
//	scale, crowd                               thousands of rooms (`make bench-cluster`)
//	bounds                                     repetitions, limits and measurements
//
// This package must not import the server's packages.
package cluster

import (
	"context"
	"flag"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/process"
	"hubbub/test/helpers/program"
)

// serverBinary is the server under test.
var serverBinary string

// shared is a lazily started three-node cluster with Redis, for tests without faults.
var shared = sync.OnceValues(func() (*cluster, error) { return launch(clusterConfig{nodes: 3, redis: true}) })

// started reports whether the cluster was started.
var started atomic.Bool

func sharedCluster(t *testing.T) *cluster {
	t.Helper()
	process.NoteSources(t)
	program.Find(t, "redis-server")
	started.Store(true)
	c, err := shared()
	require.NoError(t, err)
	return c
}

func TestMain(m *testing.M) {
	flag.Parse()
	// Fault tests measure audio. A few can overlap their waits, but many would compete for CPU.
	if err := flag.Set("test.parallel", fmt.Sprint(full(1, 3))); err != nil {
		panic(err)
	}
	os.Exit(run(m))
}

func run(m *testing.M) (code int) {
	var err error
	if serverBinary, err = process.Build(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	code = m.Run()
	if started.Load() {
		c, err := shared()
		if err == nil {
			err = c.stop()
		}
		if err != nil {
			code = max(code, 1)
			fmt.Fprintln(os.Stderr, "the shared cluster:", err)
		}
	}
	return code
}
