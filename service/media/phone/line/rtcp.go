package line

import (
	"encoding/binary"
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/pion/rtcp"
)

const (
	// reportInterval is the mean number of frames between reports, 5 s (RFC 3550, section 6.2).
	reportInterval = 250
	// maxRoundTrip tells a measurement from a report that echoes nonsense.
	maxRoundTrip = 10 * time.Second
	rtcpHeader   = 8 // bytes, with the sender's SSRC
)

// reporting is the state of RTCP. Guarded by Line.mu.
type reporting struct {
	cname      string
	muxed      bool           // RTCP shares the RTP ports (RFC 5761)
	reportTo   netip.AddrPort // by the other side's SDP; zero if it wants no reports
	reportFrom netip.AddrPort // the source of its reports, or zero

	untilReport    int // frames
	sent, octets   int
	sentAtReport   int
	reporter       uint32 // SSRC
	reporters      int
	senderReport   uint32 // the middle of its NTP time
	senderReportAt time.Time
	down           downlink
	roundTrip      time.Duration
}

// isRTCP tells RTCP from RTP by the second byte (RFC 5761, section 4).
func isRTCP(datagram []byte) bool {
	return len(datagram) >= rtcpHeader && datagram[1] >= 192 && datagram[1] <= 223
}

// ntpTime returns a time in seconds since 1900, with 32 bits of fraction.
func ntpTime(t time.Time) uint64 {
	const unixEpoch = 2_208_988_800
	return uint64(t.Unix()+unixEpoch)<<32 | uint64(t.Nanosecond())<<32/uint64(time.Second)
}

// reportAddress returns where a section wants RTCP (RFC 3605), or zero.
func (l *Line) reportAddress(s *section) netip.AddrPort {
	address, port := l.announced.Addr(), s.rtcpPort
	if isReachable(s.rtcpAddress, l.cfg.Peer) {
		address = s.rtcpAddress
	}
	if port == 0 {
		port = s.port + 1
	}
	if s.noSenderReports && s.noReceiverReports || port == 0 {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(address, port)
}

// reportIfDue is called for each frame, also on hold (RFC 3264, section 5.1). l.mu is held.
func (l *Line) reportIfDue() {
	if l.untilReport--; l.untilReport > 0 || !l.announced.IsValid() {
		return
	}
	l.untilReport = reportInterval/2 + rand.N(reportInterval)
	packet, err := l.report(time.Now())
	// A failed write is packet loss.
	switch {
	case err != nil || !l.reportTo.IsValid():
	case l.muxed:
		l.write(packet)
	case l.reportFrom.IsValid() && l.source != l.announced && l.reportFrom != l.reportTo:
		_, _ = l.control.WriteToUDPAddrPort(packet, l.reportFrom)
		fallthrough
	default:
		if !l.isTranslated() || l.reportFrom == l.reportTo {
			_, _ = l.control.WriteToUDPAddrPort(packet, l.reportTo)
		}
	}
}

// report returns a compound packet: a sender or receiver report, and our CNAME (RFC 3550, section 6.1).
func (l *Line) report(now time.Time) ([]byte, error) {
	var blocks []rtcp.ReceptionReport
	heard := l.up.Packets > l.up.reported.Packets
	if block := l.up.report(l.ssrc, l.sending.clockRate); heard {
		if l.reporter == l.ssrc && !l.senderReportAt.IsZero() {
			block.LastSenderReport, block.Delay = l.senderReport, uint32(now.Sub(l.senderReportAt).Seconds()*(1<<16))
		}
		blocks = append(blocks, block)
	}
	var first rtcp.Packet = &rtcp.ReceiverReport{SSRC: l.header.SSRC, Reports: blocks}
	if l.sent > l.sentAtReport {
		first = &rtcp.SenderReport{
			SSRC: l.header.SSRC, NTPTime: ntpTime(now), RTPTime: l.header.Timestamp,
			PacketCount: uint32(l.sent), OctetCount: uint32(l.octets), Reports: blocks,
		}
	}
	l.sentAtReport = l.sent
	packet, err := rtcp.Marshal([]rtcp.Packet{first, rtcp.NewCNAMESourceDescription(l.header.SSRC, l.cname)})
	if err != nil || l.out.context == nil {
		return packet, err
	}
	return l.out.context.EncryptRTCP(nil, packet, nil)
}

// receiveControl reads the RTCP port until it is closed.
func (l *Line) receiveControl() {
	buffer := make([]byte, maxDatagram)
	for {
		n, from, err := l.control.ReadFromUDPAddrPort(buffer)
		if err != nil {
			return
		}
		l.mu.Lock()
		if isRTCP(buffer[:n]) && l.readReport(time.Now(), unmapped(from), buffer[:n]) {
			l.reportFrom = unmapped(from)
		}
		l.mu.Unlock()
	}
}

// readReport handles a compound packet, and returns whether it was from the other side. l.mu is held.
func (l *Line) readReport(now time.Time, from netip.AddrPort, datagram []byte) bool {
	sender := binary.BigEndian.Uint32(datagram[4:])
	if a := from.Addr(); a != l.source.Addr() && a != l.announced.Addr() && a != l.reportTo.Addr() {
		return false
	}
	if sender != l.reporter {
		if l.reporters++; l.reporters > maxStreams {
			return false
		}
	}
	var err error
	if l.in.context != nil {
		if datagram, err = l.in.context.DecryptRTCP(nil, datagram, nil); err != nil {
			return false
		}
	}
	blocks, sentAt, ok := parseReport(datagram)
	if !ok {
		return false
	}
	if sender != l.reporter {
		l.reporter, l.senderReportAt, l.down.total = sender, time.Time{}, 0
	}
	if sentAt != 0 {
		l.senderReport, l.senderReportAt = uint32(sentAt>>16), now
	}
	if l.held { // no RTP is expected, and this shows that the call exists
		l.heardAt = now
	}
	for _, block := range blocks {
		if block.SSRC == l.header.SSRC {
			l.readBlock(now, block)
		}
	}
	return true
}

// parseReport reads the first packet of a compound, so that an unknown one after it does no harm. sentAt is the NTP
// time of a sender report.
func parseReport(compound []byte) (blocks []rtcp.ReceptionReport, sentAt uint64, ok bool) {
	var sender rtcp.SenderReport
	if sender.Unmarshal(compound) == nil {
		return sender.Reports, sender.NTPTime, true
	}
	var receiver rtcp.ReceiverReport
	ok = receiver.Unmarshal(compound) == nil
	return receiver.Reports, 0, ok
}

// readBlock takes a report about our packets (RFC 3550, section 6.4.1).
func (l *Line) readBlock(now time.Time, block rtcp.ReceptionReport) {
	l.down.observe(block, l.sent, l.sending.clockRate)
	elapsed := int32(uint32(ntpTime(now)>>16) - block.LastSenderReport - block.Delay)
	if trip := time.Duration(elapsed) * time.Second >> 16; block.LastSenderReport != 0 && trip.Abs() < maxRoundTrip {
		l.roundTrip = max(trip, time.Microsecond) // rounding can make it negative
	}
}
