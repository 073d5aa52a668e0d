package sfu

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/track"
	"hubbub/test/helpers/media"
)

// Payload types, extension IDs and SSRCs used by videoOffer.
const (
	testVP8, testVP8RTX   = 96, 97
	testH264, testH264RTX = 98, 99

	testMidID, testRIDID, testRepairedRIDID, testTransportID, testOrientationID = 4, 5, 6, 3, 7
)

// videoRoom is a room with a fake clock and fake transports.
type videoRoom struct {
	t      testing.TB
	sfu    *SFU
	router *Router
	now    *atomic.Int64
	people []*videoPerson
}

func newVideoRoom(t testing.TB) *videoRoom {
	t.Helper()
	now := &atomic.Int64{}
	now.Store(int64(time.Minute))
	s := newTestSFUWithClock(t, Config{Workers: 1, VideoSlots: 8},
		func() time.Duration { return time.Duration(now.Load()) })
	s.workers[0].video.Close() // wait drives the scheduler instead
	s.events.close()           // and delivers the events
	s.events.stop = make(chan struct{})
	r := &videoRoom{t: t, sfu: withFakeTransports(s), router: s.NewRouter(), now: now}
	t.Cleanup(r.router.Close)
	return r
}

// wait advances time and runs the worker's video scheduler.
func (r *videoRoom) wait(d time.Duration) {
	for end := r.clock() + d; r.clock() < end; {
		r.now.Add(int64(min(5*time.Millisecond, end-r.clock())))
		for _, p := range r.people {
			if !p.gone {
				p.peer.worker.video.Tick(&p.peer.video)
				p.peer.worker.Do(func() {}) // the worker's goroutine may be sending
				p.peer.subscriber.Load().notify()
				p.downlink.carry(p, r.clock())
			}
		}
	}
}

func (r *videoRoom) clock() time.Duration { return time.Duration(r.now.Load()) }

// videoPerson is a peer with a fake transport that may have a camera, a screen and video slots.
type videoPerson struct {
	*fakeClient
	room      *videoRoom
	id        string
	gone      bool
	elsewhere bool // their packets are handled as if by another worker
	taken     int  // of the packets sent to it
	reported  int  // RTCP

	transportNumber uint16
	downlink        testLink

	mu      sync.Mutex
	layers  map[track.Source]track.LayerSet // as last notified
	bitrate int                             // of the last Layers
}

// testLink simulates a downlink with a drop-tail queue and a client that sends TWCC feedback.
type testLink struct {
	rate       int                      // bits/s, 0: no limit
	lose       func() bool              // random loss, if any
	carried    int                      // of the packets sent to the client
	free       time.Duration            // when the queue is empty
	arriving   map[uint16]time.Duration // by transport-wide number
	recorder   *twcc.Recorder
	reportedAt time.Duration
	arrived    map[uint32]int // bytes, by SSRC
}

const (
	testLinkDelay = 20 * time.Millisecond
	testLinkQueue = 300 * time.Millisecond
)

func (l *testLink) carry(p *videoPerson, now time.Duration) {
	if l.recorder == nil {
		l.recorder, l.arriving, l.arrived = twcc.NewRecorder(1), make(map[uint16]time.Duration), make(map[uint32]int)
	}
	packets := p.transport.packetsFrom(l.carried)
	l.carried += len(packets)
	for _, packet := range packets {
		at := max(now, l.free)
		if at-now > testLinkQueue || l.lose != nil && l.lose() {
			continue
		}
		if l.rate > 0 {
			at += time.Duration(8*packet.MarshalSize()) * time.Second / time.Duration(l.rate)
			l.free = at
		}
		l.arrived[packet.SSRC] += len(packet.Payload)
		if number := packet.GetExtension(testTransportID); number != nil {
			l.arriving[binary.BigEndian.Uint16(number)] = at + testLinkDelay
		}
	}
	if now-l.reportedAt < 50*time.Millisecond {
		return
	}
	l.reportedAt = now
	for _, number := range slices.Sorted(maps.Keys(l.arriving)) {
		if at := l.arriving[number]; at <= now {
			l.recorder.Record(1, number, at.Microseconds())
			delete(l.arriving, number)
		}
	}
	if packets := l.recorder.BuildFeedbackPacket(); len(packets) > 0 {
		p.feedback(packets...)
	}
}

