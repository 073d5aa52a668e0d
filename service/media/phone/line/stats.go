package line

import (
	"time"

	"github.com/pion/rtcp"

	"hubbub/sfu/wire"
)

// Stats describe the network of a call so far.
type Stats struct {
	// Up is from the phone, as measured here. Down is to the phone, as the other side's RTCP reports it.
	Up, Down  Flow
	RoundTrip time.Duration // 0: not measured
}

// Flow describes one direction of a call. It is zero until it has been measured.
type Flow struct {
	Packets, Lost int           // Packets includes the lost ones
	RecentLoss    float64       // from 0 to 1, in the last few seconds
	Jitter        time.Duration // the mean interarrival jitter (RFC 3550, section 6.4.1)
}

// Stats returns the call's statistics.
func (l *Line) Stats() Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Stats{Up: l.up.flow(), Down: l.down.flow(), RoundTrip: l.roundTrip}
}

// meter accumulates a Flow.
type meter struct {
	Flow

	jitterSum time.Duration
	samples   int
}

func (m *meter) addJitter(jitter time.Duration) {
	m.jitterSum, m.samples = m.jitterSum+jitter, m.samples+1
}

func (m *meter) flow() Flow {
	f := m.Flow
	f.Jitter = m.jitterSum / time.Duration(max(m.samples, 1))
	return f
}

// uplink measures the incoming packets (RFC 3550, appendices A.3 and A.8).
type uplink struct {
	meter

	highest    uint32 // the extended sequence number
	seen       uint64 // bit i: highest-i has arrived
	lostBefore int    // in earlier streams
	reported   Flow   // at the last report

	jitter    time.Duration
	arrivedAt time.Time
	timestamp uint32
}

// restart begins a stream, whose first packet is counted next.
func (u *uplink) restart(sequence uint16) {
	u.highest, u.seen, u.lostBefore, u.arrivedAt = uint32(sequence)-1, ^uint64(0), u.Lost, time.Time{}
}

// count counts a packet, and returns false for a duplicate.
func (u *uplink) count(sequence uint16) bool {
	step := int(int16(sequence - uint16(u.highest)))
	if step > 0 {
		u.highest, u.seen = u.highest+uint32(step), u.seen<<step|1
		u.Packets, u.Lost = u.Packets+step, u.Lost+step-1
		return true
	}
	bit := uint64(1) << -step
	if bit == 0 || u.seen&bit != 0 {
		return false
	}
	u.seen |= bit
	u.Lost--
	return true
}

// time updates the jitter with an audio packet. A jump of the timestamps, as after hold, is not jitter.
func (u *uplink) time(now time.Time, h *wire.Header, clockRate int) {
	sent := time.Duration(int32(h.Timestamp-u.timestamp)) * time.Second / time.Duration(clockRate)
	if deviation := (now.Sub(u.arrivedAt) - sent).Abs(); !u.arrivedAt.IsZero() && deviation < time.Second {
		u.jitter += (deviation - u.jitter) / 16
		u.addJitter(u.jitter)
	}
	u.arrivedAt, u.timestamp = now, h.Timestamp
}

// report ends a reporting interval.
func (u *uplink) report(ssrc uint32, clockRate int) rtcp.ReceptionReport {
	const maxTotalLost = 1<<23 - 1
	u.RecentLoss = float64(max(u.Lost-u.reported.Lost, 0)) / float64(max(u.Packets-u.reported.Packets, 1))
	u.reported = u.Flow
	return rtcp.ReceptionReport{
		SSRC:               ssrc,
		FractionLost:       uint8(min(u.RecentLoss*256, 255)),
		TotalLost:          uint32(min(u.Lost-u.lostBefore, maxTotalLost)),
		LastSequenceNumber: u.highest,
		Jitter:             uint32(u.jitter * time.Duration(clockRate) / time.Second),
	}
}

// downlink collects the other side's reports about our packets.
type downlink struct {
	meter

	total int // lost, in the reporter's last report
}

// observe takes a report. sent is the number of our packets.
func (d *downlink) observe(r rtcp.ReceptionReport, sent, clockRate int) {
	total := max(int(int32(r.TotalLost<<8)>>8), 0) // 24 bits, and negative with duplicates
	d.Packets, d.Lost, d.total = sent, min(d.Lost+max(total-d.total, 0), sent), total
	d.RecentLoss = float64(r.FractionLost) / 256
	d.addJitter(min(time.Duration(r.Jitter)*time.Second/time.Duration(clockRate), time.Second))
}
