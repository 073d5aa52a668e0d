package loadtest

import (
	"time"

	"github.com/pion/rtp"

	"hubbub/sfu/opus"
	"hubbub/sfu/wire"
)

// mixedStream is what a listener receives of the server's mix.
type mixedStream struct {
	started bool
	seq     uint16
	arrived time.Time
}

// mixReceived evaluates a packet of the mix, which has no send times. It counts as the speakers' packets that it replaces,
// so that costs per packet stay comparable. The caller holds mu.
func (r *receiver) mixReceived(participant int, h *rtp.Header, payload []byte, at time.Time) {
	t, s := r.tallies[participant], &r.mixes[participant]
	packet, ok := opus.Parse(payload)
	if !ok {
		t.Unexpected++
		return
	}
	step := int16(h.SequenceNumber - s.seq)
	if s.started && step <= 0 {
		return
	}
	if r.measuring && s.started {
		duration := time.Duration(packet.Duration()) * time.Second / wire.OpusClock
		replaced := uint64(duration/r.plan.Audio.Interval) * uint64(r.plan.Speakers)
		t.Packets, t.Mixed, t.Lost = t.Packets+replaced, t.Mixed+replaced, t.Lost+uint64(step-1)*replaced
		if gap := at.Sub(s.arrived) - duration; gap > minGap && !h.Marker {
			t.Gaps++
			t.LongestGap = max(t.LongestGap, gap)
		}
	}
	s.started, s.seq, s.arrived = true, h.SequenceNumber, at
}

// isMix reports whether a payload has CELT frames, as the mix does (RFC 6716, section 3.1). Speakers send SILK or hybrid.
func isMix(payload []byte) bool { return len(payload) > 0 && payload[0]>>3 >= 16 }
