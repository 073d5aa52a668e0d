package sfu

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/webrtc/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/sfu/track"
	"hubbub/sfu/transport"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

func TestEightPeopleWithThreeSlots(t *testing.T) {
	t.Parallel()
	s, r := newTestRoom(t, Config{})
	people := make([]*testClient, 8)
	for i := range people {
		people[i] = newTestClient(t, fmt.Sprint("p", i), clientOptions{slots: 3})
		people[i].join(s, r, Attachment{CSRC: uint32(100 + i), Publishing: true})
	}
	for i, speaker := range people {
		stop := speaker.talk()
		wait.Until(t, "all others hear "+speaker.id, func() bool {
			return !slices.ContainsFunc(
				people,
				func(p *testClient) bool { return p != speaker && !p.hears(speaker.id) },
			)
		})
		stop()
		for _, listener := range people {
			assert.False(t, listener.hears(listener.id), "%s receives their own audio", listener.id)
			for _, p := range listener.received() {
				assert.Equal(t, "voice of "+fmt.Sprint("p", p.CSRC[0]-100), string(p.Payload))
			}
		}
		if i >= 4 {
			// The slots were full, so this speaker replaced a quiet one.
			listener := people[0]
			assert.True(t,
				slices.ContainsFunc(listener.peer.Slots(), func(s Slot) bool { return s.Participant == speaker.id }),
				"slots without %s: %v", speaker.id, listener.peer.Slots())
		}
	}
	for _, p := range people {
		requireContinuous(t, p.received(), 0)
		wait.Until(t, "slot notifications", func() bool {
			p.mu.Lock()
			defer p.mu.Unlock()
			return slices.ContainsFunc(p.changes, func(s Slot) bool { return s.Participant == "p7" }) || p.id == "p7"
		})
	}
}

func TestICERestart(t *testing.T) {
	t.Parallel()
	s, r := newTestRoom(t, Config{})
	anna, boris := talkingPair(t, s, r)
	anna.renegotiate(&webrtc.OfferOptions{ICERestart: true})
	wait.Until(t, "the restarted connection works", func() bool {
		return anna.pc.ICEConnectionState() == webrtc.ICEConnectionStateConnected
	})
	requireBothHear(t, anna, boris)
}

func TestSlotsAreAdded(t *testing.T) {
	t.Parallel()
	s, r := newTestRoom(t, Config{Slots: 2})
	anna := newTestClient(t, "anna", clientOptions{slots: 1})
	boris := newTestClient(t, "boris", clientOptions{})
	clara := newTestClient(t, "clara", clientOptions{})
	for i, c := range []*testClient{anna, boris, clara} {
		c.join(s, r, Attachment{CSRC: uint32(i + 1), Publishing: true})
	}
	anna.addSlot(webrtc.RTPCodecTypeAudio)
	anna.addSlot(webrtc.RTPCodecTypeAudio) // one too many
	anna.renegotiate(nil)
	slots := anna.peer.Slots()
	require.True(t, len(slots) == 2 && slots[0].Participant == "boris" && slots[1].Participant == "clara", "slots: %v",
		slots)
	defer boris.talk()()
	defer clara.talk()()
	wait.Until(t, "both are forwarded", func() bool { return anna.hears("boris") && anna.hears("clara") })
}

func TestClientsWithoutLevels(t *testing.T) {
	t.Parallel()
	s, r := newTestRoom(t, Config{})
	plain := newTestClient(t, "plain", clientOptions{slots: 1, withoutLevels: true})
	plain.join(s, r, Attachment{CSRC: 1, Publishing: true})
	others := make([]*testClient, 3)
	for i := range others {
		others[i] = newTestClient(t, fmt.Sprint("o", i), clientOptions{slots: 1})
		others[i].join(s, r, Attachment{CSRC: uint32(i + 2), Publishing: true})
	}
	stop := plain.talk()
	wait.Until(t, "a client that sends no levels is forwarded",
		func() bool { return others[0].hears("plain") && others[2].hears("plain") })
	stop()
	defer others[1].talk()()
	wait.Until(t, "a client that accepts no levels receives audio", func() bool { return plain.hears("o1") })
	for _, p := range plain.received() {
		require.False(t, p.Extension, "an extension that was not negotiated")
	}
}

func TestPeerTermination(t *testing.T) {
	t.Parallel()
	s, r := newTestRoom(t, Config{})
	anna := newTestClient(t, "anna", clientOptions{slots: 1})
	boris := newTestClient(t, "boris", clientOptions{slots: 1})
	anna.join(s, r, Attachment{CSRC: 1, Publishing: true})
	boris.join(s, r, Attachment{CSRC: 2, Publishing: true})

	require.ErrorIs(t, r.Attach(anna.peer, Attachment{Participant: "x", CSRC: 3}), ErrAttached, "second Attach")
	other := newTestClient(t, "other", clientOptions{slots: 1})
	_, err := anna.peer.Negotiate(context.Background(), Offer{SDP: other.offer(nil)})
	require.ErrorIs(t, err, ErrOtherConnection, "offer of another connection")

	boris.close()
	wait.Receive(t, "boris's peer closes", boris.peer.Done())
	wait.Until(t, "the departed participant's slot is empty",
		func() bool { return anna.peer.Slots()[0].Participant == "" })
	_, err = boris.peer.Negotiate(context.Background(), Offer{SDP: boris.offered})
	require.ErrorIs(t, err, transport.ErrClosed, "negotiation on a closed peer")

	r.Close()
	require.NoError(t, anna.peer.Close())
	require.NoError(t, anna.peer.Close())
	assert.Empty(t, s.peers)
}

