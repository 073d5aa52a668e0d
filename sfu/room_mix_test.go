package sfu

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/audio"
	"hubbub/sfu/codec"
	"hubbub/sfu/mix"
	"hubbub/sfu/opus"
	"hubbub/sfu/track"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// hall is a room with two speakers and four listeners who accept the mix. Its clock advances only while they talk.
type hall struct {
	t         *testing.T
	sfu       *SFU
	router    *Router
	now       atomic.Int64
	speakers  []*fakeClient
	listeners []*fakeClient
	sounds    [][][]byte // by speaker
	frame     int
}

func newHall(t *testing.T) *hall {
	t.Parallel()
	h := &hall{t: t, sounds: [][][]byte{speechRate(400), speechRate(700)}}
	h.now.Store(int64(time.Second))
	h.sfu = withFakeTransports(
		newTestSFUWithClock(
			t,
			Config{Slots: 4, MergeAbove: 1, MixAbove: 2},
			func() time.Duration { return time.Duration(h.now.Load()) },
		),
	)
	h.router = h.sfu.NewRouter()
	t.Cleanup(h.router.Close)
	for i := range 6 {
		c := joinFake(t, h.sfu, h.router, fmt.Sprint("p", i), uint32(i+1), 4)
		if i < 2 {
			h.speakers = append(h.speakers, c)
			continue
		}
		c.peer.SetPublishing(false)
		h.listeners = append(h.listeners, c)
	}
	for _, c := range h.listeners {
		c.peer.AcceptMix(true)
	}
	return h
}

// speechRate returns a second of a tone at the bitrate of speech.
func speechRate(frequency float64) (packets [][]byte) {
	encoder := codec.NewEncoder(codec.EncoderConfig{MonoBitrate: 16_000, Constant: true})
	for n := range 100 {
		packet, _ := encoder.Encode(tone.Frame(frequency, tone.Amplitude, n), false)
		packets = append(packets, slices.Clone(packet))
	}
	return packets[50:]
}

// talkUntil sends the speakers' tones in real time.
func (h *hall) talkUntil(what string, done func() bool) {
	h.t.Helper()
	for start, n := time.Now(), 1; !done(); n++ {
		require.Less(h.t, time.Since(start), wait.Timeout, what)
		h.frame++
		h.now.Add(int64(codec.FrameDuration))
		for i, c := range h.speakers {
			c.send(h.sounds[i][h.frame%len(h.sounds[i])], 17, true)
		}
		time.Sleep(time.Until(start.Add(time.Duration(n) * codec.FrameDuration)))
	}
}

func getsMix(c *fakeClient) bool { return c.peer.Slots()[3].Mix }

func isMix(p rtp.Packet) bool {
	parsed, _ := opus.Parse(p.Payload)
	return parsed.Duration() == audio.MixPhases*codec.FrameSamples
}

// wantMix waits until a listener gets nothing but the mix of both speakers, and returns its packets.
func (h *hall) wantMix(c *fakeClient) (last []rtp.Packet) {
	h.t.Helper()
	from := len(c.transport.packets())
	h.talkUntil("the mix", func() bool {
		all := c.transport.packetsFrom(from)
		last = all[max(len(all)-6, 0):]
		if len(last) < 6 ||
			slices.ContainsFunc(last, func(p rtp.Packet) bool { return !isMix(p) || len(p.CSRC) != 2 }) {
			return false
		}
		var pcm []float32
		decoder := codec.NewDecoder()
		for _, p := range last {
			pcm, _ = decoder.Decode(pcm, p.Payload)
		}
		return tone.Heard(pcm, 400) && tone.Heard(pcm, 700)
	})
	assert.True(h.t, getsMix(c))
	return last
}

// wantSeparate waits until a listener has left the mix and gets a speaker's own packets.
func (h *hall) wantSeparate(c *fakeClient, csrc uint32) {
	h.t.Helper()
	h.talkUntil("the end of the mix", func() bool { return !getsMix(c) })
	from := len(c.transport.packets())
	h.talkUntil("separate streams", func() bool {
		return slices.ContainsFunc(c.transport.packetsFrom(from), func(p rtp.Packet) bool { return p.CSRC[0] == csrc })
	})
	assert.False(h.t, slices.ContainsFunc(c.transport.packetsFrom(from), isMix))
}

func TestListenersShareOneMix(t *testing.T) {
	h := newHall(t)
	older := joinFake(t, h.sfu, h.router, "older", 9, 4)
	older.peer.SetPublishing(false)
	h.speakers[0].peer.AcceptMix(true)
	for _, c := range h.listeners {
		packets := h.wantMix(c)
		for i, p := range packets {
			assert.ElementsMatch(t, []uint32{1, 2}, p.CSRC)
			assert.Equal(t, packets[0].SequenceNumber+uint16(i), p.SequenceNumber)
		}
	}
	assert.False(t,
		slices.ContainsFunc(slices.Concat(older.transport.packets(), h.speakers[0].transport.packets()), isMix))
	assert.NotEmpty(t, older.transport.packets())
}

