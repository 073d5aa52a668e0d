package sfu

import (
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/sfu/track"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

func TestSilentSourcesAreNotForwarded(t *testing.T) {
	n := newNode(t)
	listener, open := n.join(3), n.join(3)
	for range 500 {
		open.send([]byte("noise"), 75, false)
		n.nodes.tick()
	}
	assert.LessOrEqual(t, len(listener.transport.packets()), 250)
	before := listener.transport.packets()
	open.send([]byte("sound"), 30, true)
	n.nodes.tick()
	after := listener.transport.packets()
	require.Len(t, after, len(before)+1, "the first packet after silence was lost")
	last, next := before[len(before)-1], after[len(after)-1]
	assert.Equal(t, last.SequenceNumber+1, next.SequenceNumber)
	assert.GreaterOrEqual(t, int32(next.Timestamp-last.Timestamp), int32((500-len(before))*960*95/100),
		"timestamps did not advance")
}

func TestMutedPublisherIsNotForwarded(t *testing.T) {
	n := newNode(t)
	speaker, listener := n.join(2), n.join(2)
	speak := func(packets int) (heard int) {
		before := len(listener.hears(speaker))
		n.nodes.speak(packets, speaker)
		return len(listener.hears(speaker)) - before
	}
	for range 3 {
		assert.Equal(t, 20, speak(20))
		speaker.peer.SetPublishing(false)
		assert.Zero(t, speak(30))
		assert.GreaterOrEqual(t, listener.in(speaker), 0, "a muted participant has no slot")
		speaker.peer.SetPublishing(true)
	}
	requireContinuous(t, listener.transport.packets(), 0)
}

func TestFloodingPublisherIsIsolated(t *testing.T) {
	n := newNode(t)
	listener, modest := n.join(2), n.join(0)
	var notified atomic.Int64
	extravagant, _ := attachFake(t, n.sfu, n.room, Offer{SDP: media.Offer(0)}, Attachment{
		Participant: "extravagant", CSRC: 3, Publishing: true,
		OnExcess: func(bitrateCap int) {
			assert.Equal(t, 16, bitrateCap)
			notified.Add(1)
		},
	})
	// play has both send for some seconds and returns how many packets of each are forwarded.
	play := func(seconds int) []int {
		before := len(listener.transport.packets())
		for range seconds * 50 {
			modest.send(make([]byte, 40), 20, true)       // 16 kbit/s
			extravagant.send(make([]byte, 320), 20, true) // 128 kbit/s
			n.nodes.tick()
		}
		heard := make([]int, 2)
		for _, p := range listener.transport.packetsFrom(before) {
			heard[p.CSRC[0]-modest.csrc]++
		}
		return heard
	}
	assert.Equal(t, []int{500, 500}, play(10), "without a bitrate cap")

	n.room.SetBitrateCap(16)
	play(10) // the client's grace period
	heard := play(20)
	assert.Equal(t, 1000, heard[0], "audio within the cap is forwarded in full")
	assert.InDelta(t, 300, heard[1], 99, "of 1000 packets above the cap")
	assert.NotZero(t, n.sfu.drops(metrics.Excess))
	wait.Until(t, "the client is notified", func() bool { return notified.Load() > 0 })
	assert.LessOrEqual(t, notified.Load(), int64(3))

	n.room.SetBitrateCap(128)
	assert.Equal(t, []int{500, 500}, play(10), "with a higher cap")
}

func TestTapCollectsAudio(t *testing.T) {
	n := newNode(t)
	anna, boris := n.join(1), n.join(1)
	before := time.Now()
	tap := n.room.Tap()
	after := time.Now()
	// said has both speak twice and returns what the tap captured.
	sent := func() (payloads []string) {
		n.nodes.speak(2, anna, boris)
		tap.Drain(func(s TapPacket) {
			payloads = append(payloads, string(s.Payload))
			var tick int
			_, err := fmt.Sscanf(string(s.Payload), s.Participant+" %d", &tick)
			require.NoError(t, err, "%q is from %s", s.Payload, s.Participant)
			assert.WithinRange(t, s.Arrival.Add(time.Duration(-tick)*20*time.Millisecond), before, after)
		})
		return payloads
	}
	assert.Equal(t, []string{"p1 0", "p2 0", "p1 1", "p2 1"}, sent())
	anna.peer.SetPublishing(false)
	assert.Equal(t, []string{"p2 2", "p2 3"}, sent(), "with a muted participant")
	tap.Close()
	assert.Empty(t, sent(), "a closed tap collects")
	assert.Zero(t, tap.Lost())
	requireAll(t, anna, boris, 0)
}

func TestTapDoesNotDependOnListeners(t *testing.T) {
	for name, others := range map[string]int{"alone": 0, "with a listener": 1, "without a slot": 5} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t)
			var loud []*person
			for range others {
				loud = append(loud, n.join(1))
			}
			speaker, idle := n.join(1), n.join(1)
			tap := n.room.Tap()
			defer tap.Close()
			tapped := make(map[string]int)
			for i := range 600 {
				for _, other := range loud {
					other.send([]byte("other"), 10, true)
				}
				if i < 100 || i >= 500 {
					speaker.send([]byte("loud"), 25, true)
				} else {
					speaker.send([]byte("soft"), uint8(44+i/100*10), false)
				}
				require.True(t, speaker.peer.WantsRTP(speaker.buffer), "packet %d would not be decrypted", i)
				idle.send([]byte("noise"), 75, false)
				n.nodes.tick()
				tap.Drain(func(s TapPacket) { tapped[string(s.Payload)]++ })
			}
			assert.Equal(t, 200, tapped["loud"])
			assert.Equal(t, 400, tapped["soft"])
			assert.Zero(t, tapped["noise"], "a microphone that was never audible")
		})
	}
}

