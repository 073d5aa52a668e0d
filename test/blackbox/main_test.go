// Package blackbox tests the server process end to end: audio, video, sockets, signals and crashes. It runs the real
// binary, with the race detector if the tests use it, and drives it with the Go client. Messaging is tested in-process
// in test/protocol.
//
// This package must not import the server's packages.
package blackbox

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
)

// built builds the server under test, when the first test needs it, and returns its path.
var built = sync.OnceValues(func() (string, error) { return process.Build(context.Background()) })

// shared is a lazily started guest-mode server without rate limits, for tests that neither stop nor measure it.
var shared = sync.OnceValues(func() (*server, error) { return launch("--limits=off", "--grace=1m") })

// started reports whether the server was started.
var started atomic.Bool

func sharedServer(t *testing.T) *server {
	t.Helper()
	started.Store(true)
	s, err := shared()
	require.NoError(t, err)
	process.NoteSources(t)
	return s
}

func TestMain(m *testing.M) {
	// These tests mostly wait, so parallelism can exceed the CPU count. Much more would delay audio.
	flag.Parse()
	if err := flag.Set("test.parallel", "10"); err != nil {
		panic(err)
	}
	code := m.Run()
	if started.Load() {
		s, err := shared()
		if err == nil {
			err = s.Stop()
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = max(code, 1)
		}
	}
	os.Exit(code)
}
