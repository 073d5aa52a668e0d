package trunk

import (
	"bytes"
	"maps"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

// The library parses on goroutines of its own, where a panic would end the process, and it closes a connection, with all
// its calls, at the first malformed message. So it gets only whole messages that have been checked here.

const (
	maxMessage = 32 << 10
	// The rate limit of one source address. A call takes about five messages.
	messagesPerSecond, messageBurst = 200, 2000
	// maxSources limits the UDP source ports that the library remembers.
	maxSources = 10_000
	// maxConnections limits each listener.
	maxConnections = 256
	// partialTimeout is how long the start of a message waits for its end.
	partialTimeout = time.Minute
)

// isWellFormed reports whether data is one message with the mandatory headers (RFC 3261, section 8.1.1).
func isWellFormed(parser *sip.Parser, data []byte) (ok bool) {
	defer func() { ok = recover() == nil && ok }()
	m, err := parser.ParseSIP(data)
	if err != nil || m.Via() == nil || m.From() == nil || m.To() == nil || m.CallID() == nil || m.CSeq() == nil {
		return false
	}
	if req, isRequest := m.(*sip.Request); isRequest {
		return req.CSeq().MethodName == req.Method &&
			sip.NewResponseFromRequest(req.Clone(), sip.StatusOK, "OK", nil).String() != ""
	}
	return true
}

// admits reports whether a message from a permitted source may reach the library.
func (a *Agent) admits(from netip.Addr, message []byte) bool {
	if a.messages.Admit(time.Now(), from) > 0 {
		return false
	}
	ok := isWellFormed(a.parser, message)
	if !ok && len(bytes.Trim(message, "\r\n\x00 ")) > 0 { // anything but a keep-alive
		a.cfg.Log.Debug("malformed SIP message dropped", "address", from)
	}
	return ok
}

// permits reports whether an address may send us SIP, and logs some of those that may not.
func (a *Agent) permits(from netip.Addr) bool {
	ok := a.isAllowed(from)
	if !ok {
		a.refusalLog.Do(func() {
			a.cfg.Log.Info("SIP from an unknown source ignored", "address", from,
				"hint", "if this is your provider, add it to --sip-allow")
		})
	}
	return ok
}

func (a *Agent) isAllowed(address netip.Addr) bool {
	for _, prefix := range a.cfg.Allow {
		if prefix.Contains(address) {
			return true
		}
	}
	return a.servers.has(address)
}

// datagramFilter is the UDP socket as the library sees it. After maxSources it reports net.ErrClosed, which makes the
// library forget them; the Agent then serves the socket again.
type datagramFilter struct {
	*net.UDPConn
	agent   *Agent
	reading func() // called before the first read
	sources map[netip.AddrPort]struct{}
}

// ReadFrom implements net.PacketConn.
func (f *datagramFilter) ReadFrom(buffer []byte) (int, net.Addr, error) {
	f.reading()
	for len(f.sources) < maxSources {
		n, from, err := f.ReadFromUDPAddrPort(buffer)
		if err != nil {
			return 0, nil, err
		}
		if address := from.Addr().Unmap(); f.agent.permits(address) && f.agent.admits(address, buffer[:n]) {
			f.sources[from] = struct{}{}
			return n, net.UDPAddrFromAddrPort(from), nil
		}
	}
	return 0, nil, net.ErrClosed
}

// listenerFilter closes connections from sources that are not permitted, before any TLS handshake.
type listenerFilter struct {
	net.Listener
	agent *Agent
}

// Accept implements net.Listener.
func (f listenerFilter) Accept() (net.Conn, error) {
	for {
		conn, err := f.Listener.Accept()
		if err != nil || f.agent.permits(conn.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().Unmap()) {
			return conn, err
		}
		_ = conn.Close() // nothing was written
	}
}

// streamFilter splits TCP and TLS streams into messages.
type streamFilter struct {
	mu      sync.Mutex
	partial map[string]partial // by connection
}

type partial struct {
	data []byte
	at   time.Time
}

// filterStream is the library's read filter. It returns the acceptable messages that data completes.
func (a *Agent) filterStream(conn sip.TransportReadProps, data []byte) ([]byte, error) {
	remote, isStream := conn.RemoteAddr.(*net.TCPAddr)
	if !isStream {
		return data, nil
	}
	f, key := &a.streams, conn.LocalAddr.String()+" "+remote.String()
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.partial, func(_ string, p partial) bool { return time.Since(p.at) > partialTimeout })
	pending := f.partial[key].data
	if len(pending) == 0 && string(data) == "\r\n\r\n" {
		return data, nil // a ping, which the library answers (RFC 5626, section 3.5.1)
	}
	delete(f.partial, key)
	pending = append(pending, data...)
	var accepted []byte
	for {
		pending = bytes.TrimLeft(pending, "\r\n")
		size := messageSize(pending)
		if size > maxMessage || size == 0 && len(pending) > maxMessage {
			return nil, sip.ErrMessageTooLarge
		}
		if size == 0 || size > len(pending) {
			break
		}
		if message := pending[:size]; a.admits(remote.AddrPort().Addr().Unmap(), message) &&
			isOneFrame(a.parser, message) {
			accepted = append(accepted, message...)
		}
		pending = pending[size:]
	}
	if len(pending) > 0 && len(f.partial) < 2*maxConnections {
		f.partial[key] = partial{pending, time.Now()}
	}
	return accepted, nil
}

// isOneFrame reports whether the library's stream parser agrees on where a message ends.
func isOneFrame(parser *sip.Parser, message []byte) (ok bool) {
	defer func() { ok = recover() == nil && ok }()
	stream, count := parser.NewSIPStream(), 0
	defer stream.Close()
	return stream.ParseSIPStream(message, func(sip.Message) { count++ }) == nil && count == 1
}

// messageSize returns the length of the first message in a stream, or 0 if its headers are incomplete.
func messageSize(stream []byte) int {
	headers, _, complete := bytes.Cut(stream, []byte("\r\n\r\n"))
	if !complete {
		return 0
	}
	size := len(headers) + len("\r\n\r\n")
	for line := range bytes.Lines(headers) {
		name, value, _ := bytes.Cut(line, []byte(":"))
		if name = bytes.TrimSpace(name); bytes.EqualFold(name, []byte("Content-Length")) ||
			bytes.EqualFold(name, []byte("l")) {
			length, _ := strconv.ParseUint(
				string(bytes.TrimSpace(value)),
				10,
				16,
			) // 0 if malformed, the maximum if too large
			return size + int(length)
		}
	}
	return size
}