func TestFloodDoesNotFillTheTap(t *testing.T) {
	n := newNode(t)
	flooder, speaker := n.join(1), n.join(1)
	tap := n.room.Tap()
	defer tap.Close()
	for range 5000 {
		flooder.send([]byte("flood"), 20, true)
	}
	speaker.send([]byte("speech"), 20, true)
	var last string
	tap.Drain(func(s TapPacket) { last = string(s.Payload) })
	assert.Equal(t, "speech", last)
	assert.Zero(t, tap.Lost())
}

// screenAudioSSRC is the SSRC of a fake client's screen audio.
const screenAudioSSRC = 6000

// joinSharer adds a client whose second m-line sends screen audio.
func (n *node) joinSharer(slots int) *fakeClient {
	t := n.nodes.t
	t.Helper()
	n.nodes.ids++
	offer := strings.Replace(media.Offer(slots+1), "a=mid:1\r\na=recvonly\r\n",
		fmt.Sprintf("a=mid:1\r\na=sendonly\r\na=ssrc:%d cname:x\r\n", screenAudioSSRC), 1)
	c, answer := attachFake(t, n.sfu, n.room,
		Offer{SDP: offer, Sources: map[string]track.Source{"1": track.ScreenAudio}},
		Attachment{Participant: fmt.Sprint("p", n.nodes.ids), CSRC: n.nodes.ids, Publishing: true})
	pauses := regexp.MustCompile(`usedtx=\d`).FindAllString(answer, 3)
	assert.Equal(t, []string{"usedtx=1", "usedtx=0", "usedtx=1"}, pauses, "of the microphone, the screen and a slot")
	return c
}

// Clients negotiate screen audio up front, so it must not take a slot until it is audible.
func TestMutedScreenIsNotSent(t *testing.T) {
	n := newNode(t)
	listener, sharer := n.join(2), n.joinSharer(1)
	heard := func(ssrc uint16) int {
		before := len(listener.transport.packets())
		sharer.ssrc = ssrc
		for range 50 {
			sharer.send([]byte("sound"), 20, true)
			n.nodes.tick()
		}
		return len(listener.transport.packets()) - before
	}
	require.Equal(t, 50, heard(screenAudioSSRC))
	listener.peer.MuteScreens([]string{"p2"})
	assert.Zero(t, heard(screenAudioSSRC))
	listener.peer.MuteScreens(nil)
	assert.Equal(t, 50, heard(screenAudioSSRC))
	requireContinuous(t, listener.transport.packets(), 0)
	listener.peer.MuteScreens([]string{"p2"})
	assert.Equal(t, 50, heard(microphoneSSRC), "the presenter's voice")
}

// Muting and unmuting the microphone neither interrupts separate screen audio nor lets the microphone through.
func TestSeparateScreenAudioOutlastsMute(t *testing.T) {
	n := newNode(t)
	listener, sharer := n.join(2), n.joinSharer(1)
	heard := func(ssrc uint16) int {
		before := len(listener.transport.packets())
		sharer.ssrc = ssrc
		for range 50 {
			sharer.send([]byte("sound"), 20, true)
			n.nodes.tick()
		}
		return len(listener.transport.packets()) - before
	}
	sharer.peer.SetScreenAudioPublishing(true)
	for _, unmuted := range []bool{true, false, true, false} {
		sharer.peer.SetPublishing(unmuted)
		assert.Equal(t, 50, heard(screenAudioSSRC), "unmuted: %t", unmuted)
	}
	assert.Zero(t, heard(microphoneSSRC))
	assert.True(t, sharer.peer.audio.MaySpeak(), "or the room's mix would play the presenter's own audio back")
	sharer.peer.SetScreenAudioPublishing(false)
	assert.Zero(t, heard(screenAudioSSRC))
}

func TestScreenAudioGetsSlotWhenAudible(t *testing.T) {
	n := newNode(t)
	listener := n.join(3)
	first, second := n.joinSharer(3), n.joinSharer(3)
	occupants := func() (who []string) {
		for _, s := range listener.peer.Slots() {
			who = append(who, s.Participant+" "+string(s.Source))
		}
		return who
	}
	require.Equal(t, []string{"p2 microphone", "p3 microphone", " "}, occupants(), "before any audio")
	second.ssrc = screenAudioSSRC
	for range 5 {
		second.send([]byte("film"), 20, false)
		n.nodes.tick()
	}
	assert.GreaterOrEqual(t, len(of(listener.transport.packets(), 3)), 4)
	assert.Equal(t, []string{"p2 microphone", "p3 microphone", "p3 screen_audio"}, occupants(), "with screen audio")
	first.send([]byte("voice"), 20, true)
	n.nodes.tick()
	assert.Len(t, of(listener.transport.packets(), 2), 1, "in addition to screen audio")
}
