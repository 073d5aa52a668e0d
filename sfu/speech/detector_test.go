package speech

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestParseLevel(t *testing.T) {
	for _, test := range []struct {
		extension []byte
		want      Level
	}{
		{nil, Level{}},
		{[]byte{}, Level{}},
		{[]byte{0x00}, Level{Present: true}},
		{[]byte{0x7f}, Level{Present: true, Attenuation: 127}},
		{[]byte{0x9e}, Level{Present: true, Voice: true, Attenuation: 30}},
		{[]byte{0x9e, 0xff}, Level{Present: true, Voice: true, Attenuation: 30}},
	} {
		assert.Equal(t, test.want, ParseLevel(test.extension), "%x", test.extension)
	}
}

// script is a source's sequence of levels, each with a duration in milliseconds. A packet lasts 20.
type script []struct {
	ms    int
	level Level
}

// noPackets marks a DTX pause in a script.
var noPackets = Level{Attenuation: 255}

func (parts script) times(n int) script { return slices.Repeat(parts, n) }

func (parts script) then(more script) script { return slices.Concat(parts, more) }

// verdict returns the VAD result of the last packet.
func (parts script) verdict() (v VADResult) {
	s := newStream()
	for _, part := range parts {
		if d := time.Duration(part.ms) * time.Millisecond; part.level == noPackets {
			s.pause(d)
		} else {
			v = s.packets(d, part.level)
		}
	}
	return v
}

// Checks what the protocol reports as voice activity.
func TestVoice(t *testing.T) {
	for _, test := range []struct {
		name  string
		sends script
		want  bool
	}{
		{"flag set, soft", script{{20, voiceAt(-70)}}, true},
		{"flag never set, above -60", script{{20, at(-59)}}, true},
		{"flag never set, at -60", script{{20, at(-60)}}, false},
		{"flag set once, not now, loud", script{{20, voiceAt(-30)}, {20, at(-30)}}, false},
		{"constant noise, flag never set", script{{2020, at(-45)}}, false},
		{"constant noise, flag stuck", script{{4000, voiceAt(-45)}, {20, voiceAt(-46)}}, false},
		{"above constant noise, flag stuck", script{{4000, voiceAt(-55)}, {20, voiceAt(-45)}}, true},
		{"a long tone", script{{60_020, voiceAt(-30)}}, true},
		{"a long tone, flag never set", script{{60_020, at(-40)}}, true},
		{"muted, then noise", script{{2000, at(-45)}, {60_000, at(-127)}, {20, at(-44)}}, false},
		{"no level, nor any before", script{{40, Level{}}}, true},
		{"no level, first after a pause", script{{1000, Level{}}, {400, noPackets}, {20, Level{}}}, false},
		{"no level, but there was one", script{{20, at(-80)}, {20, Level{}}}, false},
	} {
		assert.Equal(t, test.want, test.sends.verdict().Voice, test.name)
	}
}

// Checks the activity class that each level pattern results in.
func TestActivity(t *testing.T) {
	silence, speech := script{{1000, at(-70)}}, script{{1000, voiceAt(-30)}}
	clicks := silence.then(script{{40, at(-30)}, {200, at(-70)}}.times(3)) // as of a keyboard
	dtx := script{{400, noPackets}, {20, at(-65)}}.times(10)
	for _, test := range []struct {
		name  string
		sends script
		want  Activity
	}{
		{"first packet of a sound", script{{20, voiceAt(-30)}}, Onset},
		{"second packet of a sound", script{{40, voiceAt(-30)}}, Loud},
		{"second packet after noise", script{{5000, at(-50)}, {20, at(-30)}, {20, at(-33)}}, Loud},
		{"a click dies away", silence.then(script{{20, at(-30)}, {20, at(-45)}}), Onset},
		{"a further click of two packets", clicks.then(script{{40, at(-30)}}), Onset},
		{"speech after clicks", clicks.then(script{{140, at(-30)}}), Loud},
		{"noise not known yet", script{{200, at(-43)}}, Loud},
		{"noise", script{{2000, at(-45)}}, Quiet},
		{"faint speech", silence.then(script{{100, at(-50)}}), Background},
		{"a long tone", speech.times(5), Loud},
		{"a stream without levels that pauses", script{{4000, Level{}}, {300, noPackets}, {1000, Level{}}}, Loud},
		{"a stream without levels that never does", script{{6000, Level{}}}, Background},
		{"a pause for breath", speech.then(script{{2900, at(-70)}}), Quiet},
		{"a long silence", speech.then(script{{3100, at(-70)}}), Silent},
		{"a long silence in DTX", speech.then(dtx).then(script{{20, at(-65)}}), Silent},
		{"never a sound", script{{4000, at(-90)}}, Silent},
		{"a sound after a long silence", script{{10_000, at(-70)}, {20, voiceAt(-30)}}, Onset},
		{"a sound without the flag after a long silence", script{{20, voiceAt(-30)}, {10_000, at(-70)}, {20, at(-35)}}, Quiet},
	} {
		assert.Equal(t, test.want, test.sends.verdict().Activity, test.name)
	}
}

