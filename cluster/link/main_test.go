package link

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/test/helpers/goroutines"
	"hubbub/test/helpers/wait"
)

// TestMain fails if a Mesh leaks goroutines.
func TestMain(m *testing.M) { goroutines.Main(m) }

func testKey(n byte) []byte { return bytes.Repeat([]byte{n}, keySize) }

// handler is a Handler made of functions. Nil ones echo the body, close the stream or do nothing.
type handler struct {
	request  func(ctx context.Context, from node.Process, kind string, body []byte) ([]byte, error)
	stream   func(ctx context.Context, s *Stream)
	datagram func(from node.Process, b []byte)
}

func (h handler) ServeRequest(ctx context.Context, from node.Process, kind string, body []byte) ([]byte, error) {
	if h.request == nil {
		return body, nil
	}
	return h.request(ctx, from, kind, body)
}

func (h handler) ServeStream(ctx context.Context, s *Stream) {
	if h.stream != nil {
		h.stream(ctx, s)
	}
}

func (h handler) ReceiveDatagram(from node.Process, b []byte) {
	if h.datagram != nil {
		h.datagram(from, b)
	}
}

// echo also echoes stream frames.
var echo = handler{stream: func(_ context.Context, s *Stream) {
	for {
		b, err := s.ReadFrame()
		if err != nil || s.WriteFrame(b) != nil {
			return
		}
	}
}}

// addresses is where the nodes of all tests listen: a netip.AddrPort for each node.Process.
var addresses sync.Map

func addressOf(p node.Process) netip.AddrPort {
	addr, _ := addresses.Load(p)
	known, _ := addr.(netip.AddrPort)
	return known
}

// anyPort of loopback.
var anyPort = netip.MustParseAddrPort("127.0.0.1:0")

func openSocket(t testing.TB, at netip.AddrPort) *net.UDPConn {
	t.Helper()
	socket, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(at))
	require.NoError(t, err)
	return socket
}

// newMesh starts a node on a loopback port of its own. It must close without an error, unless it
// was killed.
func newMesh(t testing.TB, name string, h Handler, change ...func(*Config)) *Mesh {
	t.Helper()
	cfg := Config{
		Self:    node.Process{Name: name, Boot: "boot-" + name},
		Address: addressOf,
		Keys:    [][]byte{testKey(1)},
		Handler: h,
		// A machine that is busy with other tests must not look like a lost peer.
		IdleTimeout: wait.Timeout,
		flush:       wait.Timeout,
	}
	for _, f := range change {
		f(&cfg)
	}
	if cfg.Socket == nil {
		cfg.Socket = openSocket(t, anyPort)
	}
	m, err := New(cfg)
	require.NoError(t, err, "start %s", name)
	addresses.Store(cfg.Self, m.Addr())
	t.Cleanup(func() {
		if err := m.Close(); !errors.Is(err, net.ErrClosed) {
			assert.NoError(t, err, "close %s", name)
		}
	})
	return m
}

// peer returns the node's identity.
func (m *Mesh) peer() node.Process { return m.cfg.Self }

// idleTimeout is for tests that lose peers.
func idleTimeout(d time.Duration) func(*Config) { return func(c *Config) { c.IdleTimeout = d } }

func keys(ns ...byte) func(*Config) {
	return func(c *Config) {
		c.Keys = nil
		for _, n := range ns {
			c.Keys = append(c.Keys, testKey(n))
		}
	}
}

func number(i int) []byte { return fmt.Append(nil, i) }

// Addr returns the address that the Mesh listens on.
func (m *Mesh) Addr() netip.AddrPort {
	addr := m.cfg.Socket.LocalAddr().(*net.UDPAddr).AddrPort()
	return netip.AddrPortFrom(addr.Addr().Unmap(), addr.Port())
}

// Err returns why the stream has ended or is ending: ErrClosed when one end closed it, ErrSlow, or
// ErrLost. It is nil while the stream is in use.
func (s *Stream) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}
