package sfu

import (
	"fmt"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/track"
)

const pageEvery = 5 * time.Second

// presentation is a screen of text whose pages and keyframes are large, and whose other frames are tiny.
type presentation struct {
	layers    encodings
	pageSizes []int // in packets of 1,000 bytes, by layer
	turnedAt  time.Duration
	keyframes int
	narrow    bool // the uplink carries only the lowest layer that is on
}

func (r *videoRoom) present(pageSizes ...int) *presentation {
	rids := []string{"l", "m", "h"}[:len(pageSizes)]
	o := videoOptions{screen: true, rids: rids}
	if len(rids) == 1 {
		rids, o.rids = []string{""}, nil
	}
	p, s := r.join("anna", 1, o), &presentation{pageSizes: pageSizes}
	for i, rid := range rids {
		s.layers = append(s.layers, p.encoder("screen", rid, 9100+10*uint32(i), 1, 1000))
		s.layers[i].flat, s.layers[i].height = true, 720
	}
	return s
}

// show sends five frames a second in the wanted layers. It returns how late each page was complete at each viewer.
func (s *presentation) show(pages int, viewers ...*videoPerson) (delays map[*videoPerson][]time.Duration) {
	p := s.layers[0].person
	delays = make(map[*videoPerson][]time.Duration)
	for page := range pages {
		s.turnedAt = p.room.clock()
		for _, v := range viewers {
			v.videoPackets(0)
		}
		for frame := range pageEvery / (200 * time.Millisecond) {
			s.frame(frame == 0)
			p.room.wait(200 * time.Millisecond)
			for _, v := range viewers {
				if endsPage(v.videoPackets(0)) && len(delays[v]) == page {
					delays[v] = append(delays[v], p.room.clock()-s.turnedAt)
				}
			}
		}
	}
	return delays
}

func (s *presentation) frame(turn bool) {
	p := s.layers[0].person
	wanted, reports, key := p.wanted(track.Screen), p.reports(), false
	if s.narrow {
		wanted &= -wanted
	}
	for i, e := range s.layers {
		on := wanted.Has(uint8(i)) || wanted == 0 && i == 0
		key = key || e.askedIn(reports) || on && !e.active
		e.active = on
	}
	if key {
		s.keyframes++
	}
	for i, e := range s.layers {
		if e.packets, e.size = 1, 100; key || turn {
			e.packets, e.size = s.pageSizes[i], 1000
		}
		if e.active {
			e.next(key)
		}
	}
}

// endsPage reports whether the packets have the end of a large frame.
func endsPage(packets []rtp.Packet) bool {
	for _, p := range packets {
		if p.Marker && len(p.Payload) > 500 {
			return true
		}
	}
	return false
}

func TestSlowViewerGetsEveryPageAndCostsOthersNothing(t *testing.T) {
	for _, c := range []struct {
		pageSizes []int
		rate      int
		within    time.Duration
	}{
		{[]int{90, 140, 300}, 1_000_000, 2 * time.Second},
		{[]int{90, 140, 300}, 300_000, 4 * time.Second},
		{[]int{300}, 1_000_000, 4 * time.Second},
	} {
		t.Run(fmt.Sprint(c.pageSizes, " at ", c.rate), func(t *testing.T) {
			r := newVideoRoom(t)
			fast := r.join("fast", 2, videoOptions{slots: 1})
			screen := r.present(c.pageSizes...)
			screen.show(2)
			before := screen.keyframes
			slow := r.join("slow", 3, videoOptions{slots: 1})
			slow.downlink.rate = c.rate
			screen.show(3)
			delays := screen.show(8, fast, slow)
			require.Len(t, delays[slow], 8)
			require.Len(t, delays[fast], 8)
			for page := range 8 {
				assert.LessOrEqual(t, delays[slow][page], c.within, "page %d", page)
				assert.LessOrEqual(t, delays[fast][page], 600*time.Millisecond, "page %d of the fast viewer", page)
			}
			assert.Equal(t, 1, screen.keyframes-before, "keyframes caused")
			assert.Empty(t, slow.pauseReason(0))
			assert.False(t, slow.peer.Slots()[1].Delayed)
		})
	}
}

func TestSmallViewerDoesNotDisplaceTheLayerOfOthers(t *testing.T) {
	r := newVideoRoom(t)
	large := r.join("large", 2, videoOptions{slots: 1})
	screen := r.present(60, 90, 120)
	screen.show(2)
	screen.narrow = true
	small := r.join("small", 3, videoOptions{slots: 1})
	small.peer.Watch([]Watch{{Participant: "anna", Source: Screen, MaxHeight: 200}})
	screen.show(2)
	keyframes := screen.keyframes
	delays := screen.show(12, large, small)
	assert.EqualValues(t, 0b100, screen.layers[0].person.wanted(Screen))
	assert.Len(t, delays[large], 12)
	assert.Len(t, delays[small], 12)
	assert.Equal(t, keyframes, screen.keyframes)

	screen.narrow = false
	screen.show(14)
	assert.EqualValues(t, 0b101, screen.layers[0].person.wanted(Screen), "once the uplink has recovered")
}

// A publisher without layers sends three times what the link carries.
func TestScreenThatNeverFitsIsASlideShow(t *testing.T) {
	r := newVideoRoom(t)
	screen := r.present(500)
	slow := r.join("slow", 3, videoOptions{slots: 1})
	slow.downlink.rate = 300_000
	for range 12 {
		screen.show(1)
		slow.feedback(&rtcp.PictureLossIndication{MediaSSRC: slow.peer.plan.VideoSlots[0].SSRC})
	}
	frames, length := 0, 0
	for _, p := range ofStream(slow.transport.packets(), slow.peer.plan.VideoSlots[0].SSRC) {
		if length++; p.Marker {
			assert.Contains(t, []int{1, 500}, length, "a frame was cut short")
			frames, length = frames+length/500, 0
		}
	}
	assert.GreaterOrEqual(t, frames, 3, "whole pages in a minute")
	assert.LessOrEqual(t, screen.keyframes, frames+2)
	assert.True(t, slow.peer.Slots()[1].Delayed)
}

// A publisher's pacer sends the keyframes of its layers one after the other, each for a second on a slow uplink.
func TestKeyframeIsNotRequestedAgainWhileItIsOnItsWay(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 2, videoOptions{slots: 1})
	screen := r.present(30, 30)
	screen.frame(false)
	r.wait(2 * time.Second)
	screen.frame(false)
	screen.frame(false)
	r.wait(time.Second / 2)
	screen.frame(false)
	r.wait(time.Second / 2)
	viewer.peer.Watch([]Watch{})
	viewer.peer.Watch(nil)
	r.wait(time.Second)
	require.True(t, screen.layers[1].asked())
	for _, e := range screen.layers {
		e.packets = 60
		e.lose = func(uint16) bool { r.wait(20 * time.Millisecond); return false }
		e.next(true)
	}
	r.wait(time.Second)
	assert.False(t, screen.layers[1].asked())
}

func TestScreenOutlastsItsEncodersStall(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 2, videoOptions{slots: 1})
	screen := r.present(90)
	screen.show(1)
	screen.frame(true)
	r.wait(5 * time.Second)
	requireSees(t, viewer, "anna/screen")
	r.wait(4 * time.Second)
	requireSees(t, viewer, "")
}
