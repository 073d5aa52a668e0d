package video

import (
	"time"

	"hubbub/sfu/track"
)

const (
	// A keyframe costs the publisher and every other viewer, so a subscriber may cause keyframeBurst of a track, and then
	// one per interval.
	keyframeBurst          = 4
	cameraKeyframeInterval = 2 * time.Second
	screenKeyframeInterval = 5 * time.Second

	// Browsers send a PLI after 3 s without a complete frame (kMaxWaitForFrame in libwebrtc's video_receive_stream2.cc).
	// After starvedAfter without one, and until starvedFor after the next, a PLI is taken to mean only that.
	starvedAfter = 2500 * time.Millisecond
	starvedFor   = time.Second

	// obsoleteFor is how long a client may go on requesting packets from before a keyframe that has yet to reach it.
	obsoleteFor = 10 * time.Second
)

// keyframeState is a slot's need for a keyframe.
type keyframeState struct {
	granted   bool   // the subscriber has been charged for the awaited keyframe
	requested bool   // the client has sent a PLI that is not yet passed on
	behind    uint64 // the stream whose frames are left out until the backlog is sent, or 0

	queued    bool   // a keyframe has begun, and is not yet sent in full
	timestamp uint32 // its outgoing timestamp

	// restart is the number of the first packet of the keyframe that last followed a switch or a gap. Until
	// restartUntil, earlier packets are of no use to the client.
	restart      uint16
	restartUntil time.Duration

	frameSentAt time.Duration // when the last frame was complete; 0: never
	starvedTill time.Duration
}

// requestKeyframe asks the publisher for the keyframe that a slot needs, if any, as far as the subscriber's quota allows.
func (s *Subscriber) requestKeyframe(now time.Duration, t *slot) {
	k := &t.keyframe
	stream, needed := t.stream.NeedsKeyframe()
	if !needed && !k.requested || stream == 0 || stream == k.behind && s.pacer.Backlog(t.lane) > staleBacklog {
		return
	}
	if !k.granted && !s.chargeKeyframe(now, t.occupant) {
		return
	}
	k.granted, k.requested = needed, false
	t.occupant.RequestKeyframe(stream)
}

// chargeKeyframe counts a keyframe of a track against the subscriber's quota, unless that is used up.
func (s *Subscriber) chargeKeyframe(now time.Duration, c *track.Track) bool {
	interval := cameraKeyframeInterval
	if c.Source == track.Screen {
		interval = screenKeyframeInterval
	}
	due := max(s.keyframes[c], now) + interval
	if due-now > keyframeBurst*interval {
		return false
	}
	s.keyframes[c] = due
	return true
}

// keyframeQueued records that a keyframe with that outgoing timestamp has entered the pacer. wanted is set if it is of
// the stream that the slot is to send.
func (k *keyframeState) keyframeQueued(timestamp uint32, wanted bool) {
	k.queued, k.timestamp, k.requested, k.behind = true, timestamp, false, 0
	k.granted = k.granted && !wanted
}

// isObsolete reports whether a packet precedes a keyframe that replaces it. When a link narrows, the client has lost
// seconds' worth of the larger layer, and resending that would hold up the keyframe of the smaller one.
func (k *keyframeState) isObsolete(now time.Duration, number uint16) bool {
	return now < k.restartUntil && int16(number-k.restart) < 0
}

// sent records a packet that has left the pacer.
func (k *keyframeState) sent(now time.Duration, timestamp uint32, marker bool) {
	if ahead := int32(timestamp - k.timestamp); k.queued && (ahead > 0 || ahead == 0 && marker) {
		k.queued = false
	}
	if !marker {
		return
	}
	if k.frameSentAt > 0 && now-k.frameSentAt >= starvedAfter {
		k.starvedTill = now + starvedFor
	}
	k.frameSentAt = now
}

// explainsPLI reports whether a PLI is due to the slow arrival of frames, which another keyframe would make slower. A
// client that has really lost data repeats it. backlogged is set if the pacer has a backlog.
func (k *keyframeState) explainsPLI(now time.Duration, backlogged bool) bool {
	return k.queued || backlogged && k.frameSentAt > 0 && now-k.frameSentAt >= starvedAfter || now < k.starvedTill
}
