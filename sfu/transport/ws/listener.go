package ws

import (
	"crypto/rand"
	"strings"
	"sync"
	"time"

	"hubbub/sfu/port"
	"hubbub/sfu/transport"
)

// Listener matches WebSockets with the transports that wait for them. An SDP answer has a ticket, which admits one
// WebSocket. It is safe for concurrent use.
type Listener struct {
	clock func() time.Duration

	mu      sync.Mutex
	node    string
	waiting map[string]*Transport // by ticket
}

// NewListener returns a Listener without transports. clock is monotonic.
func NewListener(clock func() time.Duration) *Listener {
	return &Listener{clock: clock, waiting: make(map[string]*Transport)}
}

// SetNode sets what [NodeOf] returns for later tickets.
func (l *Listener) SetNode(node string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.node = node
}

// NodeOf returns the node that has issued a ticket, if it is genuine.
func NodeOf(ticket string) string {
	_, node, _ := strings.Cut(ticket, ".")
	return node
}

// Open returns a transport that waits for its WebSocket. Its packets pass gate, and are forwarded by sender.
func (l *Listener) Open(handler transport.Handler, gate *port.Gate, sender port.Sender) *Transport {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := &Transport{
		listener: l, handler: handler, gate: gate, sender: sender,
		ticket: rand.Text() + "." + l.node, began: l.clock(), flow: newFlow(),
	}
	l.waiting[t.ticket] = t
	return t
}

// Serve carries the media of a ticket's transport over conn until either ends. It closes conn.
func (l *Listener) Serve(ticket string, conn Conn) {
	t := l.take(ticket)
	if t == nil {
		conn.Close(StatusBadTicket)
		return
	}
	counters := t.gate.Counters
	counters.FromWebSocket.Add(1)
	counters.WebSockets.Add(1)
	defer counters.WebSockets.Add(-1)
	t.serve(conn)
}

func (l *Listener) take(ticket string) *Transport {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.waiting[ticket]
	delete(l.waiting, ticket)
	return t
}
