package video

import (
	"time"

	"hubbub/sfu/track"
	"hubbub/sfu/wire"
)

// Video flows through a loosely coupled chain:
//
//	track.Upstream ──► track.Track ──► Fanout ──► Sink
//	(m-line or relay)                             (client slots or relay)
//
// Packets flow left to right on the receiving goroutine. Layer and keyframe requests flow right to left as non-blocking
// calls. Locks are also ordered right to left: a sink may call its tracks under its own lock, and a track never calls
// back.

// Sink receives the video of a room.
type Sink interface {
	// AssignVideo is called when the live tracks or their order change, with the most important first. Calls are serialized under
	// the Fanout's lock, from any goroutine. It must not retain the slice.
	AssignVideo(now time.Duration, live []*track.Track)
	// WriteVideo is called on the receiving goroutine for every packet in the room, including the sink's own. It must
	// not block, and must call Retain to keep the packet.
	WriteVideo(now time.Duration, p *Packet)
}

// packetOverhead is the per-packet overhead in bytes: header, CSRC, extensions and SRTP tag.
const packetOverhead = wire.FixedHeader + 4 + 12 + 16
