package loadtest

import "time"

const (
	vp8PayloadType, rtxPayloadType = 96, 97
	transportID                    = 3 // of the transport-wide sequence number extension
	transportURI                   = "http://www.ietf.org/id/draft-holmer-rmcat-transport-wide-cc-extensions-01"

	frameInterval = time.Second / 30
	// maxVideoPayload is about what browsers put in a packet, in bytes.
	maxVideoPayload = 1150
	// vp8HeaderBytes is a payload descriptor with a 15-bit picture ID (RFC 7741, section 4.2) and the header of a
	// keyframe (RFC 6386, section 9.1). A payloadHeader follows it.
	vp8HeaderBytes = 4 + 10
	// steadyFrames is how many frames must arrive without a gap before a video counts as received. A server may pause
	// it until its bandwidth estimate has converged.
	steadyFrames = 60

	largeHeight, thumbnailHeight = 720, 180 // pixels
)

// Video is what a camera sends: VP8 at 30 frames per second, with a keyframe on request. The zero value is no camera.
type Video struct {
	Bitrate int // of the largest layer's payload, in bits per second
	// Paced spreads a frame's packets evenly over the frame interval. Otherwise they are sent as a burst.
	Paced bool
	// Tiles, if not 0, makes each room a meeting. Everyone then has a camera with three simulcast layers, and displays
	// this many videos: the first speaker large, and others as thumbnails. Otherwise each speaker sends one layer to
	// everyone.
	Tiles int
}

// simulcastLayers is the number of a camera's layers in a meeting.
const simulcastLayers = 3

// layer is one encoding of a camera.
type layer struct {
	width, height uint16
	packets, size int // per frame, and bytes per payload
}

// layers returns a camera's encodings, smallest first.
func (v Video) layers() []layer {
	encoding := func(bitrate int, height uint16) layer {
		frame := int(float64(bitrate) / 8 * frameInterval.Seconds())
		count := max((frame+maxVideoPayload-1)/maxVideoPayload, 1)
		return layer{height * 16 / 9, height, count, max(frame/count, vp8HeaderBytes+payloadHeaderBytes)}
	}
	if v.Tiles == 0 {
		return []layer{encoding(v.Bitrate, largeHeight)}
	}
	return []layer{
		encoding(v.Bitrate/10, thumbnailHeight), encoding(v.Bitrate/3, largeHeight/2), encoding(v.Bitrate, largeHeight),
	}
}

// videoID identifies a layer of a participant's camera in a payloadHeader.
func videoID(number, layer int) uint32 { return uint32(layer<<24 | number) }

func splitVideoID(id uint32) (number, layer int) { return int(id & (1<<24 - 1)), int(id >> 24) }

// videoSSRCOf differs from all results of ssrcOf.
func videoSSRCOf(number, layer int) uint32 { return 1<<31 | videoID(int(ssrcOf(number)), layer) }

// VideoStatistics describes the video that all participants received during a measurement, without retransmissions and
// probes.
type VideoStatistics struct {
	Packets, Lost uint64
	Latency       Quantiles // from a camera's sending to the arrival at a receiver's socket
	Videos, Large int       // videos that arrived, and those of them that ended in the largest layer
}

// videoReceiver evaluates the video of all participants. It is guarded by receiver.mu.
type videoReceiver struct {
	plan    Plan
	layers  []layer
	streams map[videoRoute]videoStream
	stats   VideoStatistics
	latency *durations
}

type videoRoute struct{ from, to int }

type videoStream struct {
	layer       int    // of the last packet
	number      uint32 // of the last packet
	consecutive int    // packets since the last gap or change of layer
	measured    bool   // a packet has arrived since the last reset
}

func newVideoReceiver(plan Plan) *videoReceiver {
	return &videoReceiver{
		plan: plan, layers: plan.Video.layers(), streams: make(map[videoRoute]videoStream), latency: newDurations(),
	}
}

// packetReceived evaluates a VP8 payload. It returns false if that is not from another camera in the room.
func (r *videoReceiver) packetReceived(participant int, payload []byte, at time.Time) bool {
	h, ok := parseFrame(payload[min(vp8HeaderBytes+1, len(payload)):])
	from, layer := splitVideoID(h.speaker)
	route := videoRoute{from, participant}
	if !ok || layer >= len(r.layers) || route.from == route.to || !r.plan.hasCamera(route.from) ||
		r.plan.room(route.from) != r.plan.room(route.to) {
		return false
	}
	s, started := r.streams[route]
	switch step := int32(h.number - s.number); {
	case layer != s.layer:
		s.consecutive = 0
	case started && step <= 0:
		return true // a duplicate, or late
	case started && step > 1:
		r.stats.Lost += uint64(step - 1)
		s.consecutive = 0
	}
	r.streams[route] = videoStream{layer, h.number, s.consecutive + 1, true}
	r.stats.Packets++
	r.latency.record(time.Duration(at.UnixNano()) - h.sent)
	return true
}

// missing counts the videos that do not yet arrive steadily, once everyone has joined.
func (r *videoReceiver) missing() int {
	if r.plan.Video.Bitrate == 0 {
		return 0
	}
	missing := 0
	for number := range r.plan.total() {
		missing += r.plan.videoSlots(number)
	}
	for _, s := range r.streams {
		if s.consecutive >= steadyFrames*r.layers[s.layer].packets {
			missing--
		}
	}
	return max(missing, 0)
}

func (r *videoReceiver) reset() {
	r.stats = VideoStatistics{}
	r.latency.reset()
	for route, s := range r.streams {
		s.measured = false
		r.streams[route] = s
	}
}

func (r *videoReceiver) statistics() VideoStatistics {
	stats := r.stats
	stats.Latency = r.latency.quantiles()
	for _, s := range r.streams {
		if s.measured {
			stats.Videos++
			if s.layer == len(r.layers)-1 {
				stats.Large++
			}
		}
	}
	return stats
}
