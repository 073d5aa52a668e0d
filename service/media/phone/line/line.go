// Package line is the media of one phone call: SDP offer/answer, RTP and RTCP on ports of its own, SRTP and
// DTMF. It carries payloads without decoding them, and knows nothing of SIP.
package line

import (
	cryptorand "crypto/rand"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"syscall"
	"time"

	"github.com/pion/rtp"
)

// maxDatagram exceeds every packet that fits an Ethernet frame.
const maxDatagram = 1600

// Ports is an inclusive range of UDP ports. The zero value lets the system choose.
type Ports struct{ First, Last uint16 }

// Config configures a Line.
type Config struct {
	Bind  netip.Addr // the zero value binds all addresses
	Ports Ports
	// Advertise is our address in SDP, and Peer the address that the call's signaling comes from.
	Advertise, Peer netip.Addr
	// Allowed reports whether media may come from an address that is neither Peer nor in the other side's SDP.
	Allowed     func(netip.Addr) bool
	RequireSRTP bool
}

// Line is one call's audio stream in both directions. It is safe for concurrent use.
type Line struct {
	cfg  Config
	conn *net.UDPConn
	port uint16
	// control is the socket for RTCP. It is conn if the call has no second port.
	control     *net.UDPConn
	controlPort uint16

	mu sync.Mutex
	negotiation
	route
	reception
	reporting
	sending    format
	receivable []format
	in, out    cipher
	held       bool

	header         rtp.Header // of the next packet
	plain, encoded []byte
}

// Open binds the ports. The caller must close the Line.
func Open(cfg Config) (*Line, error) {
	conn, err := bind(cfg.Bind, cfg.Ports)
	if err != nil {
		return nil, err
	}
	l := &Line{
		cfg:     cfg,
		conn:    conn,
		port:    portOf(conn),
		control: bindControl(cfg, conn),
		plain:   make([]byte, maxDatagram),
		// The sequence starts low, since SRTP receivers cannot detect a rollover before their first packet.
		header: rtp.Header{
			Version:        2,
			Marker:         true,
			SSRC:           rand.Uint32(),
			SequenceNumber: uint16(rand.N(1 << 14)),
			Timestamp:      rand.Uint32(),
		},
	}
	l.sessionID, l.heardAt = uint64(rand.Uint32()), time.Now()
	l.controlPort, l.cname, l.untilReport = portOf(l.control), cryptorand.Text(), reportInterval/2
	return l, nil
}

func portOf(conn *net.UDPConn) uint16 { return conn.LocalAddr().(*net.UDPAddr).AddrPort().Port() }

// bindControl opens the port above that of RTP. If that is taken or outside the range, it returns the RTP socket.
func bindControl(cfg Config, media *net.UDPConn) *net.UDPConn {
	address := &net.UDPAddr{IP: cfg.Bind.AsSlice()}
	if cfg.Ports != (Ports{}) {
		if address.Port = int(portOf(media)) + 1; address.Port > int(cfg.Ports.Last) {
			return media
		}
	}
	if control, err := net.ListenUDP("udp", address); err == nil {
		return control
	}
	return media
}

// bind opens a random even port, because peers send RTCP to the odd port above (RFC 3550, section 11).
func bind(address netip.Addr, ports Ports) (*net.UDPConn, error) {
	first, last := (int(ports.First)+1)/2, int(ports.Last)/2
	count := last - first + 1
	start := rand.N(max(count, 1))
	for i := range count {
		conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: address.AsSlice(), Port: 2 * (first + (start+i)%count)})
		if err == nil {
			return conn, nil
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			return nil, fmt.Errorf("open RTP port: %w", err)
		}
	}
	return nil, fmt.Errorf("no free RTP port from %d to %d", ports.First, ports.Last)
}

// Close frees the ports and ends Receive.
func (l *Line) Close() error {
	if l.control == l.conn {
		return l.conn.Close()
	}
	return errors.Join(l.conn.Close(), l.control.Close())
}

// Status describes a Line.
type Status struct {
	Codec Codec // for Send
	// Held means that the other side does not listen. What it sends meanwhile, such as music, is dropped.
	Held      bool
	Encrypted bool
	Received  bool          // at least one packet has arrived
	Idle      time.Duration // since the last packet or negotiation
	Local     netip.AddrPort
	Remote    netip.AddrPort
	Ignored   netip.AddrPort // the last source whose packets were not accepted
}

// Status returns the current state.
func (l *Line) Status() Status {
	l.mu.Lock()
	defer l.mu.Unlock()
	remote, _ := l.destinations()
	return Status{
		Codec:     l.sending.codec,
		Held:      l.held,
		Encrypted: l.out.context != nil,
		Received:  l.received,
		Idle:      time.Since(l.heardAt),
		Local:     netip.AddrPortFrom(l.cfg.Advertise, l.port),
		Remote:    remote,
		Ignored:   l.ignored,
	}
}

// Send sends 20 ms of audio. Call it every 20 ms, in silence too, since trunks end calls without RTP. With an empty or
// outdated payload, or on hold, only the clock advances. It also sends the RTCP reports.
func (l *Line) Send(c Codec, payload []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer func() { l.header.Timestamp += uint32(c.ClockRate() / 50) }()
	l.reportIfDue()
	if len(payload) == 0 || c != l.sending.codec || l.held || !l.announced.IsValid() {
		l.header.Marker = true
		return
	}
	l.header.PayloadType = l.sending.payloadType
	size, err := l.header.MarshalTo(l.plain)
	packet := l.plain[:size+copy(l.plain[size:], payload)]
	if err == nil && l.out.context != nil {
		l.encoded, err = l.out.context.EncryptRTP(l.encoded[:0], packet, nil)
		packet = l.encoded
	}
	l.header.SequenceNumber++
	l.header.Marker = false
	if err == nil {
		l.sent, l.octets = l.sent+1, l.octets+len(payload)
		l.write(packet)
	}
}

// write sends from the RTP port. A failure is packet loss. l.mu is held.
func (l *Line) write(packet []byte) {
	first, second := l.destinations()
	_, _ = l.conn.WriteToUDPAddrPort(packet, first)
	if second.IsValid() {
		_, _ = l.conn.WriteToUDPAddrPort(packet, second)
	}
}
