package blackbox

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestAudioIsForwardedWithoutEcho(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		engine   client.EngineConfig
		sendrecv bool
	}{
		"sendonly microphone": {client.EngineConfig{}, false},
		"sendrecv microphone": {client.EngineConfig{}, true},
		"no level extension":  {client.EngineConfig{NoAudioLevel: true}, false},
		"only TCP candidates": {client.EngineConfig{TCP: true}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			room := testclient.Unique("two")
			cfg := client.MediaConfig{Slots: 3, SendRecv: c.sendrecv}
			a := sharedServer(t).Guest(t, "Ada").InWith(room, c.engine, cfg)
			b := sharedServer(t).Guest(t, "Bea").InWith(room, c.engine, cfg)
			wantMutualAudio(a, b)

			at := b.AudioSink.Count()
			first := a.Voice.Say(50, testclient.Loud, true)
			heard := func() []testclient.AudioFrame {
				return slices.DeleteFunc(b.AudioSink.HeardFrom(a.Voice, first),
					func(s testclient.AudioFrame) bool { return s.Number >= first+50 })
			}
			// The server drops packets queued for TCP for 200 ms, which a busy machine can cause. Later packets are
			// then late too, so send 50 more.
			for range 20 {
				if b.WantHears(a); !c.engine.TCP || len(heard()) == 50 ||
					testclient.LongestDelay(b.AudioSink.From(at)) < 100*time.Millisecond {
					break
				}
				at, first = b.AudioSink.Count(), a.Voice.Say(50, testclient.Loud, true)
			}
			wait.Until(t, "all 50 frames are received", func() bool { return len(heard()) == 50 })
			for _, s := range b.AudioSink.Heard(a.Voice, 0) {
				require.Equal(t, []uint32{a.Joined.Participant.CSRC}, s.CSRC)
				require.True(t, s.PayloadType == 111 && s.SSRC != 0, "received as %+v", s.Packet)
				require.True(t,
					slices.ContainsFunc(b.Joined.Slots, func(slot client.Slot) bool { return slot.Mid == s.Mid }),
					"no slot is %q", s.Mid)
				require.True(t, c.engine.NoAudioLevel || s.HasLevel && s.Level == testclient.Loud && s.Voice,
					"the level was received as %+v", s.Packet)
			}
			a.WantContinuous()
			b.WantContinuous()
			assert.Equal(t, c.engine.TCP, strings.HasPrefix(a.Media.RemoteAddr(), "tcp "), "the media go over %s",
				a.Media.RemoteAddr())
		})
	}
}

func TestAnswerIsICELiteWithCandidatesAndSlotSSRCs(t *testing.T) {
	t.Parallel()
	s := sharedServer(t)
	p := s.Guest(t, "Ada")
	limit := p.Hello.Limits.Slots
	answer := p.WithSlots(testclient.Unique("answer"), limit+2).Joined.Answer
	assert.Contains(t, answer, "a=ice-lite")
	host := fmt.Sprintf(`\d+ 127\.0\.0\.1 (%d|%d) typ host`, s.MediaPorts[0], s.MediaPorts[1])
	assert.Regexp(t, `a=candidate:\S+ 1 (udp|UDP) `+host, answer)
	assert.Regexp(t, `a=candidate:\S+ 1 (tcp|TCP) `+host+` tcptype passive`, answer)
	assert.Equal(t, 2, strings.Count(answer, "m=audio 0 "), "rejected m-lines")

	sections := strings.Split(answer, "m=audio ")[1:]
	require.Len(t, sections, 1+limit+2)
	require.Len(t, p.Joined.Slots, limit)
	assert.Contains(t, sections[0], "urn:ietf:params:rtp-hdrext:ssrc-audio-level", "the microphone")
	ssrcs := map[string]bool{"": true}
	for i, slot := range p.Joined.Slots {
		ssrc := regexp.MustCompile(`a=ssrc:\d+`).FindString(sections[1+i])
		assert.NotContains(t, ssrcs, ssrc, "slot %d has no SSRC of its own", i)
		ssrcs[ssrc] = true
		assert.Contains(t, sections[1+i], "a=mid:"+slot.Mid+"\r\n")
		assert.Equal(t, client.Slot{Mid: slot.Mid, Kind: "audio"}, slot)
	}
}

func TestServerDropsMutedAndListenerAudio(t *testing.T) {
	t.Parallel()
	all := fillRoom(t, 3)
	a, b, c := all[0], all[1], all[2]
	room := a.Joined.Room.Name
	a.WantHears(b)
	a.WantHears(c)
	b.MustUpdate(client.Change{Muted: new(true)})
	a.WantNoAudioFrom(b, c)
	b.MustUpdate(client.Change{Muted: new(false)})
	a.WantHears(b)
	a.MustModerate(client.Order{Participant: b.ID(), Action: "mute"})
	a.WantNoAudioFrom(b, c)
	b.MustUpdate(client.Change{Muted: new(false)})
	a.WantHears(b)

	a.MustModerate(client.Order{Participant: b.ID(), Action: "role", Role: "listener"})
	a.WantNoAudioFrom(b, c)
	b.WantHears(a)
	b.MustUpdate(client.Change{Muted: new(true)})
	b.MustUpdate(client.Change{Muted: new(false)}) // helps nothing
	a.WantNoAudioFrom(b, c)
	a.MustModerate(client.Order{Participant: b.ID(), Action: "role", Role: "speaker"})
	wantMutualAudio(a, b) // without a new offer

	d := sharedServer(t).Guest(t, "Dan")
	d.JoinWith(client.JoinParams{Room: room, Muted: true}, testclient.Engine(t, client.EngineConfig{}),
		client.MediaConfig{Slots: 3})
	a.WantNoAudioFrom(d, c)
	d.MustUpdate(client.Change{Muted: new(false)})
	a.WantHears(d)
}

func TestNegotiateAddsMediaAfterTextOnlyJoin(t *testing.T) {
	t.Parallel()
	room := testclient.Unique("added")
	a := sharedServer(t).Guest(t, "Ada").WithSlots(room, 2)
	b := sharedServer(t).Guest(t, "Bea").In(room)
	b.PrepareMedia(testclient.Engine(t, client.EngineConfig{}), client.MediaConfig{Slots: 2})
	_, err := b.Media.Renegotiate(wait.Context(t), b.Client)
	require.NoError(t, err)
	wantMutualAudio(a, b)
}
