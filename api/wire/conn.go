// Package wire implements the client-facing transports: JSON-RPC 2.0 over WebSocket and JSON over HTTP.
//
// [Conn] is a WebSocket with a send queue, and [Decode] parses a request. Methods, notifications, routes and errors are
// declared with [Declare], [Notice], [RouteOf] and [Kind].
package wire

import (
	"bytes"
	"errors"
	"hubbub/internal/task"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

const (
	maxFrame     = 65536 // bytes per incoming frame
	pingInterval = 10 * time.Second
	idleTimeout  = 25 * time.Second // without any traffic from the client
	closeTimeout = 5 * time.Second  // to flush the queue and write the close frame
	drainTimeout = 2 * time.Second  // to read what the client sends after the close frame

	maxQueuedFrames = 512
	maxQueuedBytes  = 1 << 20
	socketBuffer    = 64 << 10 // kernel send buffer in bytes; small, so that a slow client fills the queue
	maxDrained      = 1 << 20  // bytes discarded after the close frame
)

// errFrame stops the reader after a binary or oversized frame.
var errFrame = errors.New("invalid frame")

// Conn is a WebSocket connection. The goroutine that calls Serve reads, and a second one writes from a bounded queue.
// If notifications fill the queue, the client is too slow and is disconnected. Responses apply backpressure to the
// reader instead: see WaitForSpace.
type Conn struct {
	ws     *websocket.Conn
	socket *socket // underlies ws
	guard  *task.Guard

	receiveBinary atomic.Pointer[func([]byte)] // see AcceptBinary

	ahead     lookahead
	confirmed chan struct{} // capacity 1: the pong of Confirm has arrived

	mu            sync.Mutex
	queue         []outbound
	all           queueSize   // size of queue without binary frames
	notifications queueSize   // the same without responses
	binary        int         // binary frames in queue
	status        Status      // why the server closed; zero until then
	ended         bool        // no more frames are accepted
	closeDeadline time.Time   // deadline for the close frame
	abort         *time.Timer // interrupts a write that was already blocked at Close

	tasks   sync.WaitGroup // see Start
	wake    chan struct{}  // capacity 1: the queue has a frame
	space   chan struct{}  // capacity 1: the queue has shrunk
	done    chan struct{}  // closed by Close
	written chan struct{}  // closed when the writer has returned
}

// New wraps a connection returned by Upgrade. The caller must call Serve. guard recovers panics.
func New(ws *websocket.Conn, guard *task.Guard) *Conn {
	c := &Conn{
		ws:      ws,
		socket:  ws.NetConn().(*socket), //nolint:forcetypeassert // see Upgrade
		guard:   guard,
		wake:    make(chan struct{}, 1),
		space:   make(chan struct{}, 1),
		done:    make(chan struct{}),
		written: make(chan struct{}),

		confirmed: make(chan struct{}, 1),
	}
	if tcp, ok := c.socket.Conn.(*net.TCPConn); ok {
		// Best effort: a larger buffer only delays detecting a slow client.
		_ = tcp.SetWriteBuffer(socketBuffer)
	}
	c.extendReadDeadline()
	ws.SetPongHandler(c.receivePong)
	sendPong := ws.PingHandler()
	ws.SetPingHandler(func(data string) error { c.extendReadDeadline(); return sendPong(data) })
	return c
}

// Serve runs the connection. read must call Read until it fails. When Serve returns, the socket is closed and all
// goroutines from Start have finished.
func (c *Conn) Serve(read func()) {
	go c.Run(c.write) // finish waits for it
	c.Run(read)
	c.finish()
}

// extendReadDeadline restarts the idle timeout, unless the connection is closing: Close stops the reader with an
// expired deadline.
func (c *Conn) extendReadDeadline() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.ended {
		_ = c.ws.SetReadDeadline(time.Now().Add(idleTimeout))
	}
}

func (c *Conn) readFrame() ([]byte, error) {
	kind, r, err := c.ws.NextReader()
	for err == nil && kind == websocket.BinaryMessage {
		if err = c.readBinary(r); err == nil {
			kind, r, err = c.ws.NextReader()
		}
	}
	if err != nil {
		return nil, err
	}
	// SetReadLimit would close without a reason text.
	b := takeBuffer()
	defer buffers.Put(b)
	if _, err := b.ReadFrom(io.LimitReader(r, maxFrame+1)); err != nil {
		return nil, err
	}
	if b.Len() > maxFrame {
		c.Close(closeTooBig)
		return nil, errFrame
	}
	c.extendReadDeadline()
	return bytes.Clone(b.Bytes()), nil
}

// buffers pools the buffers for reading frames and coalescing writes. Read buffers grow to slightly over maxFrame.
var buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func takeBuffer() *bytes.Buffer {
	b := buffers.Get().(*bytes.Buffer) //nolint:forcetypeassert // it has nothing else
	b.Reset()
	return b
}

// outbound is a queued frame.
type outbound struct {
	frame      []byte
	isResponse bool
	isBinary   bool
}

// queueSize measures queued frames.
type queueSize struct{ frames, bytes int }

func (l *queueSize) add(f outbound, times int) {
	l.frames += times
	l.bytes += times * len(f.frame)
}

// Send queues a frame and never blocks. When the queue is full, the connection is closed. Safe for
// concurrent use.
func (c *Conn) Send(frame []byte) { c.enqueue(outbound{frame: frame}) }

// Respond queues a response and never blocks. Responses do not count towards slow-client detection, because a single
// one may exceed the queue's limit. Callers bound them with WaitForSpace.
func (c *Conn) Respond(frame []byte) { c.enqueue(outbound{frame: frame, isResponse: true}) }

