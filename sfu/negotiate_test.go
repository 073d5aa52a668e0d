package sfu

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	pion "github.com/pion/sdp/v3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/sdp"
	"hubbub/sfu/transport/ws"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

func TestRenegotiationKeepsSlotsAndSources(t *testing.T) {
	peer, first, err := newFakeSFU(t, Config{Slots: 3}).NewPeer(t.Context(), Offer{SDP: media.Offer(2)})
	require.NoError(t, err)
	microphone := peer.sources[0]
	answer, err := peer.Negotiate(t.Context(), Offer{SDP: media.Offer(3)})
	require.NoError(t, err)
	assert.Same(t, microphone, peer.sources[0], "the microphone changed")
	ssrcs := regexp.MustCompile(`a=ssrc:\d+ cname`)
	assert.Equal(t, ssrcs.FindAllString(first, -1), ssrcs.FindAllString(answer, -1)[:2], "slots have other SSRCs")
	// Remove the leading slots.
	_, err = peer.Negotiate(t.Context(),
		Offer{SDP: strings.Replace(media.Offer(3), "a=mid:1\r\na=recvonly", "a=mid:1\r\na=inactive", 1)})
	require.NoError(t, err)
	slots := peer.Slots()
	assert.True(t, len(slots) == 2 && slots[0].Mid == "2", "slots %v", slots)
}

// What is sent in a slot has the payload type and the level extension of the last answer.
func TestRenegotiationChangesPayloadType(t *testing.T) {
	s, r := newFakeRoom(t, Config{Slots: 1, Workers: 1})
	speaker := joinFake(t, s, r, "speaker", 1, 0)
	listener := joinFake(t, s, r, "listener", 2, 1)
	speaker.send([]byte("sound"), 20, true)
	settle(s)
	offer := strings.NewReplacer("111", "109", "extmap:1 ", "extmap:2 ").Replace(media.Offer(1))
	answer, err := listener.peer.Negotiate(t.Context(), Offer{SDP: offer})
	require.NoError(t, err)
	require.Contains(t, answer, "a=rtpmap:109 ")
	speaker.send([]byte("sound"), 20, true)
	settle(s)
	packets := listener.transport.packets()
	require.Len(t, packets, 2)
	before, after := packets[0], packets[1]
	assert.True(t, before.PayloadType == 111 && after.PayloadType == 109, "payload type %d, then %d",
		before.PayloadType, after.PayloadType)
	assert.True(t, after.GetExtension(1) == nil && bytes.Equal(after.GetExtension(2), []byte{0x80 | 20}),
		"extensions %v", after.Extensions)
	assert.True(t, after.SSRC == before.SSRC && after.SequenceNumber == before.SequenceNumber+1,
		"the stream is not continuous")
}

// FuzzNewPeer gives an SFU arbitrary offers. Each is either an ErrBadOffer or answered by SDP with
// as many m-lines.
func FuzzNewPeer(f *testing.F) {
	f.Add(media.Offer(0))
	f.Add(media.Offer(2))
	f.Add(ws.Offer(2))
	names, err := filepath.Glob("sdp/testdata/*.sdp") // of browsers, and answers to them
	require.NoError(f, err)
	require.NotEmpty(f, names)
	for _, name := range names {
		b, err := os.ReadFile(name)
		require.NoError(f, err)
		f.Add(string(b))
		f.Add(strings.ReplaceAll(string(b), "\n", "\r\n"))
	}
	s, r := newFakeRoom(f, Config{Slots: 2, VideoSlots: 2, Workers: 1})
	f.Fuzz(func(t *testing.T, offer string) {
		p, answer, err := s.NewPeer(context.Background(), Offer{SDP: offer})
		if err != nil {
			require.ErrorIs(t, err, sdp.ErrBadOffer, "for %q", offer)
			return
		}
		defer func() { assert.NoError(t, p.Close()) }()
		require.NoError(t, r.Attach(p, Attachment{Participant: "x", CSRC: 1, Publishing: true}))
		require.Equal(t, strings.Count(answer, "\nm="), strings.Count(offer, "\nm="))
		var asked, answered pion.SessionDescription
		if asked.UnmarshalString(offer) != nil {
			return // it is stricter about lines that do not matter here
		}
		require.NoError(t, answered.UnmarshalString(answer), "in the answer %q to %q", answer, offer)
		require.True(t, len(p.Slots()) <= 4 && len(p.Sources()) <= sdp.MaxSources+2, "%d slots, %d sources",
			len(p.Slots()), len(p.Sources()))
		for i, m := range answered.MediaDescriptions {
			for _, format := range m.MediaName.Formats {
				require.True(
					t,
					m.MediaName.Port.Value == 0 ||
						slices.Contains(asked.MediaDescriptions[i].MediaName.Formats, format),
					"format %s of m-line %d was not offered",
					format,
					i,
				)
			}
		}
	})
}

// In a large room the worker is usually busy sending. A join must not wait for it.
func TestJoinDoesNotBlockOnWorker(t *testing.T) {
	const slots = 2
	withMicrophone := media.Offer(slots)
	for _, test := range []struct {
		name     string
		speakers int
		offer    string
		heard    []string // by the joining client, immediately
	}{
		{"a listener", slots, strings.Replace(withMicrophone, "a=sendonly", "a=inactive", 1), []string{"speaker0", "speaker1"}},
		{"a speaker among many", slots + sdp.MaxSources, withMicrophone, []string{"", ""}},
	} {
		t.Run(test.name, func(t *testing.T) {
			s, r := newFakeRoom(t, Config{Workers: 1, Slots: slots})
			for i := range test.speakers {
				joinFake(t, s, r, fmt.Sprint("speaker", i), uint32(i+1), slots)
			}
			sending, sent, done := make(chan struct{}), make(chan struct{}), make(chan struct{})
			go func() {
				defer close(done)
				s.workers[0].Do(func() { close(sending); <-sent })
			}()
			<-sending
			// Release the worker once the new peer has joined or is blocked on it.
			inVain := time.AfterFunc(wait.Timeout, func() { close(sent) })
			p, _, err := s.NewPeer(t.Context(), Offer{SDP: test.offer})
			require.NoError(t, err)
			require.NoError(t, r.Attach(p, Attachment{Participant: "newcomer", CSRC: 100, Publishing: true}))
			require.True(t, inVain.Stop(), "the joining client waits for the worker")
			for i, slot := range p.Slots() {
				require.Equal(t, test.heard[i], slot.Participant, "slot %d", i)
			}
			close(sent)
			<-done
		})
	}
}
