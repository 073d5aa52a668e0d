package blackbox

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

func TestSlowlorisIsCutOff(t *testing.T) {
	tier.CI(t)
	t.Parallel()
	for name, c := range map[string]struct{ first, then string }{
		"nothing":             {"", ""},
		"half a request":      {"GET /v1/signal HTTP/1.1\r\nHost: x\r\n", ""},
		"a byte now and then": {"GET /v1/signal HTTP/1.1\r\nX-Slow: ", "x"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			conn, err := net.Dial("tcp", strings.TrimPrefix(sharedServer(t).URL, "http://"))
			require.NoError(t, err)
			defer func() { _ = conn.Close() }()
			_, err = io.WriteString(conn, c.first)
			require.NoError(t, err)
			wait.Until(t, "the server closes the connection", func() bool {
				_, _ = io.WriteString(conn, c.then) // it may be closed already
				_ = conn.SetReadDeadline(time.Now().Add(500 * time.Millisecond))
				_, err := io.Copy(io.Discard, conn)
				return !errors.Is(err, os.ErrDeadlineExceeded)
			})
		})
	}
}

func TestDroppedClientIsCleanedUpAfterGracePeriod(t *testing.T) {
	t.Parallel()
	s := start(t, "--grace=1s")
	warm := s.Guest(t, "Warm").WithSlots("warm", 2) // lazy initialization is done
	leaveAll(t, warm)
	wantEmpty(t, s)
	baseline := settledGoroutines(t, s)

	watcher := s.Guest(t, "Watcher").WithSlots("tea", 2)
	var gone []*testclient.Person
	for range 5 {
		gone = append(gone, s.Guest(t, "Gone").WithSlots("tea", 2))
	}
	for _, p := range gone {
		watcher.WantHears(p)
	}
	for i, p := range gone {
		p.Abort()
		if i > 0 { // one client's media stay connected, and must be cleaned up too
			require.NoError(t, p.Media.Close())
		}
	}
	for _, p := range gone {
		watcher.WantState(p.ID(), "reconnecting")
		assert.Equal(t, "timeout", watcher.WantLeft(p.ID()).Reason)
	}
	wantSlotsEmpty(watcher)
	leaveAll(t, watcher)
	wantEmpty(t, s)
	wantGoroutines(t, s, baseline)
}

// wantSlotsEmpty waits for a notification that the client's slots are empty.
func wantSlotsEmpty(p *testclient.Person) {
	p.T.Helper()
	wait.Until(p.T, "empty slots", func() bool {
		return !slices.ContainsFunc(
			slices.Collect(maps.Values(p.Slots())),
			func(s client.Slot) bool { return s.Participant != "" },
		)
	})
}

func leaveAll(t *testing.T, everyone ...*testclient.Person) {
	t.Helper()
	for _, p := range everyone {
		assert.NoError(t, errors.Join(p.Leave(), p.Media.Close()))
	}
}

// wantEmpty waits until the metrics show that nothing is left: no rooms, participants,
// peers.
func wantEmpty(t *testing.T, s *server) {
	t.Helper()
	for _, name := range []string{"hubbub_rooms", "hubbub_participants", "hubbub_sfu_peers"} {
		s.wantMetric(t, name, "0")
	}
}

// settledGoroutines waits for the number of goroutines to stay the same for a while.
func settledGoroutines(t *testing.T, s *server) int {
	t.Helper()
	last, since := s.goroutines(t), time.Now()
	wait.Until(t, "the number of goroutines settles", func() bool {
		if n := s.goroutines(t); n != last {
			last, since = n, time.Now()
		}
		return time.Since(since) > time.Second
	})
	return last
}

// wantGoroutines waits until there are no more than at the beginning. The admin server's own
// connections come and go.
func wantGoroutines(t *testing.T, s *server, baseline int) {
	t.Helper()
	const ownConnections = 3
	wait.Success(t, "no more goroutines than at the beginning", func() error {
		if s.goroutines(t) > baseline+ownConnections {
			return fmt.Errorf("there were %d: %s", baseline, s.get(t, goroutineProfile))
		}
		return nil
	})
}

func TestSIGTERMClosesWith1012AndExits(t *testing.T) {
	t.Parallel()
	s := start(t)
	idle, p := s.Guest(t, "Idle"), s.Guest(t, "Ada").WithSlots("tea", 2)
	require.NoError(t, s.Signal(syscall.SIGTERM))
	p.WantClosed(websocket.CloseServiceRestart)
	idle.WantClosed(websocket.CloseServiceRestart)
	assert.NoError(t, s.Wait(wait.Timeout))
}
