package line

import (
	"net/netip"
	"time"

	"golang.org/x/time/rate"

	"hubbub/sfu/wire"
)

const (
	// The rate limit of incoming packets. The shortest in use, 10 ms, make 100 a second.
	packetsPerSecond, packetBurst = 200, 200
	// maxMisorder is how far back a sequence number is late rather than a restart (RFC 3550, appendix A.1).
	maxMisorder = 100
	// relatchAfter is how long the current source must be silent before another may replace it.
	relatchAfter = time.Second
	// maxStreams limits the SSRC changes of a call, since SRTP keeps state for each.
	maxStreams = 1000
)

// Packet is received audio. Packets arrive in order: late ones are dropped.
type Packet struct {
	Codec     Codec
	Stream    int // changes whenever Timestamp starts over
	Timestamp uint32
	Lost      int // packets missing before this one
	Payload   []byte
}

// reception is the state of the incoming stream. Guarded by Line.mu.
type reception struct {
	received bool
	heardAt  time.Time
	ignored  netip.AddrPort
	ssrc     uint32
	streams  int
	sequence uint16
	presses  pressDetector
}

// Receive delivers audio and keys, from "0123456789*#", until the Line is closed. audio must not retain the payload.
func (l *Line) Receive(audio func(Packet), key func(byte)) {
	limit := rate.NewLimiter(packetsPerSecond, packetBurst)
	buffer := make([]byte, maxDatagram)
	for {
		n, from, err := l.conn.ReadFromUDPAddrPort(buffer)
		if err != nil {
			return
		}
		now := time.Now()
		switch p, pressed := l.read(now, netip.AddrPortFrom(from.Addr().Unmap(), from.Port()), buffer[:n]); {
		case pressed != 0:
			key(pressed)
		case len(p.Payload) > 0 && limit.AllowN(now, 1):
			audio(p)
		}
	}
}

// read returns a datagram's audio or key, or neither.
func (l *Line) read(now time.Time, from netip.AddrPort, datagram []byte) (p Packet, key byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	h, ok := l.open(now, from, datagram)
	if !ok {
		return p, 0
	}
	step := int(int16(h.Seq - l.sequence))
	if !l.received || h.SSRC != l.ssrc || step < -maxMisorder {
		l.ssrc, step = h.SSRC, 1
		l.streams++
	}
	l.remote, l.latched, l.received, l.heardAt = from, true, true, now
	if step > 0 {
		l.sequence = h.Seq
	}
	switch f, known := find(l.receivable, h.PayloadType); {
	case !known || l.held: // comfort noise and keep-alives have other payload types
	case f.codec == telephoneEvent:
		key = l.presses.observe(now, &h)
	case step > 0:
		p = Packet{Codec: f.codec, Stream: l.streams, Timestamp: h.Timestamp, Lost: step - 1, Payload: h.Payload}
	}
	return p, key
}

// open checks a datagram's source, and decrypts and parses it.
func (l *Line) open(now time.Time, from netip.AddrPort, datagram []byte) (h wire.Header, ok bool) {
	// RTCP has 192 to 223 in the second byte (RFC 5761, section 4).
	if len(datagram) < wire.FixedHeader || datagram[1] >= 192 && datagram[1] <= 223 || !l.announced.IsValid() {
		return h, false
	}
	if !l.accepts(now, from) {
		l.ignored = from
		return h, false
	}
	if l.in.context != nil {
		if h, ok = wire.ParseHeader(datagram, wire.ExtensionIDs{}); !ok || l.streams >= maxStreams && h.SSRC != l.ssrc {
			return h, false
		}
		var err error
		if datagram, err = l.in.context.DecryptRTP(datagram, datagram, nil); err != nil {
			return h, false
		}
	}
	return wire.Parse(datagram, wire.ExtensionIDs{})
}

// accepts implements symmetric RTP (RFC 4961): we send to where packets come from. Only the trunk's addresses qualify,
// or anyone could take over a call by sending to its port.
func (l *Line) accepts(now time.Time, from netip.AddrPort) bool {
	switch {
	case from == l.remote || from == l.announced:
		return true
	case l.latched && now.Sub(l.heardAt) < relatchAfter:
		return false
	}
	address := from.Addr()
	return address == l.announced.Addr() || address == l.cfg.Peer || l.cfg.Allowed(address)
}