// videoOptions configures a videoPerson.
type videoOptions struct {
	slots       int
	camera      bool
	screen      bool
	rids        []string // of the camera and the screen
	audioSlots  int      // default 1
	h264        bool     // supports only H.264
	withoutRTX  bool
	withoutTWCC bool
	muted       bool
}

func (r *videoRoom) join(id string, csrc uint32, o videoOptions) *videoPerson {
	r.t.Helper()
	offer := Offer{SDP: videoOffer(o), Sources: map[string]track.Source{"camera": track.Camera, "screen": track.Screen}}
	person := &videoPerson{room: r, id: id, layers: make(map[track.Source]track.LayerSet)}
	person.fakeClient, _ = attachFake(r.t, r.sfu, r.router, offer, Attachment{
		Participant: id, CSRC: csrc, Publishing: !o.muted, VideoPublishing: true,
		OnLayers: func(l Layers) {
			person.mu.Lock()
			defer person.mu.Unlock()
			person.layers[l.Source], person.bitrate = l.Wanted, l.Bitrate
		},
	})
	r.people = append(r.people, person)
	return person
}

// newScene returns a room with one camera, sending frames of the given packet count, and one subscriber.
func newScene(t testing.TB, packets, size int) (r *videoRoom, anna, viewer *videoPerson, camera *testEncoder) {
	t.Helper()
	r = newVideoRoom(t)
	anna, viewer = r.join("anna", 1, videoOptions{camera: true}), r.join("viewer", 2, videoOptions{slots: 1})
	camera = anna.encoder("camera", "", 9000, packets, size)
	return r, anna, viewer, camera
}

// leave closes the person's peer.
func (p *videoPerson) leave() {
	p.t.Helper()
	p.gone = true
	assert.NoError(p.t, p.peer.Close())
}

// videoOffer returns an offer with a microphone, one audio slot, the sources in the options, and video slots.
func videoOffer(o videoOptions) string {
	extensions := map[int]string{
		testMidID: media.MidURI, testOrientationID: "urn:3gpp:video-orientation",
		testRIDID:         "urn:ietf:params:rtp-hdrext:sdes:rtp-stream-id",
		testRepairedRIDID: "urn:ietf:params:rtp-hdrext:sdes:repaired-rtp-stream-id",
	}
	if !o.withoutTWCC {
		extensions[testTransportID] = "http://www.ietf.org/id/draft-holmer-rmcat-transport-wide-cc-extensions-01"
	}
	common := []string{"a=rtcp-fb:96 nack", "a=rtcp-fb:96 nack pli", "a=rtcp-fb:96 ccm fir"}
	for id, uri := range extensions {
		common = append(common, fmt.Sprintf("a=extmap:%d %s", id, uri))
	}
	var lines strings.Builder
	own := slices.Clone(common)
	for _, rid := range o.rids {
		own = append(own, fmt.Sprintf("a=rid:%s send", rid))
	}
	if len(o.rids) > 0 {
		own = append(own, "a=simulcast:send "+strings.Join(o.rids, ";"))
	}
	if o.camera {
		lines.WriteString(media.Video("camera", "sendonly", own...))
	}
	if o.screen {
		lines.WriteString(media.Video("screen", "sendonly", own...))
	}
	for i := range o.slots {
		lines.WriteString(media.Video(fmt.Sprint("v", i), "recvonly", common...))
	}
	text := lines.String()
	if o.withoutRTX {
		text = strings.ReplaceAll(text, "a=rtpmap:97 rtx/90000\r\na=fmtp:97 apt=96\r\n", "")
	}
	if o.h264 {
		text = strings.NewReplacer("96", "98", "97", "99", "VP8/90000", "H264/90000\r\na=fmtp:98 level-asymmetry-allowed=1;packetization-mode=1;profile-level-id=42e01f").
			Replace(text)
	}
	return media.OfferWith(max(o.audioSlots, 1), text)
}

