package inprocess

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// memListener is an in-memory [net.Listener].
type memListener struct {
	called chan net.Conn
	closed chan struct{}
	hangUp func()
}

func newMemListener() *memListener {
	l := &memListener{called: make(chan net.Conn), closed: make(chan struct{})}
	l.hangUp = sync.OnceFunc(func() { close(l.closed) })
	return l
}

// dial connects to the listener, ignoring the address.
func (l *memListener) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	there, back := newBuffer(), newBuffer()
	select {
	case l.called <- &memConn{in: there, out: back}:
		return &memConn{in: back, out: there}, nil
	case <-l.closed:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Accept implements [net.Listener].
func (l *memListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.called:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements [net.Listener].
func (l *memListener) Close() error {
	l.hangUp()
	return nil
}

// Addr implements [net.Listener].
func (*memListener) Addr() net.Addr { return loopback }

var loopback = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 8080}

// memConn is one end of an in-memory connection. Unlike [net.Pipe], it buffers writes like a socket.
type memConn struct{ in, out *buffer }

func (e *memConn) Read(b []byte) (int, error)        { return e.in.read(b) }
func (e *memConn) Write(b []byte) (int, error)       { return e.out.write(b) }
func (e *memConn) SetReadDeadline(t time.Time) error { return e.in.change(func() { e.in.readBy = t }) }
func (e *memConn) SetWriteDeadline(t time.Time) error {
	return e.out.change(func() { e.out.writeBy = t })
}
func (*memConn) LocalAddr() net.Addr  { return loopback }
func (*memConn) RemoteAddr() net.Addr { return loopback }

// SetDeadline implements [net.Conn].
func (e *memConn) SetDeadline(t time.Time) error {
	return errors.Join(e.SetReadDeadline(t), e.SetWriteDeadline(t))
}

// Close implements [net.Conn]. What was written can still be read.
func (e *memConn) Close() error {
	return errors.Join(e.in.change(func() { e.in.closed = true; e.in.bytes.Reset() }),
		e.out.change(func() { e.out.closed = true }))
}

// bufferSize limits the bytes in flight per direction.
const bufferSize = 256 << 10

// buffer holds the bytes in flight in one direction.
type buffer struct {
	mu              sync.Mutex
	bytes           bytes.Buffer
	closed          bool
	readBy, writeBy time.Time     // deadlines; the zero Time is none
	changed         chan struct{} // closed and replaced at each change
}

func newBuffer() *buffer { return &buffer{changed: make(chan struct{})} }

// change runs do under the lock and wakes waiters. It never fails.
func (b *buffer) change(do func()) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	do()
	close(b.changed)
	b.changed = make(chan struct{})
	return nil
}

// await retries try until it completes, fails or the deadline passes.
func (b *buffer) await(by *time.Time, try func() (done bool, err error)) error {
	for {
		b.mu.Lock()
		deadline, changed := *by, b.changed
		if !deadline.IsZero() && !time.Now().Before(deadline) {
			b.mu.Unlock()
			return os.ErrDeadlineExceeded
		}
		done, err := try()
		b.mu.Unlock()
		if err != nil {
			return err
		}
		if done {
			return b.change(func() {})
		}
		var late <-chan time.Time
		if !deadline.IsZero() {
			late = time.After(time.Until(deadline))
		}
		select {
		case <-changed:
		case <-late:
		}
	}
}

func (b *buffer) read(p []byte) (n int, err error) {
	err = b.await(&b.readBy, func() (bool, error) {
		if b.bytes.Len() == 0 && b.closed {
			return false, io.EOF
		}
		n, _ = b.bytes.Read(p) // fails when there is nothing
		return n > 0, nil
	})
	return n, err
}

func (b *buffer) write(p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		err = b.await(&b.writeBy, func() (bool, error) {
			if b.closed {
				return false, io.ErrClosedPipe
			}
			some := min(len(p)-n, bufferSize-b.bytes.Len())
			b.bytes.Write(p[n : n+some])
			n += some
			return some > 0, nil
		})
	}
	return n, err
}
