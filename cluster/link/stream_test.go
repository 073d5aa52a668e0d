package link

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/test/helpers/wait"
)

// streamPair opens a stream from a to b and returns both its ends. The handler's end stays open until
// the test is over.
func streamPair(t *testing.T, change ...func(*Config)) (near, far *Stream) {
	t.Helper()
	arrived, over := make(chan *Stream), make(chan struct{})
	b := newMesh(t, "b", handler{stream: func(ctx context.Context, s *Stream) {
		arrived <- s
		select {
		case <-over:
		case <-ctx.Done():
		}
	}})
	a := newMesh(t, "a", handler{}, change...)
	t.Cleanup(func() { close(over) }) // before the nodes are closed
	near, err := a.Open(wait.Context(t), b.peer(), "room")
	require.NoError(t, err)
	return near, wait.Receive(t, "the stream", arrived)
}

// read reads a frame, or fails when none comes in time.
func read(t *testing.T, s *Stream) ([]byte, error) {
	t.Helper()
	type result struct {
		b   []byte
		err error
	}
	done := make(chan result, 1)
	go func() {
		b, err := s.ReadFrame()
		done <- result{b, err}
	}()
	r := wait.Receive(t, "a frame", done)
	return r.b, r.err
}

func write(t *testing.T, s *Stream, frames ...[]byte) {
	t.Helper()
	for i, frame := range frames {
		require.NoError(t, s.WriteFrame(frame), "frame %d", i)
	}
}

func wantFrames(t *testing.T, s *Stream, frames ...[]byte) {
	t.Helper()
	for i, frame := range frames {
		got, err := read(t, s)
		require.True(t, err == nil && bytes.Equal(got, frame), "frame %d: %d bytes, %v; want %d bytes", i, len(got),
			err, len(frame))
	}
}

func TestFramesArriveInOrder(t *testing.T) {
	near, far := streamPair(t)
	assert.True(t, near.Kind() == "room" && far.Kind() == "room", "kinds %q and %q", near.Kind(), far.Kind())
	assert.True(t, near.Peer().Name == "b" && far.Peer().Name == "a", "peers %s and %s", near.Peer(), far.Peer())
	for _, way := range [][2]*Stream{{near, far}, {far, near}} {
		for range 8 { // in batches, to stay below the queue limit
			frames := [][]byte{{}}
			for i := range maxQueuedFrames / 8 {
				size := []int{0, 1, 100, 5000, batchBytes, batchBytes + 1, 40_000}[rand.IntN(7)]
				frames = append(frames, append(number(i), make([]byte, size)...))
			}
			write(t, way[0], frames...)
			wantFrames(t, way[1], frames...)
		}
	}
}

func (s *Stream) waiting() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.queue)
}

func TestSlowReaderResetsStream(t *testing.T) {
	for what, size := range map[string]int{"small frames": 10, "large frames": 1 << 20} {
		t.Run(what, func(t *testing.T) {
			near, far := streamPair(t)
			frame := make([]byte, size)
			var err error
			written := 0
			for ; err == nil; written++ {
				err = near.WriteFrame(frame)
				require.LessOrEqual(t, written, 1<<20, "writes are unbounded")
			}
			assert.True(t, errors.Is(err, ErrSlow) && errors.Is(near.Err(), ErrSlow), "the writer got %v, and then %v",
				err, near.Err())
			wait.Receive(t, "the stream ends", near.Done())
			for err = nil; err == nil; {
				_, err = read(t, far)
			}
			require.ErrorIs(t, err, ErrSlow, "the reader")
			wait.Until(t, "the reader's close is reported",
				func() bool { return errors.Is(far.WriteFrame(nil), ErrSlow) })
			assert.LessOrEqual(t, written*size, maxQueuedBytes+4<<20)
		})
	}
}

