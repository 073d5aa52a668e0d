// Package inprocess runs a server in the test's process. Connections are in memory, so tests can use virtual time:
// timeouts elapse instantly, and machine load cannot reorder events.
package inprocess

import (
	"context"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/api/module"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/room/live"
	"hubbub/server"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/user/signin/password"
	"hubbub/sfu"
	"hubbub/test/helpers/contract"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// Grace is the default grace period.
const Grace = 20 * time.Second

// Node is what tests use of [server.Server]. With the concrete type, each package that imports this one would compile
// method wrappers for every type that the server refers to.
type Node interface {
	prometheus.Collector

	Route(mux *http.ServeMux)
	Modules() []module.Module
	Rooms() *live.Rooms
	FirstOwner(ctx context.Context) (string, error)
	Webhooks() http.Handler
	Drain(ctx context.Context)
	Shutdown(ctx context.Context) error
}

// Server is an in-process node.
type Server struct {
	testclient.Endpoint

	Node Node
	DB   *storage.DB

	media *sfu.SFU
	stop  func()
}

// Start starts a guest-mode server with its own database and trusted loopback proxies. change, if not nil, edits the
// configuration. The server stops with the test.
func Start(t testing.TB, change func(*server.Config)) *Server {
	t.Helper()
	return start(t, openMedia(t), change)
}

// Test runs a parallel test with its own server in a [synctest] bubble.
func Test(t *testing.T, change func(*server.Config), test func(t *testing.T, s *Server)) {
	t.Helper()
	t.Parallel()
	media := openMedia(t) // blocking on real sockets would stall virtual time
	synctest.Test(t, func(t *testing.T) {
		s := start(t, media, offline(change))
		s.Settle = synctest.Wait
		// The server's periodic tasks keep synctest from detecting deadlocks.
		late := time.AfterFunc(10_000*time.Hour, func() { panic("test deadlocked") })
		t.Cleanup(func() { late.Stop() })
		test(t, s)
	})
}

// TestNode runs a parallel test on a simulated network. The change passed to start must set Config.Nodes.
func TestNode(
	t *testing.T, test func(t *testing.T, network *simnet.Network, start func(change func(*server.Config)) *Server),
) {
	t.Helper()
	t.Parallel()
	media := openMedia(t)
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		test(t, network, func(change func(*server.Config)) *Server {
			return start(t, media, offline(change))
		})
	})
}

// Stop shuts the server down before the test ends.
func (s *Server) Stop() { s.stop() }

// Restart stops the server and starts a new one on the same database.
func (s *Server) Restart(t testing.TB, change func(*server.Config)) *Server {
	t.Helper()
	s.stop()
	return s.Another(t, func(cfg *server.Config) {
		if change != nil {
			change(cfg)
		}
		cfg.Storage = s.DB
	})
}

// Another starts an independent server.
func (s *Server) Another(t testing.TB, change func(*server.Config)) *Server {
	t.Helper()
	another := start(t, s.media, offline(change))
	another.Settle = s.Settle
	return another
}

// offline disables link previews, which need real sockets.
func offline(change func(*server.Config)) func(*server.Config) {
	return func(cfg *server.Config) {
		cfg.NoPreviews = true
		if change != nil {
			change(cfg)
		}
	}
}

func openMedia(t testing.TB) *sfu.SFU {
	t.Helper()
	media, err := sfu.New(sfu.Config{MediaIPs: []netip.Addr{netip.MustParseAddr("127.0.0.1")}, Workers: 1, Slots: 2})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, media.Close()) })
	return media
}

func start(t testing.TB, media *sfu.SFU, change func(*server.Config)) *Server {
	t.Helper()
	files, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	cfg := server.Config{
		SFU:            media,
		Nodes:          cluster.Standalone(node.Process{Name: "test", Boot: "1"}),
		Proxies:        []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")},
		Address:        url + "/",
		Grace:          Grace,
		Slots:          2,
		Logger:         slog.New(slog.DiscardHandler),
		PasswordCost:   password.Cost{Memory: 8, Iterations: 1},
		Storage:        database.File(t),
		AuditRetention: 90 * 24 * time.Hour,
		Files:          files,
		FileLimits:     filedb.Limits{File: 20 << 20, Person: 100 << 20, Total: 1 << 30, Room: 50 << 20},
	}
	if change != nil {
		change(&cfg)
	}
	s := &Server{Node: server.New(cfg), DB: cfg.Storage, media: media}
	mux := http.NewServeMux()
	s.Node.Route(mux)
	web, listener := &http.Server{Handler: mux, ReadHeaderTimeout: wait.Timeout}, newMemListener()
	go func() { _ = web.Serve(listener) }() // until it is closed
	transport := &http.Transport{DialContext: listener.dial}
	s.Endpoint = testclient.Endpoint{
		CheckContract: true,
		URL:           url,
		NetDial:       listener.dial,
		HTTP:          &http.Client{Transport: contract.HTTP{RoundTripper: transport, T: t}},
	}
	s.stop = sync.OnceFunc(func() {
		transport.CloseIdleConnections()
		require.NoError(t, s.Node.Shutdown(context.WithoutCancel(t.Context())))
		require.NoError(t, web.Close())
	})
	t.Cleanup(s.stop)
	return s
}

// url is shared by all servers, since each has its own in-memory listener.
const url = "http://127.0.0.1:8080"