// testEncoder generates one simulcast layer: VP8 with three temporal layers.
type testEncoder struct {
	person   *videoPerson
	mid, rid string
	ssrc     uint32
	width    uint16
	height   uint16 // default 90
	flat     bool   // it has no temporal layers
	packets  int    // of each frame
	size     int    // of a packet's payload

	seq       uint16
	frame     int
	picture   uint16
	tl0       uint8
	keyframes int
	active    bool                  // see obey
	lose      func(seq uint16) bool // uplink loss
	kept      map[uint16]sentFrame
}

type sentFrame struct {
	payload   []byte
	timestamp uint32
	marker    bool
}

func (p *videoPerson) encoder(mid, rid string, ssrc uint32, packets, size int) *testEncoder {
	return &testEncoder{
		person: p, mid: mid, rid: rid, ssrc: ssrc, width: uint16(16 * packets * size), packets: packets, size: size,
		kept: make(map[uint16]sentFrame),
	}
}

// testPayload is a VP8 payload: its descriptor with all fields, the frame's header if it is the
// first packet of a keyframe, and filling.
func testPayload(keyframe, begins bool, picture uint16, tl0, temporal uint8, sync bool, width uint16, size int) []byte {
	b := make([]byte, size)
	b[0] = 0x80
	if begins {
		b[0] |= 0x10
	}
	b[1] = 0xe0
	binary.BigEndian.PutUint16(b[2:], 0x8000|picture)
	b[4] = tl0
	b[5] = temporal << 6
	if sync {
		b[5] |= 0x20
	}
	b[6] = 1
	if keyframe && begins {
		b[6] = 0
		copy(b[9:], []byte{0x9d, 0x01, 0x2a, byte(width), byte(width >> 8), 90, 0})
	}
	return b
}

// next sends a frame. Times between frames are the test's business; timestamps are those of 30
// frames a second.
func (e *testEncoder) next(keyframe bool) {
	temporal := [4]uint8{0, 2, 1, 2}[e.frame%4]
	if e.flat {
		temporal = 0
	}
	if keyframe {
		e.frame, temporal = 0, 0
		e.keyframes++
	}
	if temporal == 0 {
		e.tl0++
	}
	timestamp := uint32(int64(e.person.room.clock()) * 9 / 100_000)
	for i := range e.packets {
		payload := testPayload(keyframe, i == 0, e.picture, e.tl0, temporal, temporal == 1, e.width, e.size)
		if keyframe && i == 0 && e.height > 0 {
			binary.LittleEndian.PutUint16(payload[14:], e.height)
		}
		marker := i == e.packets-1
		e.kept[e.seq] = sentFrame{payload, timestamp, marker}
		if e.lose == nil || !e.lose(e.seq) {
			e.person.sendVideo(rtp.Header{
				PayloadType: testVP8, SequenceNumber: e.seq, Timestamp: timestamp, SSRC: e.ssrc, Marker: marker,
			}, e.mid, e.rid, "", payload)
		}
		e.seq++
	}
	e.picture = (e.picture + 1) & 0x7fff
	e.frame++
}

// repeat retransmits a packet on the RTX stream.
func (e *testEncoder) repeat(seq, repairSeq uint16) {
	f := e.kept[seq]
	e.person.sendVideo(rtp.Header{
		PayloadType: testVP8RTX, SequenceNumber: repairSeq, Timestamp: f.timestamp, SSRC: e.ssrc + 1, Marker: f.marker,
	}, e.mid, "", e.rid, append(binary.BigEndian.AppendUint16(nil, seq), f.payload...))
}

// encodings are the simulcast layers of one video.
type encodings []*testEncoder

