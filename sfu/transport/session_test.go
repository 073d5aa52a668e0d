package transport

import (
	"crypto/rand"
	"io"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/port"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

// awaitDTLSAway waits until a transport has released its DTLS connection.
func awaitDTLSAway(t *testing.T, opened *lean) {
	t.Helper()
	wait.Until(t, "the server releases its DTLS state", func() bool {
		opened.mu.Lock()
		defer opened.mu.Unlock()
		return opened.session != nil && opened.pipe == nil
	})
}

// afterTheHandshake connects a client and waits until the server has released its DTLS connection.
func afterTheHandshake(t *testing.T) (*media.Client, *lean, *testHandler) {
	t.Helper()
	c := media.NewClient(t, "anna", nil)
	c.KeepDTLS = true
	opened, handler := newTestServer(t).connect(c)
	awaitDTLSAway(t, opened)
	return c, opened, handler
}

// The last handshake flight is retransmitted even after pion's connection is released.
func TestLastFlightIsRetransmitted(t *testing.T) {
	t.Parallel()
	c := media.NewClient(t, "anna", nil)
	lost := 0
	c.Lose = func(datagram []byte) bool {
		if datagram[0] != dtlsChangeCipherSpec || lost == 2 {
			return false
		}
		lost++
		return true
	}
	anna, _ := newTestServer(t).connect(c) // fails if the handshake does
	assert.Equal(t, 2, lost)
	awaitDTLSAway(t, anna)
}

func TestDuplicateDatagramKeepsLastFlight(t *testing.T) {
	pipe := newDTLSPipe(nil, func([]byte) error { return nil })
	for _, flight := range []string{"first", "last"} {
		_, _ = pipe.WriteTo([]byte(flight), nil)
		_, _ = pipe.Write([]byte("of the client"))
		_, _, _ = pipe.ReadFrom(make([]byte, port.MaxDatagram))
	}
	assert.Equal(t, [][]byte{[]byte("last")}, pipe.mute())
}

func TestServerCloseNotifyReachesClient(t *testing.T) {
	c, anna, _ := afterTheHandshake(t)
	require.NoError(t, anna.Close())
	_ = c.DTLS.SetReadDeadline(time.Now().Add(wait.Timeout))
	_, err := c.DTLS.Read(make([]byte, port.MaxDatagram))
	assert.ErrorIs(t, err, io.EOF, "the client is notified")
}

// slowLink delays sends, like an overloaded machine.
type slowLink struct {
	port.Writer
	wait time.Duration
}

func (l slowLink) WriteToAddrPort(datagram []byte, to netip.AddrPort) (int, error) {
	time.Sleep(l.wait)
	return l.Writer.WriteToAddrPort(datagram, to)
}

// A client sends close_notify only once, and gets a response before it takes effect.
func TestClientCloseNotifyUnderLoad(t *testing.T) {
	t.Parallel()
	c, anna, handler := afterTheHandshake(t)
	used := *anna.path.Load()
	anna.path.Store(&port.Path{Link: slowLink{used.Link, listenTime * 3 / 2}, Address: used.Address})
	require.NoError(t, c.DTLS.Close())
	wait.Until(t, "the client closes", handler.gone.Load)
}

// An attacker who spoofs a client's address but lacks its keys cannot close the connection.
func TestForgedAlertsCloseNothing(t *testing.T) {
	t.Parallel()
	c, anna, handler := afterTheHandshake(t)
	used := *anna.path.Load()
	sealed := make([]byte, 26)
	_, _ = rand.Read(sealed)
	for _, forged := range [][]byte{
		{dtlsAlert, 254, 253, 0, 0, 0, 0, 0, 0, 0, 9, 0, 2, 1, 0},                     // close_notify in the clear
		append([]byte{dtlsAlert, 254, 253, 0, 1, 0, 0, 0, 0, 0, 9, 0, 26}, sealed...), // encrypted by other keys
		append([]byte{23, 254, 253, 0, 1, 0, 0, 0, 0, 0, 9, 0, 26}, sealed...),        // application data
		append([]byte{23, 254, 253, 0, 1, 0, 0, 0, 0, 0, 9, 0, 1, 7}, dtlsAlert, 254, 253, 0, 0, 0, 0, 0, 0, 0, 9, 0, 2,
			1, 0),
		{dtlsAlert}, {63}, {dtlsAlert, 254, 253, 0, 1, 0, 0, 0, 0, 0, 9, 255, 255, 1, 2, 30}, // cut off
	} {
		anna.Receive(forged, used)
		awaitDTLSAway(t, anna)
	}
	assert.False(t, handler.gone.Load(), "the connection was closed")
	require.NoError(t, c.DTLS.Close())
	wait.Until(t, "the client's own close", handler.gone.Load)
}

// A client may replace its connection by one that has the same certificate, as GStreamer has one for
// all, and close the first before the second is there. (All clients of these tests have the same.)
func TestAnotherConnectionWithTheSameCertificate(t *testing.T) {
	s := newTestServer(t)
	first := media.NewClient(t, "first", nil)
	first.KeepDTLS = true
	opened, h := s.connect(first)
	keys := opened.contexts.Load()

	client := opened.offered
	for _, ufrag := range []string{"between", client.ICEUfrag} {
		client.ICEUfrag = ufrag
		_, err := opened.Negotiate(t.Context(), client)
		require.NoError(t, err)
	}
	var heard atomic.Bool
	second := media.NewClient(t, "second",
		func(_ *rtp.Header, payload []byte) { heard.Store(string(payload) == "hello") })
	second.Connect(s.Port.Addresses()[0], opened.answer.ICEUfrag, opened.answer.ICEPassword)
	require.NoError(t, first.DTLS.Close())
	wait.Until(t, "the keys changed", func() bool { return opened.contexts.Load() != keys })
	packet := rtp.Header{Version: 2, SSRC: 1}
	wait.Until(t, "the second connection receives audio", func() bool {
		packet.SequenceNumber++
		_ = opened.SendRTP(&packet, []byte("hello"))
		return heard.Load()
	})
	assert.False(t, h.gone.Load(), "closing the first connection closed the client")
}
