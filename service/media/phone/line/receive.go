package line

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"os"
	"sync"
	"time"

	"hubbub/sfu/wire"
)

const (
	// A sequence number further back or ahead than these is a restart (RFC 3550, appendix A.1).
	maxMisorder, maxDropout = 100, 3000
	// maxStreams limits the SSRC changes of a call, since SRTP keeps state for each.
	maxStreams = 1000
)

// Packet is received audio. Packets are delivered in the order in which they were sent.
type Packet struct {
	Codec     Codec
	Stream    int // changes whenever Timestamp starts over
	Timestamp uint32
	Lost      int // packets missing before this one
	Payload   []byte
}

// arrival is an accepted RTP packet.
type arrival struct {
	wire.Header

	stream int
	format format // zero if the payload is to be dropped
	at     time.Time
}

// reception is the state of the incoming stream. Guarded by Line.mu.
type reception struct {
	received bool
	resuming bool // the next packet is the first since hold, during which a proxy may have dropped the others
	heardAt  time.Time
	ssrc     uint32
	streams  int
	up       uplink
}

// Receive delivers audio and keys, from "0123456789*#", until the Line is closed. audio must not retain the payload.
func (l *Line) Receive(audio func(Packet), key func(byte)) {
	var reading sync.WaitGroup
	defer reading.Wait()
	defer l.Close() //nolint:errcheck // it is closed already, except after a panic
	if l.control != l.conn {
		reading.Go(l.receiveControl)
	}
	r := newReorderer(audio, key)
	buffer := make([]byte, maxDatagram)
	var deadline time.Time
	for {
		n, from, err := l.conn.ReadFromUDPAddrPort(buffer)
		now := time.Now()
		if errors.Is(err, os.ErrDeadlineExceeded) {
			r.release(now)
		} else if err != nil {
			return
		} else if a, ok := l.read(now, unmapped(from), buffer[:n]); ok {
			r.push(a)
		}
		if due := r.deadline(); !due.Equal(deadline) {
			deadline = due
			_ = l.conn.SetReadDeadline(due) // if it fails, so does the next read
		}
	}
}

func unmapped(a netip.AddrPort) netip.AddrPort { return netip.AddrPortFrom(a.Addr().Unmap(), a.Port()) }

// read handles a datagram on the RTP port, and returns it if it is a packet of the call.
func (l *Line) read(now time.Time, from netip.AddrPort, datagram []byte) (a arrival, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if isRTCP(datagram) {
		l.readReport(now, from, datagram)
		return a, false
	}
	h, ok := l.open(now, from, datagram)
	if !ok {
		return a, false
	}
	step := int(int16(h.Seq - uint16(l.up.highest)))
	if !l.received || l.resuming || h.SSRC != l.ssrc || step < -maxMisorder || step > maxDropout {
		l.ssrc, l.resuming = h.SSRC, false
		l.streams++
		l.up.restart(h.Seq)
	}
	if from != l.source {
		l.latchedAt = now
	}
	l.source, l.sourceAt, l.received, l.heardAt = from, now, true, now
	f, known := find(l.receivable, h.PayloadType) // comfort noise and keep-alives have other payload types
	if l.up.count(h.Seq) && known && isAudio(f) {
		l.up.time(now, &h, f.clockRate)
	}
	if l.held {
		f = format{}
	}
	return arrival{Header: h, stream: l.streams, format: f, at: now}, true
}

// open checks a datagram's source, and decrypts and parses it.
func (l *Line) open(now time.Time, from netip.AddrPort, datagram []byte) (h wire.Header, ok bool) {
	if len(datagram) < wire.FixedHeader || !l.announced.IsValid() {
		return h, false
	}
	const ssrcOffset = 8
	if !l.accepts(now, from, binary.BigEndian.Uint32(datagram[ssrcOffset:]) == l.ssrc, &l.cfg) {
		l.ignored = from
		return h, false
	}
	if l.in.context != nil {
		if h, ok = wire.ParseHeader(datagram, wire.ExtensionIDs{}); !ok || l.streams >= maxStreams && h.SSRC != l.ssrc {
			return h, false
		}
		var err error
		if datagram, err = l.in.decrypt(datagram, h.SSRC); err != nil {
			return h, false
		}
	}
	return wire.Parse(datagram, wire.ExtensionIDs{})
}
