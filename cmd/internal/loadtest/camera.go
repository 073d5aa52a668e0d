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

// standbyInterval is the number of frame intervals between the frames of a camera that nobody watches.
const standbyInterval = 15

// camera is the sending state of a participant's video.
type camera struct {
	*participant
	transportWide uint16
}

// encoder is the sending state of one of a camera's layers.
type encoder struct {
	*camera
	layer
	index int // of the layer

	header   rtp.Header
	ticks    uint32 // frame intervals
	frames   uint16
	sent     uint32 // packets
	active   bool   // the layer was wanted in the last frame interval
	left     int    // packets of the current frame
	keyframe bool   // of the current frame
}

// scheduledPacket is the time at which an encoder sends one packet of each frame.
type scheduledPacket struct {
	encoder *encoder
	phase   time.Duration // within a frame interval
	first   bool          // of the frame
}

func (g *Generator) videoSchedule() []scheduledPacket {
	layers := g.plan.Video.layers()
	var gap time.Duration
	if g.plan.Video.Paced {
		count := 0
		for _, l := range layers {
			count += l.packets
		}
		gap = frameInterval / time.Duration(count)
	}
	random := rand.New(rand.NewPCG(g.plan.Seed, 1))
	var schedule []scheduledPacket
	for _, p := range g.participants {
		if !g.plan.hasCamera(p.number) {
			continue
		}
		c, phase := &camera{participant: p}, time.Duration(random.Int64N(int64(frameInterval)))
		for index, l := range layers {
			e := newEncoder(c, index, l)
			for i := range l.packets {
				schedule = append(schedule, scheduledPacket{e, phase, i == 0})
				phase = (phase + gap) % frameInterval
			}
		}
	}
	slices.SortStableFunc(schedule, func(a, b scheduledPacket) int { return cmp.Compare(a.phase, b.phase) })
	return schedule
}

// sendVideo sends the video of all cameras until ctx ends.
func (g *Generator) sendVideo(ctx context.Context) {
	schedule := g.videoSchedule()
	if len(schedule) == 0 {
		return
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	preparePacing()
	plain, sealed := make([]byte, maxDatagram), make([]byte, 0, maxDatagram)
	begin := time.Now()
	for interval := time.Duration(0); ctx.Err() == nil; interval += frameInterval {
		for _, t := range schedule {
			sleep(interval + t.phase - time.Since(begin))
			e := t.encoder
			if t.first && e.out.Load() != nil {
				e.beginFrame()
			}
			if e.left > 0 {
				e.sendRTP(e.next(plain), sealed)
			}
		}
	}
}

func newEncoder(c *camera, index int, l layer) *encoder {
	header := rtp.Header{Version: 2, PayloadType: vp8PayloadType, SSRC: videoSSRCOf(c.number, index)}
	return &encoder{camera: c, layer: l, index: index, header: header}
}

// beginFrame starts a frame interval. It has packets unless the layer is off, or skips the frame in standby.
func (e *encoder) beginFrame() {
	e.ticks++
	unwanted := e.unwanted.Load()
	standby := e.index == 0 && unwanted == allLayers
	resumes := !e.active
	e.active = standby || unwanted&(1<<e.index) == 0
	if !e.active || standby && !resumes && e.ticks%standbyInterval != 0 {
		return
	}
	e.keyframe = e.reporter.keyframeRequested[e.index].Swap(false) || resumes
	e.left = e.packets
	e.frames++
	e.header.Timestamp = e.ticks * uint32(90_000/(time.Second/frameInterval))
}

// next builds the frame's next packet in buffer.
func (e *encoder) next(buffer []byte) []byte {
	h, first := &e.header, e.left == e.packets
	e.left--
	h.Marker = e.left == 0
	h.SequenceNumber++
	e.transportWide++
	// Neither call can fail: the ID and the length are valid, and the buffer holds any header.
	_ = h.SetExtension(transportID, binary.BigEndian.AppendUint16(nil, e.transportWide))
	n, _ := h.MarshalTo(buffer)
	payload := buffer[n : n+e.size]
	copy(payload, []byte{0x80, 0x80, 0x80 | byte(e.frames>>8), byte(e.frames), 1, 0, 0, 0x9d, 0x01, 0x2a})
	binary.LittleEndian.PutUint16(payload[10:], e.width)
	binary.LittleEndian.PutUint16(payload[12:], e.height)
	if first {
		payload[0] |= 0x10
		if e.keyframe {
			payload[4] = 0
		}
	}
	stamp := payloadHeader{videoID(e.number, e.index), e.sent, time.Duration(time.Now().UnixNano())}
	stamp.marshalTo(payload[vp8HeaderBytes:])
	e.sent++
	return buffer[:n+e.size]
}
