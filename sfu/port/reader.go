package port

import (
	"errors"
	"net"
	"net/netip"
	"time"

	"hubbub/sfu/metrics"
)

// readRetryDelay is the delay between retries on a failing socket.
const readRetryDelay = 10 * time.Millisecond

// Reader reads a UDP socket and dispatches the datagrams that the gate admits. It is used by one goroutine.
type Reader struct {
	Conn     *Conn
	gate     *Gate
	sender   Sender
	counters *metrics.Worker
	incoming *incomingBatch
	origins  origins
	failures failureLog
	panics   failureLog
}

func newUDPReader(conn *net.UDPConn, g *Gate, c Config) (*Reader, error) {
	batch, err := newBatchingConn(conn)
	if err != nil {
		return nil, err
	}
	incoming, err := newIncomingBatch(conn)
	if err != nil {
		return nil, err
	}
	return &Reader{
		Conn:     batch,
		gate:     g,
		sender:   c.Sender,
		counters: c.Counters,
		incoming: incoming,
		failures: failureLog{
			log:     c.Logger.With("address", conn.LocalAddr()),
			message: "media socket read failed, retrying",
		},
		panics: failureLog{log: c.Logger, message: panicMessage},
	}, nil
}

// run reads the socket until it is closed.
func (r *Reader) run() {
	for {
		n, err := r.Wait()
		if err != nil {
			return
		}
		r.handle(n)
	}
}

// handle dispatches n received datagrams. The resulting packets are sent before it returns.
func (r *Reader) handle(n int) {
	began := r.sender.Enter()
	defer r.sender.Leave(began)
	for i := range n {
		if datagram, from, owner := r.Filter(i); owner != nil {
			owner.Receiver.Receive(datagram, Path{r.Origin(i), from})
		}
	}
}

// Filter passes the i-th datagram through the gate. owner is nil if it is to be dropped, including after a panic.
func (r *Reader) Filter(i int) (datagram []byte, from netip.AddrPort, owner *Client) {
	defer r.panics.recoverPanic(r.counters)
	datagram, from = r.incoming.datagram(i)
	return datagram, from, r.gate.Filter(datagram, from)
}

// Origin returns the Writer that replies from the i-th datagram's destination address.
func (r *Reader) Origin(i int) Writer { return r.origins.find(r.Conn, r.incoming.localAddr(i)) }

// Wait blocks until datagrams arrive and returns their number, at least one. Its only error is net.ErrClosed. Other
// errors are logged and retried: they concern one datagram (ICMP) or are transient (ENOMEM), and all clients of the
// port depend on the socket.
func (r *Reader) Wait() (int, error) {
	for failed := 0; ; failed++ {
		n, err := r.incoming.receive()
		switch {
		case err == nil:
			return n, nil
		case errors.Is(err, net.ErrClosed):
			return 0, net.ErrClosed
		}
		r.fail(err, failed > 0)
	}
}

// fail records a failed read, and delays the retry if the previous one failed too.
func (r *Reader) fail(err error, again bool) {
	r.counters.SocketErrors.Add(1)
	r.failures.report(err)
	if again {
		time.Sleep(readRetryDelay)
	}
}
