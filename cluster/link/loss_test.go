package link

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

// lost records the calls of Config.ConnectionLost.
func lost(into chan node.Process) func(*Config) {
	return func(c *Config) { c.ConnectionLost = func(p node.Process) { into <- p } }
}

// simulatedAt gives a node a port of a simulated network, and the idle timeout of a server.
func simulatedAt(t *testing.T, network *simnet.Network, port uint16) func(*Config) {
	t.Helper()
	socket, err := network.ListenLinks("", netip.AddrPortFrom(anyPort.Addr(), port))
	require.NoError(t, err)
	return func(c *Config) { c.Socket, c.IdleTimeout = socket, 0 }
}

// kill stops a node like kill -9: its packets just stop.
func kill(m *Mesh) { _ = m.cfg.Socket.Close() }

// The peer dies with a request and a stream open.
func TestKilledPeerIsDetected(t *testing.T) {
	simnet.Test(t, func(t *testing.T, network *simnet.Network) {
		asked := make(chan struct{})
		b := newMesh(t, "b", handler{
			request: func(ctx context.Context, _ node.Process, _ string, _ []byte) ([]byte, error) {
				close(asked)
				<-ctx.Done()
				return nil, ctx.Err()
			},
			stream: func(ctx context.Context, _ *Stream) { <-ctx.Done() },
		}, simulatedAt(t, network, 1))
		losses := make(chan node.Process, 10)
		a := newMesh(t, "a", handler{}, simulatedAt(t, network, 2), lost(losses))

		stream, err := a.Open(wait.Context(t), b.peer(), "room")
		require.NoError(t, err)
		answers := make(chan error, 1)
		go func() {
			_, err := a.Request(context.Background(), b.peer(), "wait", nil)
			answers <- err
		}()
		wait.Receive(t, "the request", asked)

		kill(b)
		require.ErrorIs(t, wait.Receive(t, "the request ends", answers), ErrLost, "the request")
		wait.Receive(t, "the stream ends", stream.Done())
		_, err = read(t, stream)
		require.ErrorIs(t, err, ErrLost, "the reader")
		require.ErrorIs(t, stream.WriteFrame(nil), ErrLost, "the writer")
		assert.Equal(t, "b", wait.Receive(t, "the call", losses).Name)

		require.ErrorIs(t, a.SendDatagram(b.peer(), nil), ErrNotConnected, "a datagram to a dead node")
		require.ErrorIs(t, a.Ping(wait.Context(t), b.peer()), ErrUnreachable, "a ping to a dead node")
		assert.Empty(t, losses, "one loss was reported twice")
	})
}

func TestSilentAddressIsUnreachable(t *testing.T) {
	// Reserve a port that never responds.
	silent := openSocket(t, anyPort)
	defer func() { _ = silent.Close() }()
	a := newMesh(t, "a", handler{}, idleTimeout(time.Second))
	to := node.Process{Name: "silent", Boot: "b"}
	addresses.Store(to, silent.LocalAddr().(*net.UDPAddr).AddrPort())
	_, err := a.Request(wait.Context(t), to, "kind", nil)
	assert.True(t, errors.Is(err, ErrUnreachable) && !errors.Is(err, context.DeadlineExceeded), "a request: %v", err)
	_, err = a.Open(wait.Context(t), node.Process{Name: "unknown", Boot: "b"}, "kind")
	require.ErrorIs(t, err, ErrUnreachable, "a stream to an unknown address")
	// A caller's shorter deadline applies to the dial.
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	require.ErrorIs(t, newMesh(t, "patient", handler{}).Ping(ctx, to), context.DeadlineExceeded,
		"a ping with a short deadline")
	a.mu.Lock()
	defer a.mu.Unlock()
	assert.LessOrEqual(t, len(a.remotes), 1)
}

func TestClosedPeerIsReportedOnce(t *testing.T) {
	b := newMesh(t, "b", handler{})
	losses := make(chan node.Process, 10)
	a := newMesh(t, "a", handler{}, lost(losses))
	require.NoError(t, a.Ping(wait.Context(t), b.peer()))
	_ = b.Close()
	assert.Equal(t, b.cfg.Self, wait.Receive(t, "the call", losses))
	require.ErrorIs(t, b.Ping(wait.Context(t), a.peer()), ErrClosed, "a closed node's ping")
	assert.Empty(t, a.Status())
	_ = a.Close()
	assert.Empty(t, losses, "a spurious loss was reported")
}

