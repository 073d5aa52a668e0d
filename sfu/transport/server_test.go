package transport

import (
	"log/slog"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/sfu/port"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

// testServer is a port with transports and an adjustable clock.
type testServer struct {
	t testing.TB
	*leanOpener
	ahead atomic.Int64
}

func newTestServer(t testing.TB) *testServer {
	t.Helper()
	local := []netip.Addr{netip.MustParseAddr("127.0.0.1")}
	addresses, err := port.PlanAddresses(local, local)
	require.NoError(t, err)
	log := slog.New(slog.DiscardHandler)
	port, err := port.Open(
		port.Config{Addresses: addresses, Counters: &metrics.Worker{}, Sender: noSender{}, Logger: log},
	)
	require.NoError(t, err)
	identity, err := NewIdentity()
	require.NoError(t, err)
	s, start := &testServer{t: t}, time.Now()
	s.leanOpener = NewLean(port, identity, func() time.Duration {
		return time.Since(start) + time.Duration(s.ahead.Load())
	}, log).(*leanOpener)
	t.Cleanup(func() { assert.NoError(t, port.Close()) })
	return s
}

// noSender is for ports whose datagrams trigger no batched sends.
type noSender struct{}

func (noSender) Enter() time.Duration { return 0 }
func (noSender) Leave(time.Duration)  {}

// testHandler records a transport's events.
type testHandler struct{ connected, gone atomic.Bool }

func (*testHandler) WantsRTP([]byte) bool  { return true }
func (*testHandler) ReceiveRTP([]byte)     {}
func (*testHandler) ReceiveRTCP([]byte)    {}
func (*testHandler) RecoverPanic()         {}
func (h *testHandler) TransportConnected() { h.connected.Store(true) }
func (h *testHandler) TransportGone()      { h.gone.Store(true) }

// open answers the offer of a client that has a fingerprint.
func (s *testServer) open(fingerprint string) (*lean, *testHandler) {
	s.t.Helper()
	h := &testHandler{}
	opened, err := s.Open(h)
	require.NoError(s.t, err)
	client := Parameters{
		ICEUfrag:    media.Ufrag,
		ICEPassword: media.Password,
		Fingerprint: NewFingerprint("sha-256", fingerprint),
	}
	_, err = opened.Negotiate(s.t.Context(), client)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { _ = opened.Close() })
	return opened.(*lean), h
}

// connect opens a transport for a client, and connects both.
func (s *testServer) connect(c *media.Client) (*lean, *testHandler) {
	s.t.Helper()
	opened, h := s.open(c.Fingerprint())
	c.Connect(s.Port.Addresses()[0], opened.answer.ICEUfrag, opened.answer.ICEPassword)
	wait.Until(s.t, "the client is connected", h.connected.Load)
	return opened, h
}