func TestListenerLeavesTheMix(t *testing.T) {
	for name, change := range map[string]func(*hall){
		"by unmuting":              func(h *hall) { h.listeners[0].peer.SetPublishing(true) },
		"by changing a volume":     func(h *hall) { h.listeners[0].peer.AcceptMix(false) },
		"by blocking":              func(h *hall) { h.listeners[0].peer.IgnoreAudio([]string{"p1"}) },
		"when the room shrinks":    func(h *hall) { _, _ = h.listeners[2].peer.Close(), h.listeners[3].peer.Close() },
		"when the cap is lowered":  func(h *hall) { h.router.SetBitrateCap(24) },
		"when someone plays music": func(h *hall) { h.sounds[1] = [][]byte{{31<<3 | 0x04, 0xff, 0xfe, 0}} },
	} {
		t.Run(name, func(t *testing.T) {
			h := newHall(t)
			h.wantMix(h.listeners[0])
			change(h)
			h.wantSeparate(h.listeners[0], 1)
		})
	}
}

func TestBlockedVoiceLeavesTheMixAtOnce(t *testing.T) {
	h := newHall(t)
	c := h.listeners[0]
	h.wantMix(c)
	c.peer.IgnoreAudio([]string{"p1"})
	settle(h.sfu)
	from := len(c.transport.packets())
	h.wantSeparate(c, 1)
	assert.False(t, slices.ContainsFunc(c.transport.packetsFrom(from),
		func(p rtp.Packet) bool { return slices.Contains(p.CSRC, 2) }))
}

func TestMixOverlapsTheSeparateStreams(t *testing.T) {
	h := newHall(t)
	c := h.listeners[0]
	h.wantMix(c)
	c.peer.AcceptMix(false)
	// The clock stands still, so the tail lasts until the test has seen both.
	from := len(c.transport.packets())
	wait.Until(t, "a packet of the mix after a separate one", func() bool {
		h.speakers[0].send(h.sounds[0][0], 17, true)
		time.Sleep(codec.FrameDuration)
		packets := c.transport.packetsFrom(from)
		first := slices.IndexFunc(packets, func(p rtp.Packet) bool { return !isMix(p) })
		return first >= 0 && slices.ContainsFunc(packets[first:], isMix)
	})
	h.wantSeparate(c, 1)

	c.peer.AcceptMix(true)
	h.wantMix(c)
	var onLastSlot []uint16
	for _, p := range c.transport.packets() {
		if isMix(p) {
			onLastSlot = append(onLastSlot, p.SequenceNumber)
		}
	}
	assert.Less(t, int(onLastSlot[len(onLastSlot)-1]-onLastSlot[0]), len(onLastSlot)+5,
		"the time outside the mix looks like loss")
}

func TestMusicIsJudgedByTheAudiosOwnBitrate(t *testing.T) {
	for size, want := range map[int]bool{80: false, 135: false, 160: true} {
		var d musicDetector
		found := false
		for range 500 { // all at once, as after a stall
			found = d.observe(mix.Packet{Payload: append([]byte{voice20}, make([]byte, size-1)...)}) || found
		}
		assert.Equal(t, want, found, "%d bytes per 20 ms", size)
	}
}

func TestMixPackets(t *testing.T) {
	var p mixPacker
	voice := func(id string, csrc uint32, kind track.Source, amplitude float64) mix.Voice {
		return mix.Voice{
			Source: mix.Source{Participant: id, CSRC: csrc, Kind: kind},
			PCM:    tone.Frame(400, amplitude, 0),
		}
	}
	const fullband, wideband = 31 << 3, 23 << 3
	for range 3 {
		p.add([]byte(codec.Silence), nil)
	}
	assert.Empty(t, p.pack().Packets)

	p.add(
		[]byte{fullband, 1},
		mix.Frame{
			voice("ada", 1, track.Microphone, 0.2),
			voice("bea", 2, track.Microphone, 0.001),
			voice("cy", 3, track.ScreenAudio, 0.2),
		},
	)
	m := p.pack()
	require.Len(t, m.Packets, 1)
	assert.True(t, m.Marker)
	assert.Equal(t, []uint32{1}, m.Speakers)
	assert.Equal(t, []string{"ada", "bea", "cy"}, m.Contributors)
	assert.InDelta(t, 17, m.Level.Attenuation, 1)

	p.add([]byte{wideband, 2}, nil)
	m = p.pack()
	require.Len(t, m.Packets, 2, "frames of different configurations cannot share a packet")
	assert.Equal(t, m.Packets[0].Timestamp+2*codec.FrameSamples, m.Packets[1].Timestamp)
}
