package loadtest

import (
	"cmp"
	"context"
	"encoding/binary"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"

	"github.com/pion/rtp"
)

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
)

// Video is what a speaker's camera sends: one VP8 layer at 30 frames per second, with a keyframe on request. The zero
// value is no camera.
type Video struct {
	Bitrate int // of the payload, in bits per second
	// Paced spreads a frame's packets evenly over the frame interval. Otherwise they are sent as a burst.
	Paced bool
}

// packets returns the number of packets per frame, and the size of each payload.
func (v Video) packets() (count, size int) {
	frame := int(float64(v.Bitrate) / 8 * frameInterval.Seconds())
	count = max((frame+maxVideoPayload-1)/maxVideoPayload, 1)
	return count, max(frame/count, vp8HeaderBytes+payloadHeaderBytes)
}

// camera is the sending state of a speaker's video.
type camera struct {
	*participant
	header   rtp.Header
	frames   uint16
	packets  uint32
	keyframe bool // of the current frame
}

// scheduledCamera is the time at which a camera sends one packet of each frame.
type scheduledCamera struct {
	camera *camera
	phase  time.Duration // within a frame interval
	index  int           // within the frame
}

// sendVideo sends the video of all speakers until ctx ends.
func (g *Generator) sendVideo(ctx context.Context) {
	count, size := g.plan.Video.packets()
	random := rand.New(rand.NewPCG(g.plan.Seed, 1))
	var schedule []scheduledCamera
	for _, p := range g.participants {
		if !g.plan.hasCamera(p.number) {
			continue
		}
		c := &camera{
			participant: p,
			header:      rtp.Header{Version: 2, PayloadType: vp8PayloadType, SSRC: videoSSRCOf(p.number)},
		}
		phase := time.Duration(random.Int64N(int64(frameInterval)))
		for i := range count {
			schedule = append(schedule, scheduledCamera{c, phase, i})
			if g.plan.Video.Paced {
				phase = (phase + frameInterval/time.Duration(count)) % frameInterval
			}
		}
	}
	if len(schedule) == 0 {
		return
	}
	slices.SortStableFunc(schedule, func(a, b scheduledCamera) int { return cmp.Compare(a.phase, b.phase) })
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	preparePacing()
	plain, sealed := make([]byte, maxDatagram), make([]byte, 0, maxDatagram)
	begin := time.Now()
	for interval := time.Duration(0); ctx.Err() == nil; interval += frameInterval {
		for _, t := range schedule {
			sleep(interval + t.phase - time.Since(begin))
			if c := t.camera; c.out.Load() != nil && t.index == int(c.packets%uint32(count)) {
				c.sendRTP(c.next(plain, t.index == 0, t.index == count-1, size), sealed)
			}
		}
	}
}

// next builds the camera's next packet in buffer.
func (c *camera) next(buffer []byte, first, last bool, size int) []byte {
	h := &c.header
	if first {
		c.keyframe = c.reporter.keyframeRequested.Swap(false) || c.packets == 0
		c.frames++
		h.Timestamp += uint32(90_000 / (time.Second / frameInterval))
	}
	h.Marker = last
	h.SequenceNumber++
	// Neither call can fail: the ID and the length are valid, and the buffer holds any header.
	_ = h.SetExtension(transportID, binary.BigEndian.AppendUint16(nil, h.SequenceNumber))
	n, _ := h.MarshalTo(buffer)
	payload := buffer[n : n+size]
	copy(
		payload,
		[]byte{0x80, 0x80, 0x80 | byte(c.frames>>8), byte(c.frames), 1, 0, 0, 0x9d, 0x01, 0x2a, 0x00, 0x05, 0xd0, 0x02},
	) // 1280×720
	if first {
		payload[0] |= 0x10
		if c.keyframe {
			payload[4] = 0
		}
	}
	payloadHeader{uint32(c.number), c.packets, time.Duration(time.Now().UnixNano())}.marshalTo(payload[vp8HeaderBytes:])
	c.packets++
	return buffer[:n+size]
}

// videoSSRCOf differs from all results of ssrcOf.
func videoSSRCOf(number int) uint32 { return 1<<31 | ssrcOf(number) }

// VideoStatistics describes the video that all participants received during a measurement, without retransmissions and
// probes.
type VideoStatistics struct {
	Packets, Lost uint64
	Latency       Quantiles // from a camera's sending to the arrival at a receiver's socket
}

// videoReceiver evaluates the video of all participants. It is guarded by receiver.mu.
type videoReceiver struct {
	plan    Plan
	streams map[videoRoute]videoStream
	stats   VideoStatistics
	latency *durations
}

type videoRoute struct{ from, to int }

type videoStream struct {
	number      uint32 // of the last packet
	consecutive int    // packets since the last gap
}

func newVideoReceiver(plan Plan) *videoReceiver {
	return &videoReceiver{plan: plan, streams: make(map[videoRoute]videoStream), latency: newDurations()}
}

// packetReceived evaluates a VP8 payload. It returns false if that is not from another camera in the room.
func (r *videoReceiver) packetReceived(participant int, payload []byte, at time.Time) bool {
	h, ok := parseFrame(payload[min(vp8HeaderBytes+1, len(payload)):])
	route := videoRoute{int(h.speaker), participant}
	if !ok || route.from == route.to || !r.plan.hasCamera(route.from) ||
		r.plan.room(route.from) != r.plan.room(route.to) {
		return false
	}
	s, started := r.streams[route]
	switch step := int32(h.number - s.number); {
	case started && step <= 0:
		return true // a duplicate, or late
	case started && step > 1:
		r.stats.Lost += uint64(step - 1)
		s.consecutive = 0
	}
	r.streams[route] = videoStream{h.number, s.consecutive + 1}
	r.stats.Packets++
	r.latency.record(time.Duration(at.UnixNano()) - h.sent)
	return true
}

// missing counts the videos that do not yet arrive steadily, once everyone has joined.
func (r *videoReceiver) missing() int {
	if r.plan.Video.Bitrate == 0 {
		return 0
	}
	count, _ := r.plan.Video.packets()
	missing := r.plan.Rooms * r.plan.Speakers * (r.plan.Participants - 1)
	for _, s := range r.streams {
		if s.consecutive >= steadyFrames*count {
			missing--
		}
	}
	return missing
}

func (r *videoReceiver) reset() {
	r.stats = VideoStatistics{}
	r.latency.reset()
}

func (r *videoReceiver) statistics() VideoStatistics {
	r.stats.Latency = r.latency.quantiles()
	return r.stats
}
