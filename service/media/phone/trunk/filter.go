package trunk

import (
	"bytes"
	"net"
	"net/netip"
	"time"

	"hubbub/service/media/phone/telephony"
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
)

// admit returns a message from a permitted source as the library gets it. If that is nil, it may return a response.
func (a *Agent) admit(from hop, f frame) (message, response []byte) {
	isKeepAlive := len(bytes.Trim(f.data, "\r\n\x00 ")) == 0
	if isKeepAlive || a.messages.Admit(time.Now(), from.address.Addr()) > 0 {
		return nil, nil
	}
	defect := tooLarge
	if !f.tooLarge {
		message = normalize(f.data)
		defect = defectOf(a.parser, message, from.transport != telephony.UDP)
	}
	if a.trace.log(received, from, f.data, defect); defect == "" {
		return message, nil
	}
	a.cfg.Log.Debug("malformed SIP message rejected", "address", from.address, "defect", defect)
	return nil, rejection(f.data, defect)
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
		peer := hop{telephony.UDP, unmapped(from)}
		if !f.agent.permits(peer.address.Addr()) {
			continue
		}
		message, response := f.agent.admit(peer, frame{data: buffer[:n]})
		if response != nil {
			_, _ = f.WriteTo(response, net.UDPAddrFromAddrPort(from)) // a failure is packet loss
		} else if message != nil {
			f.sources[from] = struct{}{}
			return copy(buffer, message), net.UDPAddrFromAddrPort(from), nil
		}
	}
	return 0, nil, net.ErrClosed
}

// WriteTo implements net.PacketConn.
func (f *datagramFilter) WriteTo(message []byte, to net.Addr) (int, error) {
	f.agent.trace.log(sent, hop{telephony.UDP, unmapped(to.(*net.UDPAddr).AddrPort())}, message, "")
	return f.UDPConn.WriteTo(message, to)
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
