package sfu

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/test/helpers/wait"
)

// contest returns a room where two microphones compete for a listener's one slot. heard has the listener's packets.
func contest(t *testing.T) (s *SFU, listener, one, other *lightClient, heard chan rtp.Packet) {
	s, r := newTestRoom(t, Config{Slots: 1, Workers: 1})
	heard = make(chan rtp.Packet, 1024)
	listener = newLightClient(t, "listener", func(h *rtp.Header, payload []byte) {
		heard <- rtp.Packet{Header: h.Clone(), Payload: bytes.Clone(payload)}
	})
	one, other = newLightClient(t, "one", nil), newLightClient(t, "other", nil)
	one.join(s, r, 0, Attachment{CSRC: 2, Publishing: true})
	other.join(s, r, 0, Attachment{CSRC: 3, Publishing: true})
	listener.join(s, r, 1, Attachment{CSRC: 1})
	return s, listener, one, other, heard
}

// With all slots taken, most packets of a quiet microphone are dropped before decryption, yet its first word is
// forwarded whole and no loss is reported.
func TestQuietMicrophonesAreNotDecrypted(t *testing.T) {
	t.Parallel()
	s, _, quiet, _, heard := contest(t)
	const packets, word = 400, 10
	in, silent := &quiet.peer.worker.Counters.PacketsIn, &quiet.peer.worker.Counters.Drops[metrics.Silent]
	before, dropped := in.Load(), silent.Load()
	for i := range uint64(packets) {
		quiet.Speak([]byte("noise"), 75, false)
		wait.Until(t, "the packet arrives", func() bool { return silent.Load()-dropped > i })
	}
	assert.LessOrEqual(t, in.Load()-before, uint64(packets/8+3), "decrypted of %d quiet packets", packets)
	assert.Empty(t, heard, "silence is forwarded")

	for range word {
		quiet.Speak([]byte("a word"), 25, true)
	}
	var last rtp.Packet
	for i := range word {
		h := wait.Receive(t, fmt.Sprintf("packet %d of the word", i), heard)
		assert.True(t, i == 0 || h.SequenceNumber == last.SequenceNumber+1,
			"packet %d of the word has number %d after %d", i, h.SequenceNumber, last.SequenceNumber)
		last = h
	}
	requireNoLosses(t, s, quiet)
}

// requireNoLosses fails if a receiver report would show loss. The worker reports every second and does not repeat what
// it has reported.
func requireNoLosses(t *testing.T, s *SFU, sender *lightClient) {
	t.Helper()
	var reports []rtcp.ReceptionReport
	wait.Until(t, "there is something to report", func() bool {
		sender.Speak([]byte("a word"), 25, true)
		reports = sender.peer.audio.AppendReports(nil, s.group.Now(), sender.peer.sources)
		return len(reports) > 0
	})
	require.True(t, len(reports) == 1 && reports[0].TotalLost == 0 && reports[0].FractionLost == 0,
		"losses are reported to the sender: %+v", reports)
}

// Unauthenticated packets affect only the counters, whatever levels they claim.
func TestForgedLevelsSelectNobody(t *testing.T) {
	t.Parallel()
	s, listener, victim, other, heard := contest(t)
	other.Speak([]byte("other"), 25, true)
	require.Equal(t, "other", string(wait.Receive(t, "the other client's packet", heard).Payload))

	forge := func(level uint8, voice bool) {
		victim.Next([]byte("forged, with what would be a tag"), level, voice)
		for range 3 {
			victim.Send(victim.Packet)
		}
	}
	victim.Speak([]byte("noise"), 75, false) // which begins the stream
	wait.Until(t, "the packet arrives", func() bool { return s.drops(metrics.Silent) > 0 })
	seq, timestamp := victim.Seq, victim.Timestamp
	for range 50 {
		forge(10, true)
		forge(90, false)
	}
	wait.Until(t, "all packets arrive",
		func() bool { return s.drops(metrics.Malformed)+s.drops(metrics.Silent) >= 300 })
	assert.NotZero(t, s.drops(metrics.Malformed), "no decryption of a forged packet was attempted")
	assert.Equal(t, "other", listener.peer.Slots()[0].Participant, "effect of forged levels")
	victim.Seq, victim.Timestamp = seq, timestamp
	// The spoofed sender is trusted again once the other has been quiet long enough.
	wait.Until(t, "the victim has the slot", func() bool {
		victim.Speak([]byte("true"), 10, true)
		return listener.peer.Slots()[0].Participant == victim.ID
	})
	assert.Equal(t, "true", string(wait.Receive(t, "the victim's packet", heard).Payload))
}

// A client that joins muted but keeps sending (track.enabled = false) is forwarded after unmuting, for any initial
// sequence number, with no reported loss.
func TestHeardAfterJoiningMuted(t *testing.T) {
	for name, first := range map[string]uint16{"from 1 on": 0, "past the sequence number wrap": 64_999} {
		t.Run(name, func(t *testing.T) {
			const muted, spoken = 900, 20
			s, r := newTestRoom(t, Config{Workers: 1})
			var heard atomic.Int64
			boris := newLightClient(t, "boris", func(*rtp.Header, []byte) { heard.Add(1) })
			boris.join(s, r, 1, Attachment{CSRC: 2})
			anna := newLightClient(t, "anna", nil)
			anna.Seq = first
			anna.join(s, r, 1, Attachment{CSRC: 1})
			for i := range muted {
				anna.Speak([]byte("voice"), 20, true)
				if i%100 == 99 { // do not overflow the socket buffer
					wait.Until(t, "the packets arrive", func() bool { return s.drops(metrics.Muted) >= uint64(i+1) })
				}
			}
			anna.peer.SetPublishing(true)
			for range spoken {
				anna.Speak([]byte("voice"), 20, true)
			}
			wait.Until(t, "anna's audio is forwarded", func() bool { return heard.Load() == spoken })
			requireNoLosses(t, s, anna)
		})
	}
}
