package audio

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/sdp"
	"hubbub/sfu/speech"
	"hubbub/sfu/wire"
	"hubbub/sfu/worker"
)

// unpacked splits a RED payload (RFC 2198, section 3) into blocks by timestamp offset.
func unpacked(t require.TestingT, all []byte) map[uint32][]byte {
	type header struct{ offset, length uint32 }
	var headers []header
	for all[0]&0x80 != 0 {
		require.EqualValues(t, 0x80|111, all[0])
		word := uint32(all[1])<<16 | uint32(all[2])<<8 | uint32(all[3])
		headers = append(headers, header{word >> 10, word & 0x3ff})
		all = all[4:]
	}
	require.EqualValues(t, 111, all[0])
	all = all[1:]
	payloads := make(map[uint32][]byte)
	for _, h := range headers {
		payloads[h.offset] = all[:h.length]
		all = all[h.length:]
	}
	payloads[0] = all
	return payloads
}

func TestREDCarriesPreviousPackets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := &redEncoder{}
		timestamp := rapid.Uint32().Draw(t, "first timestamp")
		sent := make(map[uint32][]byte)
		for range rapid.IntRange(1, 20).Draw(t, "packets") {
			timestamp += 960 * rapid.Uint32Range(1, 20).Draw(t, "step")
			payload := bytes.Repeat([]byte{rapid.Byte().Draw(t, "sound")},
				rapid.IntRange(1, wire.MaxPayload).Draw(t, "length"))
			sent[timestamp] = payload
			all, ok := r.encode(timestamp, payload, 111, redDistance)
			if !ok {
				continue
			}
			require.LessOrEqual(t, len(all), wire.MaxPayload)
			for offset, payload := range unpacked(t, all) {
				require.True(t, bytes.Equal(sent[timestamp-offset], payload), "%d earlier", offset)
			}
		}
	})
}

func TestSevereLossEnablesRED(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStage(t)
		e := s.listener(true, 0)
		slots := s.slots[0]
		for i := range slots.slots {
			slots.slots[i].REDType = 63
			slots.streams[i].applyPlan(&slots.slots[i])
		}
		speak := func() *rtp.Packet {
			s.arrive(s.make(0x78))
			s.pass(20 * time.Millisecond)
			return &e.packets[len(e.packets)-1]
		}
		for range 5 {
			assert.EqualValues(t, 111, speak().PayloadType)
		}
		e.client.Downlink.Report(0, bandwidth.Report{Packets: 250, Lost: 20})
		assert.EqualValues(t, 111, speak().PayloadType, "no earlier packets to repeat yet")
		second, third, last := unpacked(t, speak().Payload), unpacked(t, speak().Payload), speak()
		assert.EqualValues(t, 63, last.PayloadType)
		repeated := unpacked(t, last.Payload)
		delete(repeated, 0)
		assert.Equal(t, map[uint32][]byte{1920: second[0], 960: third[0]}, repeated,
			"the previous two packets are included")
	})
}

func FuzzParseRED(f *testing.F) {
	f.Add([]byte{111, 1, 2, 3})
	f.Add([]byte{0x80 | 111, 0x0f, 0x00, 2, 111, 1, 2, 3})
	f.Add([]byte{0x80 | 111, 0x0f, 0x03, 0xff, 111, 1})
	f.Add([]byte{0x80 | 111, 0x0f})
	f.Add([]byte{0x80 | 8, 0x0f, 0x00, 0, 111, 1})
	f.Add(append(bytes.Repeat([]byte{0x80 | 111, 0x0f, 0x00, 0}, maxREDBlocks), 111, 1))
	f.Fuzz(func(t *testing.T, b []byte) {
		frames, ok := parseRED(nil, b, 111)
		if !ok {
			return
		}
		require.LessOrEqual(t, len(frames), maxREDBlocks)
		parsed := make(map[uint32][]byte)
		for _, frame := range frames {
			parsed[frame.offset] = frame.payload
		}
		require.Equal(t, unpacked(t, b), parsed)
	})
}

func TestMeasuredAudioDoesNotAllocate(t *testing.T) {
	s := &Slots{
		client: &Client{Client: &worker.Client{}},
		queue:  &Queue{Worker: &worker.Worker{Group: &worker.Group{}}},
	}
	var now time.Duration
	s.queue.Now = func() time.Duration { return now }
	s.client.Downlink.Report(now, bandwidth.Report{Packets: 250, Lost: 20})
	stream := newSlotStream(now, &sdp.Slot{SSRC: 1, PayloadType: 111, LevelID: 1, REDType: 63, TransportID: 3}, nil)
	payload := make([]byte, 80)
	assert.Zero(t, testing.AllocsPerRun(100, func() {
		now += packetDuration
		header := s.queue.headers.leveledFor(stream, speech.Level{Present: true})
		header.Timestamp += 960
		s.measure(stream, header, payload, 960, redDistance)
	}))
}
