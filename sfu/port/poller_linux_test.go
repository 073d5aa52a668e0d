package port

import (
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"hubbub/test/helpers/wait"
)

func newTestPoller(t *testing.T) (*poller, net.Conn) {
	t.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	p, err := newPoller(conn)
	require.NoError(t, err)
	require.NoError(t, conn.Close())
	client, err := net.Dial("udp4", conn.LocalAddr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _, _ = client.Close(), p.Close() })
	return p, client
}

// Each datagram is sent once the previous one was read, so a lost wake-up stops the test.
func TestPollerMissesNothingWhenItChangesMode(t *testing.T) {
	p, client := newTestPoller(t)
	got, ended := make(chan byte, 1), make(chan struct{})
	go func() {
		defer close(ended)
		var b [1]byte
		p.serve(func(socket uintptr) (bool, time.Duration) {
			if _, _, err := unix.Recvfrom(int(socket), b[:], unix.MSG_DONTWAIT); err == nil {
				got <- b[0]
			}
			return b[0]%7 == 0 && len(got) > 0, time.Duration(b[0]/2%2) * minPeriod
		})
	}()
	for i := range byte(255) {
		_, err := client.Write([]byte{i})
		require.NoError(t, err)
		select {
		case b := <-got:
			require.Equal(t, i, b)
		case <-time.After(wait.Timeout):
			t.Fatalf("datagram %d was not read", i)
		}
	}
	require.NoError(t, p.Close())
	<-ended
	assert.ErrorIs(t, p.Close(), net.ErrClosed)
}

func TestPollerClosesDuringAFlood(t *testing.T) {
	p, client := newTestPoller(t)
	var reads atomic.Int64
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		p.serve(func(uintptr) (bool, time.Duration) { return reads.Add(1) > 0, 0 })
	}()
	_, err := client.Write([]byte{1})
	require.NoError(t, err)
	wait.Until(t, "it reads without waiting", func() bool { return reads.Load() > 100 })
	require.NoError(t, p.Close())
	<-ended
}

func TestPollerRetriesWritesUntilClosed(t *testing.T) {
	p, _ := newTestPoller(t)
	calls := 0
	require.NoError(t, p.Write(func(uintptr) bool { calls++; return calls == 3 }))
	assert.Equal(t, 3, calls)
	require.NoError(t, p.Close())
	assert.Error(t, p.Write(func(uintptr) bool { return false }))
}
