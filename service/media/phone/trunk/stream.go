package trunk

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

// writeTimeout keeps a stalled connection from blocking its calls.
const writeTimeout = 10 * time.Second

// stream is a TCP or TLS connection as the library sees it: each Read returns one checked message.
type stream struct {
	net.Conn
	agent  *Agent
	peer   hop
	closed chan struct{}
	once   sync.Once
	reads  atomic.Uint64

	// Used only by Read.
	framer framer
	ready  [][]byte
}

// newStream registers a connection.
func (a *Agent) newStream(conn net.Conn, transport string) *stream {
	peer := hop{transport, unmapped(conn.RemoteAddr().(*net.TCPAddr).AddrPort())}
	s := &stream{Conn: conn, agent: a, peer: peer, closed: make(chan struct{})}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.streams[peer] = s
	return s
}

// streamTo returns the open connection to a peer, or nil.
func (a *Agent) streamTo(peer hop) *stream {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.streams[peer]
}

// Read implements net.Conn. The library's buffer holds maxMessage bytes.
func (s *stream) Read(buffer []byte) (int, error) {
	for len(s.ready) == 0 {
		n, err := s.Conn.Read(buffer)
		if n == 0 && err != nil {
			return 0, err
		}
		s.reads.Add(1)
		if s.framer.isIdle() && string(buffer[:n]) == "\r\n\r\n" { // a ping (RFC 5626, section 3.5.1)
			_, _ = s.write([]byte("\r\n")) // the next read fails too
		}
		for _, f := range s.framer.add(time.Now(), buffer[:n]) {
			message, response := s.agent.admit(s.peer, f)
			if message != nil {
				s.ready = append(s.ready, message)
			} else if response != nil {
				_, _ = s.Write(response) // as above
			}
		}
	}
	n := copy(buffer, s.ready[0])
	s.ready = s.ready[1:]
	return n, nil
}

// Write implements net.Conn. The library writes whole messages.
func (s *stream) Write(message []byte) (int, error) {
	s.agent.trace.log(sent, s.peer, message, "")
	return s.write(message)
}

func (s *stream) write(data []byte) (int, error) {
	_ = s.SetWriteDeadline(time.Now().Add(writeTimeout)) // the write fails too
	n, err := s.Conn.Write(data)
	if err != nil {
		_ = s.Close() // after half a message it is useless
	}
	return n, err
}

// Close implements net.Conn.
func (s *stream) Close() error {
	s.once.Do(func() {
		s.agent.mu.Lock()
		defer s.agent.mu.Unlock()
		if s.agent.streams[s.peer] == s {
			delete(s.agent.streams, s.peer)
		}
		close(s.closed)
	})
	return s.Conn.Close()
}

// streamListener turns accepted connections into streams.
type streamListener struct {
	net.Listener
	agent     *Agent
	transport string
}

// Accept implements net.Listener.
func (l streamListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.agent.newStream(conn, l.transport), nil
}

// streamTransport returns a transport of the library that cannot dial. Its own connections would bypass stream, and
// might go to any host that a Via header names.
func streamTransport() *sip.TransportTCP {
	refuse := func(string, string, syscall.RawConn) error { return errors.New("the connection has closed") }
	return &sip.TransportTCP{DialerCreate: func(net.Addr) net.Dialer { return net.Dialer{Control: refuse} }}
}

// connect makes sure that the library can send to a peer. It returns the connection, which is nil for UDP.
func (a *Agent) connect(ctx context.Context, to hop, timeout time.Duration) (*stream, error) {
	if a.isClosed() {
		return nil, net.ErrClosed
	}
	a.adopting.Lock()
	s := a.streamTo(to)
	a.adopting.Unlock()
	if s != nil || to.transport == telephony.UDP {
		return s, nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	dial, serve := new(net.Dialer).DialContext, a.transport.ServeTCP
	if to.transport == telephony.TLS {
		config := &tls.Config{ServerName: a.cfg.Trunk.Host, RootCAs: a.cfg.RootCAs, MinVersion: tls.VersionTLS12}
		dial, serve = (&tls.Dialer{Config: config}).DialContext, a.transport.ServeTLS
	}
	conn, err := dial(ctx, "tcp", to.address.String())
	if err != nil {
		return nil, err
	}
	return a.adopt(conn, to, serve)
}

// adopt hands a dialed connection to the library, which takes connections only from a listener.
func (a *Agent) adopt(conn net.Conn, to hop, serve func(net.Listener) error) (*stream, error) {
	a.adopting.Lock()
	defer a.adopting.Unlock()
	if a.isClosed() {
		return nil, errors.Join(net.ErrClosed, conn.Close())
	}
	if other := a.streamTo(to); other != nil {
		_ = conn.Close() // nothing was written
		return other, nil
	}
	s := a.newStream(conn, to.transport)
	_ = serve(&singleListener{conn: s}) // it ends with the second Accept
	return s, nil
}

// singleListener accepts one given connection.
type singleListener struct {
	conn     net.Conn
	accepted bool
}

// Accept implements net.Listener.
func (l *singleListener) Accept() (net.Conn, error) {
	if l.accepted {
		return nil, net.ErrClosed
	}
	l.accepted = true
	return l.conn, nil
}

// Addr implements net.Listener.
func (l *singleListener) Addr() net.Addr { return l.conn.LocalAddr() }

// Close implements net.Listener.
func (l *singleListener) Close() error { return nil }

func unmapped(address netip.AddrPort) netip.AddrPort {
	return netip.AddrPortFrom(address.Addr().Unmap(), address.Port())
}