// After a restart under the same name and address, requests to the old process fail long before the idle timeout.
func TestRestartedPeerSendsStatelessReset(t *testing.T) {
	b := newMesh(t, "b", handler{}, idleTimeout(time.Hour))
	losses := make(chan node.Process, 10)
	a := newMesh(t, "a", handler{}, lost(losses),
		func(c *Config) { c.IdleTimeout, c.KeepAlive = time.Hour, 50*time.Millisecond })
	former, at := b.peer(), b.Addr()
	require.NoError(t, a.Ping(wait.Context(t), former))
	kill(b)
	next := newMesh(t, "b", handler{}, func(c *Config) { c.Socket, c.Self.Boot = openSocket(t, at), "boot-again" })
	// quic-go sends no reset for a packet of a few bytes (Transport.maybeSendStatelessReset). So
	// keep-alive packets alone would prove nothing.
	_, err := a.Request(wait.Context(t), former, "kind", make([]byte, 100))
	require.Error(t, err, "the old process responds to a request")
	assert.Equal(t, former, wait.Receive(t, "the call", losses))
	require.ErrorIs(t, a.Ping(wait.Context(t), former), ErrUnreachable, "the old process responds")
	assert.NoError(t, a.Ping(wait.Context(t), next.peer()), "the current process")
}

// dialAgain opens a second connection between two nodes.
func dialAgain(t *testing.T, from, to *Mesh) *connection {
	t.Helper()
	c, err := from.dial(to.peer(), to.Addr())
	require.NoError(t, err)
	from.register(c)
	return c
}

// Two nodes have two connections, as after simultaneous dials, and use the one that neither prefers.
func TestRedundantConnectionClosesWhenIdle(t *testing.T) {
	losses := make(chan node.Process, 10)
	a, b := newMesh(t, "a", echo, lost(losses)), newMesh(t, "b", echo, lost(losses))
	a.retireCheck, b.retireCheck = 20*time.Millisecond, 20*time.Millisecond
	require.NoError(t, b.Ping(wait.Context(t), a.peer()))
	old := b.connected(a.peer())
	stream, err := b.Open(wait.Context(t), a.peer(), "echo")
	require.NoError(t, err)
	second := dialAgain(t, a, b)
	wait.Until(t, "both prefer the connection dialed by the lower name",
		func() bool { return a.connected(b.peer()) == second && b.connected(a.peer()) != old })
	for i := range 20 { // longer than it would stay if it were idle
		require.NoError(t, stream.WriteFrame(number(i)))
		_, err := read(t, stream)
		require.NoError(t, err, "the stream on the second connection")
		wait.Receive(t, "a tick", time.After(20*time.Millisecond))
	}
	stream.Close()
	wait.Until(t, "one connection is left", func() bool { return len(a.Status()) == 1 && len(b.Status()) == 1 })
	require.NoError(t, b.Ping(wait.Context(t), a.peer()))
	assert.Empty(t, losses, "a loss was reported despite another connection")
}

// Node a drops its connection without b noticing, as after a one-sided timeout.
func TestRedialReplacesOldConnection(t *testing.T) {
	losses := make(chan node.Process, 10)
	b := newMesh(t, "b", handler{stream: func(ctx context.Context, _ *Stream) { <-ctx.Done() }}, lost(losses))
	a := newMesh(t, "a", handler{})
	stream, err := a.Open(wait.Context(t), b.peer(), "room")
	require.NoError(t, err)
	dialAgain(t, a, b)
	wait.Receive(t, "the stream on the old connection ends", stream.Done())
	require.ErrorIs(t, stream.Err(), ErrLost, "it ended")
	wait.Until(t, "one connection is left", func() bool { return len(a.Status()) == 1 && len(b.Status()) == 1 })
	require.NoError(t, b.Ping(wait.Context(t), a.peer()))
	assert.Empty(t, losses, "a loss was reported despite another connection")
}
