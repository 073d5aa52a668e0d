// Package tcpqueue sends media packets over TCP with bounded delay. Start with [Writer].
//
// With head-of-line blocking or too little bandwidth, delay over TCP grows with every packet, and voice is useless
// after a few hundred milliseconds. Packets that have been queued too long are therefore dropped before they are
// written, as a congested router would drop them.
package tcpqueue

import (
	"io"
	"net"
	"sync"
	"time"
)

const (
	// maxAge is the maximum queuing delay, about what browsers' jitter buffers can absorb.
	maxAge = 200 * time.Millisecond
	// maxWaiting limits the queued bytes: maxAge at 5 Mbit/s.
	maxWaiting = 128 << 10
	// maxWrite limits the bytes per write, since written packets can no longer be dropped.
	maxWrite = 4 << 10
	// writeTimeout is how long a receiver may stall before its connection is closed.
	writeTimeout = 10 * time.Second
)

// Conn is the part of a net.Conn that a Writer uses. Each write has whole packets.
type Conn interface {
	io.WriteCloser
	SetWriteDeadline(time.Time) error
}

// Writer writes packets to a connection from its own goroutine, so that Write never blocks.
type Writer struct {
	conn    Conn
	dropped func()
	done    chan struct{}

	mu        sync.Mutex
	ready     sync.Cond
	responses []byte      // queued responses, which never expire
	bytes     queue[byte] // queued packets, concatenated
	packets   queue[packet]
	closed    bool
}

type packet struct {
	size int
	at   time.Time
}

// NewWriter starts writing to a TCP or TLS connection. dropped is called for each dropped packet and must not block.
func NewWriter(conn Conn, dropped func()) *Writer {
	limitUnsent(conn)
	w := &Writer{conn: conn, dropped: dropped, done: make(chan struct{})}
	w.ready.L = &w.mu
	go func() {
		defer close(w.done)
		w.run()
	}()
	return w
}

// Write queues a packet, which is written as a whole or not at all.
func (w *Writer) Write(b []byte) (int, error) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return 0, net.ErrClosed
	}
	w.dropLate(now)
	for len(w.bytes.waiting())+len(b) > maxWaiting && len(w.packets.waiting()) > 0 {
		w.drop(1)
	}
	w.bytes.push(b...)
	w.packets.push(packet{len(b), now})
	w.ready.Signal()
	return len(b), nil
}

// WriteResponse queues the response to a request that the client will not retransmit. It goes ahead of all packets and
// never expires.
func (w *Writer) WriteResponse(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.closed:
		return 0, net.ErrClosed
	case len(w.responses)+len(b) > maxWaiting: // the client sends requests but does not read
		w.dropped()
		return len(b), nil
	}
	w.responses = append(w.responses, b...)
	w.ready.Signal()
	return len(b), nil
}

// IsResponse reports whether a message is a STUN success or error response (RFC 8489, section 5). TURN ChannelData and
// Data indications are not.
func IsResponse(message []byte) bool {
	return len(message) > 0 && message[0]>>6 == 0 && message[0]&1 == 1
}

// run writes until the connection is closed. An error may leave a partial packet, so it closes the connection.
func (w *Writer) run() {
	var writing []byte
	for {
		var ok bool
		if writing, ok = w.next(writing[:0]); !ok {
			return
		}
		err := w.conn.SetWriteDeadline(time.Now().Add(writeTimeout))
		if err == nil {
			_, err = w.conn.Write(writing)
		}
		if err != nil {
			w.stop()
			_ = w.conn.Close()
			return
		}
	}
}

// next blocks until something is queued, and appends the next write to its argument.
func (w *Writer) next(to []byte) ([]byte, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for len(w.packets.waiting())+len(w.responses) == 0 && !w.closed {
		w.ready.Wait()
	}
	if w.closed {
		return nil, false
	}
	w.dropLate(time.Now())
	to = append(to, w.responses...)
	w.responses = w.responses[:0]
	size, count := 0, 0
	for _, p := range w.packets.waiting() {
		if len(to)+count > 0 && len(to)+size+p.size > maxWrite {
			break
		}
		size += p.size
		count++
	}
	to = append(to, w.bytes.waiting()[:size]...)
	w.bytes.remove(size)
	w.packets.remove(count)
	return to, true
}

// dropLate drops expired packets, except the newest.
func (w *Writer) dropLate(now time.Time) {
	packets, late := w.packets.waiting(), 0
	for late < len(packets)-1 && now.Sub(packets[late].at) > maxAge {
		late++
	}
	w.drop(late)
}

// drop discards the oldest packets.
func (w *Writer) drop(count int) {
	size := 0
	for _, p := range w.packets.waiting()[:count] {
		size += p.size
		w.dropped()
	}
	w.bytes.remove(size)
	w.packets.remove(count)
}

// queue is a FIFO backed by a slice.
type queue[T any] struct {
	all  []T
	head int // removed elements at the front
}

func (q *queue[T]) waiting() []T { return q.all[q.head:] }

// push appends elements. If the slice is full and at least half consumed, it is compacted first.
func (q *queue[T]) push(elements ...T) {
	if len(q.all)+len(elements) > cap(q.all) && q.head >= len(q.all)/2 {
		q.all = q.all[:copy(q.all, q.waiting())]
		q.head = 0
	}
	q.all = append(q.all, elements...)
}

func (q *queue[T]) remove(count int) { q.head += count }

func (w *Writer) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
	w.ready.Signal()
}

// Close closes the connection and waits for the writer goroutine.
func (w *Writer) Close() error {
	w.stop()
	err := w.conn.Close()
	<-w.done
	return err
}