// The traffic is that of a new replica: a snapshot followed immediately by events.
func TestCloseFlushesQueuedFrames(t *testing.T) {
	near, far := streamPair(t)
	require.ErrorIs(t, near.WriteFrame(make([]byte, MaxFrame+1)), rpc.ErrTooLarge, "an oversized frame")
	large := bytes.Repeat([]byte("snapshot"), MaxFrame/8)
	write(t, near, large)
	wait.Until(t, "the frame is in flight", func() bool { return near.waiting() == 0 })
	var events [][]byte
	for i := range 1000 {
		events = append(events, number(i))
	}
	write(t, near, events...)
	near.Close()
	require.ErrorIs(t, near.WriteFrame(nil), ErrClosed, "write after close")
	_, err := read(t, near)
	require.ErrorIs(t, err, ErrClosed, "read after close")
	wantFrames(t, far, large)
	wait.Receive(t, "the local end closes", near.Done())
	wait.Receive(t, "the remote end closes", far.Done())
	wantFrames(t, far, events...)
	_, err = read(t, far)
	assert.Same(t, io.EOF, err, "after the last frame")
	assert.ErrorIs(t, far.WriteFrame(nil), ErrClosed, "write after the other end's close")
}

func TestCloseDoesNotBlockOnStalledReader(t *testing.T) {
	near, far := streamPair(t)
	near.connection.mesh.cfg.flush = flushTimeout
	require.NoError(t, near.WriteFrame(make([]byte, MaxFrame)))
	near.Close()
	wait.Receive(t, "the stream ends", near.Done())
	_, err := read(t, far)
	assert.ErrorIs(t, err, ErrClosed, "the reader")
}

func TestCloseUnblocksRead(t *testing.T) {
	near, _ := streamPair(t)
	ended := make(chan error, 1)
	go func() {
		_, err := near.ReadFrame()
		ended <- err
	}()
	near.Close()
	assert.ErrorIs(t, wait.Receive(t, "the read returns", ended), ErrClosed)
}

func TestOversizedFrameResetsStream(t *testing.T) {
	near, far := streamPair(t)
	_, err := near.quic.Write(binary.BigEndian.AppendUint32(nil, MaxFrame+1))
	require.NoError(t, err)
	_, err = read(t, far)
	require.ErrorIs(t, err, ErrProtocol, "the reader")
	wait.Receive(t, "the sender sees the close", near.Done())
	assert.ErrorIs(t, near.Err(), ErrProtocol, "the sender")
}

// The connection must survive malformed streams.
func TestMalformedPreambleIsRejected(t *testing.T) {
	b := newMesh(t, "b", handler{})
	a := newMesh(t, "a", handler{})
	require.NoError(t, a.Ping(wait.Context(t), b.peer()))
	for _, garbage := range []string{"\x09\x00", "\x02\xff", "\x02\x01k\x00\x00\x00\x00\xff\xff\xff\xff"} {
		q, err := a.connected(b.peer()).openStream(wait.Context(t))
		require.NoError(t, err)
		_, err = q.Write([]byte(garbage))
		require.NoError(t, err)
		_, err = q.Read(make([]byte, 1))
		require.ErrorIs(t, streamError(err), ErrProtocol, "%x", garbage)
	}
	assert.NoError(t, a.Ping(wait.Context(t), b.peer()))
}

func TestMeshCloseEndsStreams(t *testing.T) {
	near, far := streamPair(t)
	require.NoError(t, near.connection.mesh.Close())
	wait.Receive(t, "the remote end closes", far.Done())
	require.ErrorIs(t, near.WriteFrame(nil), ErrClosed, "write at the closed node")
	_, err := read(t, near)
	require.ErrorIs(t, err, ErrClosed, "read at the closed node")
	_, err = read(t, far)
	assert.ErrorIs(t, err, ErrLost, "read at the other node")
}

func TestFramesThatWaitedOutALongPauseAreDropped(t *testing.T) {
	t.Parallel()
	const idle = time.Minute
	var length atomic.Int64
	near, far := streamPair(t, idleTimeout(idle), func(c *Config) {
		c.LastPause = func() node.Pause { return node.Pause{Ended: time.Time{}.Add(time.Duration(length.Load()))} }
	})
	write(t, far, number(1), number(2))
	length.Store(int64(idle))
	_, err := read(t, near)
	require.NoError(t, err)
	length.Store(int64(idle + 1))
	_, err = read(t, near)
	require.ErrorIs(t, err, ErrLost)
}
