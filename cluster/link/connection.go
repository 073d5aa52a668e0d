package link

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"hubbub/cluster/node"
	"hubbub/internal/task"
)

const (
	// maxRequests limits outgoing requests in flight per connection. Further ones wait.
	maxRequests = 256
	// maxServed limits concurrent incoming requests per connection. It exceeds maxRequests, since a response may arrive
	// before its handler counts as done.
	maxServed = 2 * maxRequests
	// preambleTimeout limits how long a peer may take to send a request or read its response.
	preambleTimeout = 5 * time.Second
)

// connection is a QUIC connection to an authenticated peer.
type connection struct {
	mesh    *Mesh
	quic    *quic.Conn
	peer    node.Process
	dialled bool // by this node
	since   time.Time
	pause   node.Pause // the last one before it

	ctx    context.Context // done when the connection has ended, or the Mesh is being closed
	cancel context.CancelFunc

	requests   chan struct{} // semaphore for requests in flight
	served     atomic.Int64
	active     atomic.Int64  // streams of the peer, and requests and pings of this node
	started    atomic.Uint64 // total of active ever started
	retireOnce sync.Once

	outgoing, bulk   datagramRing
	arrived          arrivals
	datagramsOut     atomic.Uint64
	datagramsDropped atomic.Uint64
	loss             lossWindow

	mu      sync.Mutex
	ended   bool
	streams map[*Stream]struct{}
	working sync.WaitGroup // handlers and writers; only added to under mu, while not ended
}

func newConnection(m *Mesh, q *quic.Conn, peer node.Process, dialled bool) *connection {
	c := &connection{
		mesh: m, quic: q, peer: peer, dialled: dialled, since: time.Now(), pause: m.cfg.LastPause(),
		requests: make(chan struct{}, maxRequests), streams: make(map[*Stream]struct{}),
	}
	c.outgoing.init(datagramQueue)
	c.bulk.init(bulkQueue)
	c.ctx, c.cancel = context.WithCancel(m.ctx)
	return c
}

// run serves the connection until it ends.
func (c *connection) run() {
	var serving sync.WaitGroup
	serving.Go(c.acceptStreams)
	serving.Go(c.sendDatagrams)
	serving.Go(c.receiveDatagrams)
	serving.Go(c.watchLoss)
	<-c.quic.Context().Done()
	c.mesh.unregister(c)

	c.cancel()
	c.mu.Lock()
	c.ended = true
	c.mu.Unlock()
	serving.Wait()
	c.working.Wait()
}

// watchLoss samples the packet loss.
func (c *connection) watchLoss() {
	tick := time.NewTicker(lossStep)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			stats := c.quic.ConnectionStats()
			c.loss.record(packetCounts{stats.PacketsSent, stats.PacketsLost})
		case <-c.ctx.Done():
			return
		}
	}
}

// spawn runs f on a goroutine that the connection waits for. If the connection has ended, it returns false instead.
func (c *connection) spawn(f func()) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return false
	}
	c.working.Go(f)
	return true
}

// endIfAbandoned closes a connection that the peer has given up during a pause of this process, and reports whether it
// has. QUIC may handle the packets that have waited in the socket before its idle timer, but their sender has
// continued without this node since.
func (c *connection) endIfAbandoned() bool {
	last := c.mesh.cfg.LastPause()
	abandoned := last != c.pause && last.Length() > c.mesh.cfg.IdleTimeout
	if abandoned {
		_ = c.quic.CloseWithError(closePaused, "the node was paused")
	}
	return abandoned
}

// idle reports whether the connection has no streams and no requests.
func (c *connection) idle() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.active.Load() == 0 && len(c.streams) == 0
}

func (c *connection) acceptStreams() {
	for {
		q, err := c.quic.AcceptStream(context.Background())
		if err != nil {
			return // the connection has ended
		}
		c.started.Add(1)
		c.active.Add(1)
		started := c.spawn(func() {
			defer c.active.Add(-1)
			task.GrowStack() // decoding JSON needs a deep stack
			c.serve(q)
		})
		if !started {
			c.active.Add(-1)
		}
	}
}

// serve handles a QUIC stream that the peer has opened.
func (c *connection) serve(q *quic.Stream) {
	_ = q.SetReadDeadline(time.Now().Add(preambleTimeout))
	op, kind, err := readPreamble(q)
	switch {
	case errors.Is(err, ErrProtocol):
		c.mesh.log.Warn("protocol violation by peer", "peer", c.peer, "err", err)
		reset(q, resetProtocol)
	case err != nil || c.endIfAbandoned():
		reset(q, resetClosed)
	case op == opStream:
		_ = q.SetReadDeadline(time.Time{})
		s, err := c.newStream(q, kind)
		if err != nil {
			reset(q, resetClosed)
			return
		}
		c.mesh.cfg.Handler.ServeStream(c.ctx, s)
		s.Close()
		<-s.Done()
	case op == opPing:
		_ = q.SetWriteDeadline(time.Now().Add(preambleTimeout))
		_, _ = q.Write(appendResponse(nil, nil))
		_ = q.Close()
		q.CancelRead(resetClosed)
	default:
		c.serveRequest(q, kind)
	}
}

func reset(q *quic.Stream, code quic.StreamErrorCode) {
	q.CancelWrite(code)
	q.CancelRead(code)
}
