package tcpqueue

import (
	"encoding/binary"
	"io"
	"net"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestDelayStaysBounded sends at five times the receiver's rate and checks the age of delivered packets.
func TestDelayStaysBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const (
			size     = 200
			excess   = 5
			interval = 2 * time.Millisecond // link rate: 800 kbit/s
		)
		sender, receiver := net.Pipe()
		dropped := 0
		w := NewWriter(sender, func() { dropped++ })
		packet := make([]byte, size)
		var oldest time.Duration
		last := -1
		for received := range 800 {
			for i := range excess {
				binary.BigEndian.PutUint64(packet, uint64(received*excess+i))
				_, err := w.Write(packet)
				require.NoError(t, err)
			}
			_, err := io.ReadFull(receiver, packet)
			require.NoError(t, err)
			number := int(binary.BigEndian.Uint64(packet))
			require.Greater(t, number, last)
			last = number
			oldest = max(oldest, time.Duration(received-number/excess)*interval)
			time.Sleep(interval)
		}
		require.NoError(t, w.Close())
		require.LessOrEqual(t, oldest, maxAge+maxWrite/size*interval)
		require.NotZero(t, dropped)
	})
}

// The synctest clock stops during network I/O, so no packet is late.
func TestPacketsArriveWholeAndInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sender, receiver := tcpPair(t)
		var dropped atomic.Uint64
		w := NewWriter(sender, func() { dropped.Add(1) })
		go func() {
			for i := range 200 {
				packet := make([]byte, 2+i)
				binary.BigEndian.PutUint16(packet, uint16(i))
				_, _ = w.Write(packet)
			}
		}()
		for i := range 200 {
			packet := make([]byte, 2+i)
			_, err := io.ReadFull(receiver, packet)
			require.NoError(t, err)
			require.Equal(t, i, int(binary.BigEndian.Uint16(packet)))
		}
		require.NoError(t, w.Close())
		_, err := w.Write([]byte("late"))
		require.Error(t, err, "a closed writer accepted a packet")
		assert.Zero(t, dropped.Load())
	})
}

func TestStalledReceiverDoesNotBlock(t *testing.T) {
	sender, receiver := tcpPair(t)
	require.NoError(t, receiver.SetReadBuffer(4<<10))
	var dropped atomic.Uint64
	w := NewWriter(sender, func() { dropped.Add(1) })
	packet := make([]byte, 1200)
	const packets = 20_000 // 24 MB: more than all buffers
	for range packets {
		_, err := w.Write(packet)
		require.NoError(t, err)
	}
	assert.False(t, runtime.GOOS == "linux" && (packets-dropped.Load())*uint64(len(packet)) > 1_000_000,
		"bytes in the kernel, which can no longer be dropped")
	assert.NotZero(t, dropped.Load(), "nothing was dropped")
	assert.NoError(t, w.Close())
}

func tcpPair(t *testing.T) (sender, receiver *net.TCPConn) {
	t.Helper()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer l.Close() //nolint:errcheck // nothing is lost
	receiver, err = net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr))
	require.NoError(t, err)
	t.Cleanup(func() { _ = receiver.Close() })
	sender, err = l.AcceptTCP()
	require.NoError(t, err)
	t.Cleanup(func() { _ = sender.Close() })
	return sender, receiver
}

// A response is delivered even after the receiver has stalled and the queue has overflowed.
func TestResponsesAreNeverDropped(t *testing.T) {
	const size, answers, between = 1200, 50, 200
	sender, receiver := tcpPair(t)
	var dropped atomic.Uint64
	w := NewWriter(sender, func() { dropped.Add(1) })
	defer w.Close() //nolint:errcheck // the test is over
	message := make([]byte, size)
	for i := range answers {
		binary.BigEndian.PutUint64(message, uint64(i+1))
		_, err := w.WriteResponse(message)
		require.NoError(t, err)
		binary.BigEndian.PutUint64(message, 0)
		for range between {
			_, err := w.Write(message)
			require.NoError(t, err)
		}
	}
	require.NotZero(t, dropped.Load(), "no packet was dropped, so the test proves nothing")
	for next := uint64(1); next <= answers; {
		_, err := io.ReadFull(receiver, message)
		require.NoError(t, err, "before response %d", next)
		if number := binary.BigEndian.Uint64(message); number != 0 {
			require.Equal(t, next, number, "the answer")
			next++
		}
	}
}
