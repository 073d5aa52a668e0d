package loadtest

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/opus"
)

const interval = 20 * time.Millisecond

// packet is one that participant 0 receives.
type packet struct {
	speaker, number uint32
	sent, transit   time.Duration
}

// speech returns count consecutive packets of a speaker, each with 1 ms latency.
func speech(speaker uint32, first, count int) []packet {
	var all []packet
	for i := first; i < first+count; i++ {
		all = append(all, packet{speaker, uint32(i), time.Duration(i) * interval, time.Millisecond})
	}
	return all
}

// receive measures packets in a plan of two rooms with three speakers and a listener in each.
func receive(packets []packet) Statistics {
	r := newReceiver(Plan{Rooms: 2, Participants: 4, Speakers: 3, Audio: Speech})
	r.start()
	for _, p := range packets {
		payload := make([]byte, payloadHeaderBytes)
		payloadHeader{p.speaker, p.number, p.sent}.marshalTo(payload)
		r.packetReceived(0, payload, time.Unix(0, int64(p.sent+p.transit)))
	}
	all, _ := r.stop()
	return all
}

func TestReceiverCountsMissingPackets(t *testing.T) {
	without := slices.Delete[[]packet]
	heldUp := func(all []packet, i int, d time.Duration) []packet {
		for j := i; j < len(all); j++ {
			all[j].sent += d
		}
		return all
	}
	late := func(all []packet, i int) []packet { return slices.Concat(all[:i], all[i+1:], all[i:i+1]) }
	for _, tt := range []struct {
		name    string
		packets []packet
		want    Statistics
	}{
		{"all arrive", speech(1, 0, 100), Statistics{Packets: 100}},
		{"the first number is not 0", speech(1, 700, 10), Statistics{Packets: 10}},
		{"numbers wrap around", speech(1, 1<<32-3, 6), Statistics{Packets: 6}},
		{"one is lost", without(speech(1, 0, 100), 50, 51), Statistics{Packets: 99, Lost: 1}},
		{"six are lost", without(speech(1, 0, 100), 50, 56),
			Statistics{Packets: 94, Lost: 6, Gaps: 1, LongestGap: 7 * interval}},
		{"the speaker has no slot for a while", without(speech(1, 0, 400), 100, 300), Statistics{Packets: 200}},
		{"the generator stalled", heldUp(speech(1, 0, 10), 5, time.Second), Statistics{Packets: 10}},
		{"two speakers", append(speech(1, 0, 10), speech(2, 5, 10)...), Statistics{Packets: 20}},
		{"a duplicate", append(speech(1, 0, 10), speech(1, 9, 1)...), Statistics{Packets: 10}},
		{"a late packet is lost", late(speech(1, 0, 10), 5), Statistics{Packets: 9, Lost: 1}},
		{"own audio", speech(0, 0, 1), Statistics{Unexpected: 1}},
		{"from a listener", speech(3, 0, 1), Statistics{Unexpected: 1}},
		{"from another room", speech(4, 0, 1), Statistics{Unexpected: 1}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := receive(tt.packets)
			got.Elapsed, got.Latency, got.Jitter = 0, Quantiles{}, 0
			assert.Equal(t, tt.want, got)
		})
	}
}

func TestReceiverMeasuresLatencyAndJitter(t *testing.T) {
	var packets []packet
	for i := range 1000 {
		p := packet{1, uint32(i), time.Duration(i) * interval, 2 * time.Millisecond}
		if i%2 == 1 {
			p.transit = 4 * time.Millisecond
		}
		packets = append(packets, p)
	}
	got := receive(packets)
	near := func(d, want time.Duration) bool { return (d - want).Abs() <= want/50 }
	l := got.Latency
	assert.True(t,
		near(l.P50, 2*time.Millisecond) && near(l.P99, 4*time.Millisecond) && near(l.Max, 4*time.Millisecond),
		"latency %+v, want 2 ms and 4 ms", l)
	// Each transit differs by 2 ms from the one before, and the smoothed jitter converges to that.
	assert.True(t, near(got.Jitter, 2*time.Millisecond), "jitter %v, want 2ms", got.Jitter)
}

// Merged packets count individually. The delay of the first one is not jitter.
func TestReceiverCountsMergedPackets(t *testing.T) {
	r := newReceiver(Plan{Rooms: 1, Participants: 2, Speakers: 2, Audio: Speech})
	r.start()
	for i := uint32(0); i < 200; i += 2 {
		if i == 100 {
			continue // lost
		}
		var payloads [2][payloadHeaderBytes]byte
		var packets [2]opus.Packet
		for j := range payloads {
			number := i + uint32(j)
			payloadHeader{1, number, time.Duration(number) * interval}.marshalTo(payloads[j][:])
			packets[j], _ = opus.Parse(payloads[j][:])
		}
		merged, ok := opus.AppendMerged(make([]byte, 0, maxDatagram), &packets[0], &packets[1])
		require.True(t, ok, "not merged")
		r.packetReceived(0, merged, time.Unix(0, int64(time.Duration(i+1)*interval+time.Millisecond)))
	}
	got, _ := r.stop()
	assert.True(
		t,
		got.Packets == 198 && got.Merged == 99 && got.Lost == 2 && got.Unexpected == 0 && got.Gaps == 0 &&
			got.Jitter == 0,
		"received %+v",
		got,
	)
	assert.True(t, got.Latency.P50 <= 2*time.Millisecond && got.Latency.P99 >= interval,
		"latency %+v, want 1 ms and 21 ms", got.Latency)
}

func TestReceiverIgnoresForeignPayloads(t *testing.T) {
	r := newReceiver(Plan{Rooms: 1, Participants: 2, Speakers: 2})
	r.start()
	r.packetReceived(0, []byte("short"), time.Now())
	got, _ := r.stop()
	assert.True(t, got.Packets == 0 && got.Unexpected == 1, "received %+v", got)
}

func TestMissingCountsOnlyJoinedParticipants(t *testing.T) {
	r := newReceiver(Plan{Rooms: 2, Participants: 4, Speakers: 3, Slots: 2, Audio: Speech})
	all := func(int) bool { return true }
	// In each room three speakers and a listener can receive two each.
	assert.Equal(t, 16, r.missing(all))
	payload := make([]byte, payloadHeaderBytes)
	payloadHeader{speaker: 1}.marshalTo(payload)
	r.packetReceived(0, payload, time.Now())
	assert.Equal(t, 15, r.missing(all))
	assert.Equal(t, 1, r.missing(func(number int) bool { return number == 6 || number == 7 }))
	r.plan.Audio = Silence
	assert.Zero(t, r.missing(all))
}
