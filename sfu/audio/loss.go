package audio

import (
	"slices"
	"sync/atomic"

	"github.com/pion/rtcp"

	"hubbub/sfu/sdp"
	"hubbub/sfu/track"
)

// An Opus encoder scales in-band FEC (RFC 6716, section 2.1.7) with the loss in our receiver reports, so these include
// the downlink loss to subscribers.

// lossOutliers excludes the worst 1 in N subscribers from the loss reported to a publisher, since FEC takes bitrate
// from everyone's audio.
const lossOutliers = 10

// A lost merged packet is a 40 ms gap, of which FEC recovers half. Subscribers with more than about 1% loss get plain
// packets.
const (
	lossWindow = 1000 // packets per measurement: 20 s of voice, or 40 s if merged
	heavyLoss  = 10   // losing more sets the heavy flag immediately
	lightLoss  = 5    // losing at most this many clears it
)

// Loss tracks a subscriber's audio loss from its receiver reports.
type Loss struct {
	fraction atomic.Uint32 // in 1/256
	heavy    atomic.Bool

	// Packets in the current measurement. RTCP goroutine only.
	expected, lost int
}

// SlotStats holds the receiver report state of one audio slot.
type SlotStats struct {
	ssrc uint32
	// missing counts sequence numbers skipped because of uplink loss.
	missing atomic.Uint32

	// From the last report. RTCP goroutine only.
	highest      uint32 // extended sequence number
	lost, missed uint32 // cumulative loss, and the value of missing at that time
	late         int    // correction (<= 0) for packets counted as lost that arrived late
	reported     bool
}

// ConfigureStats returns the SlotStats for an answer's audio slots. Existing slots keep theirs.
func (c *Client) ConfigureStats(plans []sdp.Slot) []*SlotStats {
	stats := make([]*SlotStats, 0, len(plans))
	for _, plan := range plans {
		stats = append(stats, c.statsFor(plan.SSRC))
	}
	c.slotStats.Store(&stats)
	return stats
}

// statsFor returns the SlotStats for an SSRC, or a new one.
func (c *Client) statsFor(ssrc uint32) *SlotStats {
	if stats := c.slotStats.Load(); stats != nil {
		if l := findStats(*stats, ssrc); l != nil {
			return l
		}
	}
	return &SlotStats{ssrc: ssrc}
}

func findStats(stats []*SlotStats, ssrc uint32) *SlotStats {
	if i := slices.IndexFunc(stats, func(l *SlotStats) bool { return l.ssrc == ssrc }); i >= 0 {
		return stats[i]
	}
	return nil
}

// Last returns the fraction lost, in 1/256.
func (l *Loss) Last() uint8 { return uint8(min(l.fraction.Load(), 255)) }

// Heavy reports whether downlink loss is too high for merged packets.
func (l *Loss) Heavy() bool { return l.heavy.Load() }

// Update processes the report blocks for the client's audio slots. The slot with the least loss counts, since the
// others may include uplink loss. It returns the number of packets covered and how many of them were lost on the
// downlink.
func (l *Loss) Update(blocks []rtcp.ReceptionReport, stats []*SlotStats) (covered, lost uint64) {
	least := -1
	for _, b := range blocks {
		line := findStats(stats, b.SSRC)
		if line == nil || line.highest == b.LastSequenceNumber {
			continue // no new packets since the last report
		}
		sent, missing := l.count(line, &b)
		missing += line.late
		line.late = min(missing, 0)
		covered, lost = covered+uint64(sent), lost+uint64(max(missing, 0))
		if least < 0 || int(b.FractionLost) < least {
			least = int(b.FractionLost)
		}
	}
	if least < 0 {
		return covered, lost
	}
	if old := l.fraction.Load(); uint32(least) < old {
		l.fraction.Store((old + uint32(least)) / 2) // recover gradually
	} else {
		l.fraction.Store(uint32(least))
	}
	return covered, lost
}

// count updates the heavy flag from downlink loss. It returns the number of packets the block covers and
// the number lost, which is negative if packets arrived late.
func (l *Loss) count(line *SlotStats, b *rtcp.ReceptionReport) (covered, gone int) {
	const counterBits = 24 // cumulative loss is a signed 24-bit number (RFC 3550, section 6.4.1)
	missing := line.missing.Load()
	expected := int(int32(b.LastSequenceNumber - line.highest))
	lost := int(int32((b.TotalLost-line.lost)<<(32-counterBits))>>(32-counterBits)) - int(int32(missing-line.missed))
	known := line.reported && expected > 0
	line.highest, line.lost, line.missed, line.reported = b.LastSequenceNumber, b.TotalLost, missing, true
	if !known {
		return 0, 0
	}
	covered, gone = min(expected, lossWindow), max(min(lost, expected, lossWindow), -lossWindow)
	l.expected += covered
	l.lost += gone
	switch {
	case l.lost > heavyLoss:
		l.heavy.Store(true)
	case l.expected < lossWindow:
		return covered, gone
	case l.lost <= lightLoss:
		l.heavy.Store(false)
	}
	l.expected, l.lost = 0, 0
	return covered, gone
}

// loss returns the downlink loss of a track, in 1/256: the 90th percentile over its subscribers on this node.
func (a *Fanout) loss(t *track.Track) uint8 {
	var listeners [256]uint16 // histogram of subscribers by loss
	count := 0
	for _, l := range *a.groups.Load() {
		for _, s := range l.slots {
			if s.own != t.Participant && s.client.Connected.Load() {
				listeners[s.client.Loss.Last()]++
				count++
			}
		}
	}
	worse := count / lossOutliers
	for loss := len(listeners) - 1; loss > 0; loss-- {
		if worse -= int(listeners[loss]); worse < 0 {
			return uint8(loss)
		}
	}
	return 0
}
