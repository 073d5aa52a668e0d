package sfu

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/media"
)

const testRED = 63

// browserOffer returns an audio offer with RED and TWCC on every m-line.
func browserOffer(slots int) string {
	return strings.NewReplacer("SAVPF 111", "SAVPF 111 63", "a=rtpmap:111 opus/48000/2\r\n",
		"a=rtpmap:111 opus/48000/2\r\na=rtcp-fb:111 transport-cc\r\na=rtpmap:63 red/48000/2\r\na=fmtp:63 111/111\r\n"+
			"a=extmap:3 http://www.ietf.org/id/draft-holmer-rmcat-transport-wide-cc-extensions-01\r\n",
	).Replace(media.Offer(slots))
}

func (r *videoRoom) joinBrowser(id string, csrc uint32, slots int) *videoPerson {
	c, _ := attachFake(r.t, r.sfu, r.router, Offer{SDP: browserOffer(slots)},
		Attachment{Participant: id, CSRC: csrc, Publishing: true})
	r.people = append(r.people, &videoPerson{fakeClient: c, room: r, id: id})
	return r.people[len(r.people)-1]
}

// sendRED sends frame n together with the two before it.
func (p *videoPerson) sendRED(n int) {
	var headers, frames []byte
	for back := 2; back > 0; back-- {
		frame := fmt.Sprint("frame ", n-back)
		headers = binary.BigEndian.AppendUint32(headers, uint32((0x80|111)<<24|960*back<<10|len(frame)))
		frames = append(frames, frame...)
	}
	h := rtp.Header{
		Version:        2,
		PayloadType:    testRED,
		SequenceNumber: uint16(65530 + n),
		Timestamp:      uint32(960 * n),
		SSRC:           microphoneSSRC,
	}
	require.NoError(p.t, h.SetExtension(1, []byte{0x80 | 20}))
	b, err := (&rtp.Packet{Header: h, Payload: fmt.Append(slices.Concat(headers, []byte{111}, frames), "frame ", n)}).Marshal()
	require.NoError(p.t, err)
	p.peer.ReceiveRTP(b)
	settle(p.room.sfu)
	p.room.wait(20 * time.Millisecond)
}

func payloads(packets []rtp.Packet) (all []string) {
	for _, p := range packets {
		all = append(all, string(p.Payload))
	}
	return all
}

func TestREDRestoresUplinkLoss(t *testing.T) {
	r := newVideoRoom(t)
	speaker, listener := r.joinBrowser("speaker", 1, 1), r.joinBrowser("listener", 2, 1)
	for _, n := range []int{2, 3, 5, 4, 8, 9, 9, 13} {
		speaker.sendRED(n)
	}
	heard := listener.transport.packets()
	var want []string
	for _, n := range []int{2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13} {
		want = append(want, fmt.Sprint("frame ", n))
	}
	require.Equal(t, want, payloads(heard))
	requireContinuous(t, heard[:8], 960)
	assert.Equal(t, heard[7].SequenceNumber+2, heard[8].SequenceNumber, "what is lost for good stays a gap")
	assert.EqualValues(t, 111, heard[2].PayloadType)
	assert.EqualValues(t, 5, r.sfu.workers[0].Counters.Recovered.Load())
}

func TestREDRestoresNothingFromBeforeAnUnmute(t *testing.T) {
	r := newVideoRoom(t)
	speaker, listener := r.joinBrowser("speaker", 1, 1), r.joinBrowser("listener", 2, 1)
	speaker.sendRED(2)
	speaker.peer.SetPublishing(false)
	speaker.sendRED(3)
	speaker.sendRED(4)
	speaker.peer.SetPublishing(true)
	speaker.sendRED(5)
	speaker.sendRED(6)
	assert.Equal(t, []string{"frame 2", "frame 5", "frame 6"}, payloads(listener.transport.packets()))
}

func TestSpeakerWhoWinsASlotKeepsTheirFirstSound(t *testing.T) {
	for _, remote := range []bool{false, true} {
		n := newNodes(t, 2)
		link := n.join(n.all[0], n.all[1], 1)
		first, second, listener := n.all[0].join(0), n.all[0].join(0), n.all[0].join(1)
		if remote {
			listener = n.all[1].join(1)
			first.enrol(link.far)
			second.enrol(link.far)
		}
		n.speak(50, first)
		for range 30 {
			n.tick()
		}
		n.speak(20, second)
		heard := listener.hears(second)
		require.Len(t, heard, 20, "remote: %t", remote)
		assert.Equal(t, second.id+" 0", string(heard[0].Payload))
		requireContinuous(t, heard, 960)
	}
}

func TestCongestedListenerKeepsTheLoudestSpeakers(t *testing.T) {
	r := newVideoRoom(t)
	listener := r.joinBrowser("listener", 9, 3)
	var speakers []*videoPerson
	for i := range uint32(3) {
		speakers = append(speakers, r.joinBrowser(fmt.Sprint("p", i), 1+i, 0))
	}
	talk := func(span time.Duration) {
		for range span / (20 * time.Millisecond) {
			for i, p := range speakers {
				p.send(make([]byte, 100), uint8(35-10*i), true)
			}
			settle(r.sfu)
			r.wait(20 * time.Millisecond)
		}
	}
	talk(2 * time.Second)
	for _, p := range listener.transport.packets() {
		require.Nil(t, p.GetExtension(testTransportID), "audio on a clean link asks for feedback")
	}
	for _, lost := range []uint32{0, 3} {
		listener.feedback(&rtcp.ReceiverReport{Reports: []rtcp.ReceptionReport{
			{SSRC: listener.peer.plan.Slots[0].SSRC, LastSequenceNumber: 1 + 30*lost, TotalLost: lost},
		}})
	}
	talk(time.Second)
	listener.downlink.rate = 130_000 // two voices take 100,000
	talk(5 * time.Second)
	from := len(listener.transport.packets())
	talk(2 * time.Second)
	assert.Empty(t, of(listener.transport.packetsFrom(from), 1), "the quietest speaker")
	assert.Len(t, of(listener.transport.packetsFrom(from), 3), 100, "the loudest speaker")

	listener.downlink.rate = 0
	talk(15 * time.Second)
	assert.NotEmpty(t, of(listener.transport.packetsFrom(from), 1), "the quietest speaker does not return")
	for csrc := range uint32(3) {
		heard := of(listener.transport.packets(), 1+csrc)
		for i := 1; i < len(heard); i++ {
			require.Equal(t, heard[i-1].SequenceNumber+1, heard[i].SequenceNumber, "what is left out looks like loss")
		}
	}
}