// fps is how many frames are played in a second.
const fps = 30

// play sends frames of all encodings. The first one is a keyframe, and so is each that the server
// requests.
func (all encodings) play(frames int) {
	for range frames {
		reports := all[0].person.reports()
		for _, e := range all {
			e.next(e.keyframes == 0 || e.askedIn(reports))
		}
		all[0].person.room.wait(time.Second / fps)
	}
}

func (e *testEncoder) play(frames int) { encodings{e}.play(frames) }

// asked reports whether a keyframe was requested since the last call.
func (e *testEncoder) asked() bool { return e.askedIn(e.person.reports()) }

func (e *testEncoder) askedIn(reports []rtcp.Packet) bool {
	return slices.ContainsFunc(reports, func(p rtcp.Packet) bool {
		pli, ok := p.(*rtcp.PictureLossIndication)
		return ok && pli.MediaSSRC == e.ssrc
	})
}

// sendVideo has the person's client send a packet, with the identifiers that are not empty and a
// transport-wide number.
func (p *videoPerson) sendVideo(h rtp.Header, mid, rid, repaired string, payload []byte) {
	p.t.Helper()
	h.Version = 2
	p.transportNumber++
	for id, value := range map[uint8]string{
		testMidID: mid, testRIDID: rid, testRepairedRIDID: repaired,
		testTransportID: string(binary.BigEndian.AppendUint16(nil, p.transportNumber)),
	} {
		if value == "" {
			continue
		}
		require.NoError(p.t, h.SetExtension(id, []byte(value)))
	}
	b, err := (&rtp.Packet{Header: h, Payload: payload}).Marshal()
	require.NoError(p.t, err)
	if !p.elsewhere {
		entered := p.peer.worker.Enter()
		defer p.peer.worker.Leave(entered)
	}
	p.peer.ReceiveRTP(b)
}

// reports returns the RTCP packets sent to the person since the last call.
func (p *videoPerson) reports() []rtcp.Packet {
	all := p.transport.reports()
	from := p.reported
	p.reported = len(all)
	return all[from:]
}

// videoPackets are the packets in a video slot that the person was sent since the last call, without
// those of the RTX stream.
func (p *videoPerson) videoPackets(slot int) []rtp.Packet {
	fresh := p.transport.packetsFrom(p.taken)
	p.taken += len(fresh)
	return ofStream(fresh, p.peer.plan.VideoSlots[slot].SSRC)
}

// ofStream returns the packets with the given SSRC.
func ofStream(packets []rtp.Packet, ssrc uint32) []rtp.Packet {
	return slices.DeleteFunc(packets, func(p rtp.Packet) bool { return p.SSRC != ssrc })
}

// requireSees fails unless exactly these are in a person's video slots.
func requireSees(t testing.TB, p *videoPerson, want ...string) {
	t.Helper()
	var seen []string
	for _, s := range p.peer.Slots() {
		if s.Kind == "video" {
			seen = append(seen, strings.TrimSuffix(s.Participant+"/"+string(s.Source), "/"))
		}
	}
	require.Equal(t, want, seen, p.id)
}

// isKeyframe says whether a packet sent to a client begins a keyframe.
func isKeyframe(p rtp.Packet) bool {
	return len(p.Payload) > 6 && p.Payload[0]&0x10 != 0 && p.Payload[6]&1 == 0
}

// requireOneStream fails where a slot's packets are not one stream without gaps, with timestamps
// that go forward.
func requireOneStream(t testing.TB, packets []rtp.Packet) {
	t.Helper()
	for i := 1; i < len(packets); i++ {
		before, p := packets[i-1], packets[i]
		require.Equal(t, before.SequenceNumber+1, p.SequenceNumber, "packet %d", i)
		ahead := int32(p.Timestamp - before.Timestamp)
		require.True(t, ahead > 0 || ahead == 0 && !before.Marker, "packet %d has timestamp %d after %d", i,
			p.Timestamp, before.Timestamp)
	}
}