func TestEstablished(t *testing.T) {
	for _, test := range []struct {
		name  string
		sends script
		want  bool
	}{
		{"a slammed door", script{{300, voiceAt(-10)}}, false},
		{"a cough", script{{200, voiceAt(-15)}, {200, at(-70)}, {200, voiceAt(-15)}}, false},
		{"half a second", script{{520, voiceAt(-30)}}, true},
		{"syllables", script{{80, voiceAt(-50)}, {160, voiceAt(-30)}}.times(5), true},
		{"typing", script{{1000, at(-70)}}.then(script{{100, at(-70)}, {40, at(-30)}}.times(100)), false},
		{"a new sentence after a pause", script{{2000, voiceAt(-30)}, {2000, noPackets}, {100, voiceAt(-30)}}, false},
	} {
		assert.Equal(t, test.want, test.sends.verdict().Established, test.name)
	}
}

// DTX gaps count as silence: they end speech but leave the loudness unchanged.
func TestDTXGapsDoNotAffectLoudness(t *testing.T) {
	s := newStream()
	before := s.packets(3*time.Second, voiceAt(-30)).Loudness
	for _, gap := range []time.Duration{100 * time.Millisecond, 400 * time.Millisecond, 3 * time.Second, time.Hour} {
		s.pause(gap)
		v := s.packet(voiceAt(-30))
		assert.True(t, v.Loudness == before && v.Established == (gap < time.Second),
			"after a gap of %v: %+v, want loudness %v", gap, v, before)
		s.packets(3*time.Second, voiceAt(-30))
	}
}

func TestLoudness(t *testing.T) {
	s := newStream()
	assert.InDelta(t, -20, s.packets(100*time.Millisecond, voiceAt(-20)).Loudness, 0, "of the first packets")
	v := s.packets(3*time.Second, voiceAt(-35))
	assert.InDelta(t, -34, v.Loudness, 1, "after three seconds of -35")
	assert.LessOrEqual(t, s.packets(100*time.Millisecond, voiceAt(0)).Loudness, float32(-32), "after a bang in speech")
}

// A network stall followed by a burst must not change the result.
func TestBursts(t *testing.T) {
	steady, bursty := newStream(), newStream()
	for i := range 500 {
		level := voiceAt(-25 - 3*(i%7))
		if i%50 > 35 {
			level = at(-70)
		}
		arrival := bursty.now
		bursty.now -= time.Duration(i%10) * 20 * time.Millisecond // ten packets at a time
		want, got := steady.packet(level), bursty.packet(level)
		bursty.now = arrival + 20*time.Millisecond
		require.Equal(t, want, got, "packet %d", i)
	}
}

// Late packets and stream restarts count as neither silence nor speech.
func TestBackwardTimestamps(t *testing.T) {
	s := newStream()
	want := s.packets(2*time.Second, voiceAt(-30))
	s.timestamp -= 3 * 960
	assert.Equal(t, want, s.packet(voiceAt(-30)), "late packet")
	s.timestamp -= 1 << 30
	assert.GreaterOrEqual(t, s.packet(voiceAt(-30)).Activity, Background, "restarted stream")
}

// A skipped packet would not have been forwardable, as a copy of the detector confirms.
func TestSkippedIsNotForwardable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := NewDetector()
		var now time.Duration
		var timestamp uint32
		for range rapid.IntRange(1, 400).Draw(t, "packets") {
			steps := rapid.SampledFrom([]int{1, 1, 1, 1, 2, 20}).Draw(t, "steps")
			now += time.Duration(steps) * 20 * time.Millisecond
			timestamp += uint32(steps) * usualPacket
			level := Level{
				Present:     rapid.IntRange(0, 9).Draw(t, "present") > 0,
				Voice:       rapid.Bool().Draw(t, "voice"),
				Attenuation: rapid.Uint8Range(0, 127).Draw(t, "attenuation"),
			}
			slots := rapid.IntRange(0, 1).Draw(t, "slots")
			before := *d
			if !d.Skip(now, level, slots) {
				d.Observe(now, timestamp, level)
				continue
			}
			v := before.Observe(now, timestamp, level)
			require.False(t, v.Forwardable(slots), "dismissed %+v in %d slots, which is %+v", level, slots, v)
		}
	})
}

// With one packet in eight observed, a noisy microphone's noise floor is still learned and its first word detected.
func TestDetectorAccountsForSkippedPackets(t *testing.T) {
	all, few := NewDetector(), NewDetector()
	var now time.Duration
	var timestamp uint32
	hear := func(attenuation uint8, voice bool) (VADResult, VADResult) {
		now += 20 * time.Millisecond
		timestamp += usualPacket
		level := Level{Present: true, Voice: voice, Attenuation: attenuation}
		full := all.Observe(now, timestamp, level)
		if timestamp/usualPacket%8 != 0 && few.Skip(now, level, 0) {
			return full, VADResult{Activity: Silent}
		}
		return full, few.Observe(now, timestamp, level)
	}
	for _, noise := range []uint8{70, 50, 75} { // the noise floor changes and is relearned
		for i := range 500 { // ten seconds
			hear(noise+uint8(i%3), false)
		}
		difference := all.floor.level() - few.floor.level()
		assert.InDelta(t, 0, difference, 2, "noise %d: the floor is %v, not %v", noise, few.floor.level(),
			all.floor.level())
		for i := range 30 {
			full, partial := hear(25, true)
			assert.Equal(t, partial.Activity, full.Activity, "noise %d, packet %d", noise, i)
		}
	}
}
