package video

import (
	"math/rand/v2"
	"time"

	"github.com/pion/rtcp"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/sdp"
	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
	"hubbub/sfu/wire"
)

const (
	// historyLength is the retransmission buffer size per slot: one second of the largest videos. The packets are
	// shared by all subscribers.
	historyLength = 512
	// A packet that TWCC feedback has confirmed is released after paddingRepeats others, or else after lateRelease: a third
	// of a second at 1.5 Mbit/s. Others stay until they are overwritten.
	lateRelease = 64
	// paddingRepeats is the number of recent packets resent in rotation for probing.
	paddingRepeats = 16
	// reportInterval is the sender report interval. Browsers need two reports for A/V sync.
	reportInterval = time.Second
)

// slot is a recvonly video m-line of a peer. It is guarded by Subscriber.mu.
type slot struct {
	plan            sdp.VideoSlot
	occupant        *track.Track // the track in the slot; nil: none
	occupiedAt      time.Duration
	lane            bandwidth.Lane
	rank, maxHeight int // see choice

	encodings        []track.Encoding // those worth sending, as of the last allocation
	used, usedBefore track.LayerSet   // layers last requested from the track, and before that
	paused           bool             // no layer fits the bandwidth
	pausedAt         time.Duration
	reason           track.PauseReason // as reported to the client
	delayed          bool              // as reported to the client
	delayedUntil     time.Duration
	wanted           track.Encoding                 // the encoding to be sent; while paused, the last one
	temporal         uint8                          // and its highest temporal layer
	sending          uint8                          // layer of the last forwarded frame
	frame            uint32                         // its incoming timestamp
	offeredAt        [track.MaxLayers]time.Duration // when each layer's keyframe last caused an allocation
	keyframe         keyframeState
	capacity         capacity

	stream  *encoding.Stream // nil until the slot has had a track
	history *encoding.History[retainedPacket]
	replay  replay
	cached  bool // the track's last packet is in a gop

	packets, octets uint32 // for sender reports
	sent            encoding.Out
	captured        time.Duration // of the last packet sent
	sentAt          time.Duration
	reportedAt      time.Duration
	rtxSeq          uint16 // last RTX sequence number
	payloadType     uint8  // RTX payload type of the last codec; 0: none
	repeated        uint16 // number of packets resent as probes
}

// retainedPacket is a history entry. It holds a reference to the packet.
type retainedPacket struct {
	*Packet
	number   uint16 // transport-wide, of its first transmission
	numbered bool
}

func newSlot(plan sdp.VideoSlot) *slot {
	return &slot{plan: plan, sentAt: -wire.ActiveFor, reportedAt: -reportInterval, rtxSeq: wire.InitialSeq()}
}

// codec returns the client's format for a codec, preferring Baseline for H.264. ok is false if the codec is
// unsupported.
func (t *slot) codec(c encoding.Codec) (found sdp.VideoFormat, ok bool) {
	for _, format := range t.plan.Codecs {
		if format.Codec != c {
			continue
		}
		if c != encoding.H264 || format.IsBaseline() {
			return format, true
		}
		if !ok {
			found, ok = format, true
		}
	}
	return found, ok
}

// occupy gives the slot to a track, or frees it if c is nil.
func (t *slot) occupy(sink Sink, c *track.Track) {
	if t.occupant != nil {
		t.occupant.Want(sink, 0)
		t.occupant.SetCapacity(sink, 0)
		t.stream.Pause()
	}
	t.occupant, t.used, t.paused, t.wanted = c, 0, false, track.Encoding{}
	t.replay, t.cached = replay{}, false
	t.usedBefore, t.reason, t.keyframe, t.lane = 0, "", keyframeState{}, bandwidth.Live
	t.delayed, t.delayedUntil, t.capacity = false, 0, capacity{}
	if c != nil && c.Source == track.Screen {
		t.lane = bandwidth.Bulk
	}
	if c != nil && t.stream == nil {
		t.stream = encoding.NewStream(wire.InitialSeq(), rand.Uint32())
		t.history = encoding.NewHistory(historyLength, retainedPacket.Release)
	}
}

// end frees the slot, and the packets in its history.
func (t *slot) end(sink Sink) {
	t.occupy(sink, nil)
	if t.history != nil {
		t.history.Clear()
	}
}

// senderReport returns a sender report if one is due. It relates the timestamps of the stream to
// the time at which its frames were captured.
func (t *slot) senderReport(now time.Duration, wall time.Time) rtcp.Packet {
	if t.packets == 0 || now-t.sentAt >= wire.ActiveFor || now-t.reportedAt < reportInterval {
		return nil
	}
	t.reportedAt = now
	return &rtcp.SenderReport{
		SSRC: t.plan.SSRC, NTPTime: wire.NTPTime(wall),
		RTPTime:     t.sent.Timestamp + uint32(int64(now-t.captured)*(wire.VideoClock/1000)/int64(time.Millisecond)),
		PacketCount: t.packets, OctetCount: t.octets,
	}
}