func TestUnattachedPeersAreClosed(t *testing.T) {
	s := newTestSFU(t, Config{})
	s.idleTimeout = 20 * time.Millisecond
	p, _, err := s.NewPeer(context.Background(), Offer{SDP: media.Offer(1)})
	if errors.Is(err, transport.ErrClosed) {
		return // before its offer was answered, on a busy machine
	}
	require.NoError(t, err)
	wait.Receive(t, "a peer in no room closes", p.Done())
}

// A client whose certificate does not match its offer's fingerprint is rejected.
func TestWrongFingerprint(t *testing.T) {
	t.Parallel()
	s, r := newTestRoom(t, Config{})
	c := newTestClient(t, "anna", clientOptions{slots: 1})
	offer := c.offer(nil)
	at := strings.Index(offer, "sha-256 ") + len("sha-256 ")
	flipped := "A"
	if offer[at:at+1] == "A" {
		flipped = "B"
	}
	p, answer, err := s.NewPeer(context.Background(), Offer{SDP: offer[:at] + flipped + offer[at+1:]})
	require.NoError(t, err)
	require.NoError(t, r.Attach(p, Attachment{Participant: "anna", CSRC: 1, Publishing: true}))
	c.answer(answer)
	wait.Receive(t, "the attempt ends", p.Done())
	assert.False(t, wait.IsClosed(p.Connected()), "the client connected")
}

func TestTwoPeopleHearEachOther(t *testing.T) {
	for _, test := range []struct {
		address string
		kind    webrtc.NetworkType
	}{
		{"127.0.0.1", webrtc.NetworkTypeUDP4},
		{"127.0.0.1", webrtc.NetworkTypeTCP4},
		{"::1", webrtc.NetworkTypeUDP6},
		{"::1", webrtc.NetworkTypeTCP6},
	} {
		if test.kind == webrtc.NetworkTypeTCP6 && transportOf(t) == "pion" {
			continue // a PeerConnection cannot connect there; the lean transport can
		}
		t.Run(test.kind.String(), func(t *testing.T) {
			t.Parallel()
			address, network := netip.MustParseAddr(test.address), []webrtc.NetworkType{test.kind}
			probe, err := net.ListenUDP("udp", &net.UDPAddr{IP: address.AsSlice()})
			if err != nil {
				t.Skipf("this host has no %s", address)
			}
			require.NoError(t, probe.Close())
			s, r := newTestRoom(t, Config{MediaIPs: []netip.Addr{address}})
			anna := newTestClient(t, "anna", clientOptions{slots: 3, network: network})
			boris := newTestClient(t, "boris", clientOptions{slots: 3, network: network})
			anna.join(s, r, Attachment{CSRC: 111, Publishing: true})
			boris.join(s, r, Attachment{CSRC: 222, Publishing: true})

			stopAnna, stopBoris := anna.talk(), boris.talk()
			wait.Until(t, "each receives 20 packets",
				func() bool { return min(len(anna.received()), len(boris.received())) >= 20 })
			stopAnna()
			stopBoris()

			var missing uint64
			for _, side := range []struct {
				listener, speaker *testClient
				csrc              uint32
			}{{anna, boris, 222}, {boris, anna, 111}} {
				packets := side.listener.received()
				for i, p := range packets {
					require.Equal(t, "voice of "+side.speaker.id, string(p.Payload), "%s receives %q", side.listener.id,
						p.Payload)
					require.Equal(t, []uint32{side.csrc}, p.CSRC)
					require.Equal(t, []byte{0x80 | 20}, p.GetExtension(side.listener.levelExtension()), "the level")
					if i > 0 {
						missing += uint64(p.SequenceNumber - packets[i-1].SequenceNumber - 1)
					}
				}
			}
			// Over TCP, packets delayed too long on a busy machine are dropped.
			assert.LessOrEqual(t, missing, s.drops(metrics.Unsent))
			var packets, bytes uint64
			for _, l := range s.workers {
				bytes += l.Counters.BytesIn.Load() // before the packets, which are counted first
				packets += l.Counters.PacketsIn.Load()
			}
			assert.LessOrEqual(t, bytes, packets*uint64(len("voice of boris")), "bytes in %d packets", packets)
			got := anna.peer.Slots()
			assert.True(
				t,
				len(got) == 3 && got[0] == (Slot{Mid: "1", Kind: "audio", Participant: "boris", Source: track.Microphone}) &&
					got[1].Participant == "",
				"slots of anna: %v",
				got,
			)
		})
	}
}