func (c *Conn) enqueue(f outbound) {
	c.mu.Lock()
	full := !c.ended && !f.isResponse &&
		(c.notifications.frames >= maxQueuedFrames || c.notifications.bytes >= maxQueuedBytes)
	if !c.ended && !full {
		c.queue = append(c.queue, f)
		c.all.add(f, 1)
		if !f.isResponse {
			c.notifications.add(f, 1)
		}
	}
	c.mu.Unlock()
	if full {
		c.Close(closeTooSlow)
		return
	}
	task.Wake(c.wake)
}

// WaitForSpace blocks until the queue is at most half full, which throttles a client that sends requests faster than it
// reads responses. It returns false if the connection closes first.
func (c *Conn) WaitForSpace() bool {
	for {
		c.mu.Lock()
		ended := c.ended
		hasSpace := c.all.frames <= maxQueuedFrames/2 && c.all.bytes <= maxQueuedBytes/2
		c.mu.Unlock()
		switch {
		case ended:
			return false
		case hasSpace:
			task.Wake(c.space) // pass the wakeup on to other waiters
			return true
		}
		select {
		case <-c.space:
		case <-c.done:
		}
	}
}

// Close closes the connection with a status. The reader returns immediately. The writer has closeTimeout to flush the
// queue and send the close frame; a slow client's queue is dropped. Only the first status counts. Close does not block
// and is safe for concurrent use.
func (c *Conn) Close(status Status) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return
	}
	c.ended, c.status, c.closeDeadline = true, status, time.Now().Add(closeTimeout)
	if status == closeTooSlow {
		c.queue = nil
	}
	// A write that is already blocked still has its original deadline.
	_ = c.socket.SetWriteDeadline(c.closeDeadline)
	c.abort = time.AfterFunc(closeTimeout, func() { _ = c.socket.SetWriteDeadline(time.Now()) })
	_ = c.ws.SetReadDeadline(time.Now())
	close(c.done)
}

// Run calls f. A panic in f closes only this connection.
func (c *Conn) Run(f func()) {
	if !c.guard.Run(f) {
		c.Close(closeFailed)
	}
}

// Start runs f in a goroutine that Serve waits for. f must return soon after the connection closes. If it is already
// closing, Start returns false without running f.
func (c *Conn) Start(f func()) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.ended {
		c.tasks.Go(func() { c.Run(f) })
	}
	return !c.ended
}

// HangUp closes a connection that is broken or that the client closed. It returns the status of an earlier Close, if
// any.
func (c *Conn) HangUp() Status {
	c.Close(Status{})
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.status
}

// write is the writer goroutine. It sends queued frames, pings and finally the close frame.
func (c *Conn) write() {
	defer close(c.written)
	ping := task.NewTicker(pingInterval)
	defer ping.Stop()
	for {
		select {
		case <-c.wake:
			c.writeQueued()
		case <-ping.C:
			ping.Ticked()
			if c.ws.WriteControl(websocket.PingMessage, nil, time.Now().Add(idleTimeout)) != nil {
				c.HangUp()
			}
		case <-c.done:
			if c.writeQueued() {
				c.writeClose()
			}
			return
		}
	}
}

// writeQueued empties the queue and reports whether the socket still works.
func (c *Conn) writeQueued() bool {
	for {
		f, deadline, more := c.next()
		c.socket.more.Store(more)
		if f.frame == nil {
			return true
		}
		kind := websocket.TextMessage
		if f.isBinary {
			kind = websocket.BinaryMessage
		}
		_ = c.ws.SetWriteDeadline(deadline)
		if c.ws.WriteMessage(kind, f.frame) != nil {
			c.Close(closeTooSlow)
			return false
		}
	}
}

// next dequeues the oldest frame and returns its write deadline and whether more follow. The frame is nil if the queue
// is empty.
func (c *Conn) next() (f outbound, deadline time.Time, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.queue) == 0 {
		c.queue = nil // release the backing array
		return outbound{}, time.Time{}, false
	}
	first := c.queue[0]
	c.queue = c.queue[1:]
	switch {
	case first.isBinary:
		c.binary--
	case first.isResponse:
		c.all.add(first, -1)
	default:
		c.all.add(first, -1)
		c.notifications.add(first, -1)
	}
	task.Wake(c.space)
	if c.ended {
		return first, c.closeDeadline, len(c.queue) > 0
	}
	return first, time.Now().Add(idleTimeout), len(c.queue) > 0
}

// writeClose sends the close frame, if there is a status, and half-closes the socket.
func (c *Conn) writeClose() {
	c.mu.Lock()
	status := c.status
	c.mu.Unlock()
	if status.Code == 0 {
		return
	}
	frame := websocket.FormatCloseMessage(status.Code, status.Text)
	if c.ws.WriteControl(websocket.CloseMessage, frame, c.closeDeadline) != nil {
		return
	}
	if half, ok := c.socket.Conn.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
}

// finish waits for the tasks and the writer, then closes the socket. Closing with unread data sends a TCP reset that
// can overtake the close frame, so the socket is briefly drained first.
func (c *Conn) finish() {
	c.HangUp()
	c.tasks.Wait()
	<-c.written
	c.abort.Stop()
	if c.status.Code != 0 {
		_ = c.socket.SetReadDeadline(time.Now().Add(drainTimeout))
		_, _ = io.CopyN(io.Discard, c.socket, maxDrained)
	}
	_ = c.ws.Close()
}
