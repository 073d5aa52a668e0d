package sfu

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/sfu/relay"
	"hubbub/sfu/relay/format"
	"hubbub/sfu/speech"
	"hubbub/sfu/transport"
	"hubbub/sfu/wire"
)

// spoken returns a relay packet from an active speaker.
func spoken(csrc, stream uint32, number uint16) format.Audio {
	return format.Audio{
		Hops: 1, CSRC: csrc, Stream: stream, Number: number, Timestamp: uint32(number) * 960, Duration: 960,
		VAD:   speech.VADResult{Activity: speech.Loud, Voice: true, Loudness: -20},
		Level: speech.Level{Present: true, Voice: true, Attenuation: 20},
	}
}

// oneNode returns a node with a listener and a relay with one remote participant, CSRC 7. The test plays the remote
// node.
func oneNode(t *testing.T) (n *nodes, listener *person, l *Relay) {
	t.Helper()
	n = newNodes(t, 1)
	listener = n.person(n.all[0], 2)
	l, err := n.all[0].room.AttachRelay(relay.Config{Streams: 2, Send: func([]byte) {}})
	require.NoError(t, err)
	l.AddParticipant("far", 7)
	return n, listener, l
}

func (l *Relay) dropped(cause metrics.Cause) uint64 {
	return l.link.Worker.Counters.Relayed.Drops[cause].Load()
}

func TestRelayDropsAndCounts(t *testing.T) {
	n, listener, l := oneNode(t)
	unknownSource := spoken(7, 1, 1)
	unknownSource.Kind = 3
	for _, test := range []struct {
		name   string
		packet []byte
		cause  metrics.Cause
	}{
		{"garbage", []byte("garbage"), metrics.Malformed},
		{"of an unknown participant", spoken(8, 1, 1).Append(nil, []byte("sound")), metrics.Unexpected},
		{"of a source that is not enrolled", unknownSource.Append(nil, []byte("sound")), metrics.Unexpected},
	} {
		before := l.dropped(test.cause)
		l.Receive(test.packet)
		assert.EqualValues(t, 1, l.dropped(test.cause)-before, test.name)
	}
	l.Receive(spoken(7, 1, 1).Append(nil, []byte("sound")))
	l.Receive(spoken(7, 1, 1).Append(nil, []byte("again")))
	l.Receive(spoken(7, 0, 1).Append(nil, []byte("from before")))
	n.tick()
	assert.True(t,
		len(listener.transport.packets()) == 1 && l.dropped(metrics.Duplicate) == 1 && l.dropped(metrics.Late) == 1,
		"%d duplicates, %d late", l.dropped(metrics.Duplicate), l.dropped(metrics.Late))
	l.RemoveParticipant("far")
	l.Receive(spoken(7, 1, 2).Append(nil, []byte("sound")))
	l.Close()
	l.Receive(spoken(7, 1, 3).Append(nil, []byte("sound")))
	l.AddParticipant("far", 7)
	l.Receive(spoken(7, 1, 4).Append(nil, []byte("sound")))
	n.tick()
	assert.Len(t, listener.transport.packets(), 1, "from a withdrawn source or a closed relay")
	r := n.all[0].room.registry
	assert.True(t, r.Participants() == 1 && len(r.Tracks) == 1, "participants behind the relay remain")
	l.Close()
	l.RemoveParticipant("far")
}

// A restarted node may use any stream numbers. It is forwarded immediately, or a second after its last old packet.
func TestRelayRemoteRestart(t *testing.T) {
	n, listener, l := oneNode(t)
	for i, stream := range []uint32{1 << 31, 1<<31 + 5, 3} {
		for number := range uint16(10) {
			l.Receive(spoken(7, stream, 100*uint16(i)+number).Append(nil, []byte("sound")))
			n.tick()
		}
		n.clock.Add(int64(time.Second))
	}
	packets := listener.transport.packets()
	assert.Len(t, packets, 30)
	for i := range len(packets) - 1 {
		assert.Equal(t, packets[i].SequenceNumber+1, packets[i+1].SequenceNumber)
	}
	assert.GreaterOrEqual(t, time.Duration(packets[20].Timestamp-packets[19].Timestamp)*time.Second/wire.OpusClock,
		time.Second, "the timestamps")
}

func TestUnusableRelays(t *testing.T) {
	r := newFakeSFU(t, Config{}).NewRouter()
	for _, cfg := range []relay.Config{{Streams: 1}, {Streams: -1, Send: func([]byte) {}}} {
		_, err := r.AttachRelay(cfg)
		require.Error(t, err, "attached with %d streams", cfg.Streams)
	}
	r.Close()
	_, err := r.AttachRelay(relay.Config{Streams: 1, Send: func([]byte) {}})
	assert.ErrorIs(t, err, transport.ErrClosed, "attached to a closed router")
}

// Whatever another node sends, the listener never receives a sequence number twice.
func FuzzRelayReceive(f *testing.F) {
	f.Add([]byte{0, 0, 1, 0, 1, 0, 2, 1, 0, 0, 9, 200})
	s := newFakeSFU(f, Config{Workers: 1})
	f.Fuzz(func(t *testing.T, data []byte) {
		r := s.NewRouter()
		defer r.Close()
		listener := joinFake(t, s, r, "listener", 1, 1)
		l, err := r.AttachRelay(relay.Config{Streams: 1, Send: func([]byte) { t.Error("a packet went back") }})
		require.NoError(t, err)
		l.AddParticipant("a", 7)
		l.AddParticipant("b", 8)
		for ; len(data) >= 4; data = data[4:] {
			h := spoken(7+uint32(data[0]&1), uint32(data[1]), uint16(data[2])<<8|uint16(data[3]))
			h.VAD.Activity = speech.Activity(data[0] >> 1 % 5)
			h.VAD.Voice = data[0]&32 != 0
			h.Timestamp = uint32(data[3]) << (data[0] >> 6) * 240
			l.Receive(h.Append(nil, []byte("sound")))
			l.Receive(data)
		}
		settle(s)
		seen := make(map[uint16]bool)
		for _, p := range listener.transport.packets() {
			require.False(t, seen[p.SequenceNumber], "sequence number %d twice", p.SequenceNumber)
			seen[p.SequenceNumber] = true
		}
		_ = listener.peer.Close()
	})
}
