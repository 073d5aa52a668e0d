package speech

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func drawVerdict(t *rapid.T) VADResult {
	return VADResult{
		Activity:    Activity(rapid.IntRange(int(Silent), int(Loud)).Draw(t, "activity")),
		Voice:       rapid.Bool().Draw(t, "voice"),
		Established: rapid.Bool().Draw(t, "established"),
		Loudness:    float32(rapid.IntRange(-127, 0).Draw(t, "loudness")),
	}
}

// No source is in two slots or its own, every occupant is forwarded, slots are lost only to another source, and all
// sources have a slot if there are enough.
func TestAssignerProperties(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const self = 1
		a := NewAssigner(self, rapid.IntRange(0, 5).Draw(t, "slots"))
		others := []uint32{}
		var now time.Duration
		source := rapid.Uint32Range(0, 9)
		// Fill reports whether it changed anything. It moves no source, and defers to Place if there are more sources
		// than slots.
		fill := func(t *rapid.T) {
			before := slices.Clone(a.sources)
			changed := a.Fill(others)
			require.Equal(t, !slices.Equal(before, a.sources), changed)
			require.False(t, changed && len(others) > a.Slots(), "Fill has chosen among %v", others)
			for i, occupant := range before {
				require.True(t, occupant == 0 || a.sources[i] == occupant, "Fill moved %d out of its slot", occupant)
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"join": func(t *rapid.T) {
				if s := source.Draw(t, "source"); s > self && !slices.Contains(others, s) {
					others = append(others, s)
					fill(t)
				}
			},
			"leave": func(t *rapid.T) {
				s := source.Draw(t, "source")
				had := slices.Index(a.sources, s)
				slot, ok := a.Remove(s)
				require.Equal(t, had >= 0 && s != 0, ok, "Remove(%d)", s)
				require.True(t, !ok || slot == had, "%d was in slot %d, not %d", s, had, slot)
				others = slices.DeleteFunc(others, func(o uint32) bool { return o == s })
				fill(t)
			},
			"grow": func(t *rapid.T) {
				a.Grow(rapid.IntRange(0, 6).Draw(t, "slots"))
				fill(t)
			},
			"packet": func(t *rapid.T) {
				s, v := source.Draw(t, "source"), drawVerdict(t)
				if s != self && !slices.Contains(others, s) {
					return
				}
				now += time.Duration(rapid.IntRange(0, 2000).Draw(t, "ms")) * time.Millisecond
				before := slices.Clone(a.sources)
				slot, switched, ok := a.Assign(now, s, v)
				had := slices.Index(before, s)
				switch {
				case s == self && ok:
					t.Fatal("a subscriber was assigned their own audio")
				case had >= 0 && (slot != had || switched || !ok):
					t.Fatalf("%d was in slot %d, and was placed %d %v %v", s, had, slot, switched, ok)
				case switched && (!ok || had >= 0 || !v.Contends()):
					t.Fatalf("a switch to %d in %v by %+v", s, before, v)
				case ok && a.sources[slot] != s:
					t.Fatalf("%d placed in the slot of %d", s, a.sources[slot])
				}
				if ok {
					before[slot] = s
				}
				require.Equal(t, before, a.sources)
			},
			"": func(t *rapid.T) {
				for i, s := range a.sources {
					require.False(t,
						s == self || s != 0 && (slices.Contains(a.sources[i+1:], s) || !slices.Contains(others, s)),
						"slots %v of others %v", a.sources, others)
				}
				if len(others) > a.Slots() {
					return
				}
				for _, o := range others {
					require.Contains(t, a.sources, o)
				}
			},
		})
	})
}

// A second loud packet is always forwarded if an occupant is quiet.
func TestQuietOccupantAlwaysYields(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		slots := rapid.IntRange(1, 4).Draw(t, "slots")
		tab := newTable(slots)
		for range rapid.IntRange(0, 20).Draw(t, "episodes") {
			levels := map[uint32]Level{}
			for source := range uint32(rapid.IntRange(0, 6).Draw(t, "speakers")) {
				levels[2+source] = voiceAt(-rapid.IntRange(10, 90).Draw(t, "level"))
			}
			tab.play(time.Duration(rapid.IntRange(20, 800).Draw(t, "ms"))*time.Millisecond, levels)
		}
		tab.now += quietAfter
		newcomer := uint32(20)
		tab.packet(newcomer, voiceAt(-40))
		tab.now += 20 * time.Millisecond
		require.True(t, tab.packet(newcomer, voiceAt(-40)), "the second packet is not forwarded; slots %v",
			tab.assigner.sources)
	})
}

// FuzzDetector checks that results are consistent for any input, and that the Detector recovers after ten seconds of
// silence and two loud packets.
func FuzzDetector(f *testing.F) {
	f.Add([]byte{0x9e, 20, 0x9e, 20, 0x7f, 20, 0x00, 255})
	f.Add([]byte{0xff, 0, 0x80, 128, 0x32, 1})
	f.Fuzz(func(t *testing.T, packets []byte) {
		s := newStream()
		for ; len(packets) >= 2; packets = packets[2:] {
			level := ParseLevel(packets[:1])
			if packets[1] == 255 {
				level, s.timestamp = Level{}, s.timestamp+1<<31+uint32(packets[0])<<20
			}
			s.timestamp += uint32(int32(int8(packets[1]))) * 480
			s.now += time.Duration(packets[1]) * time.Millisecond
			v := s.packet(level)
			require.False(t,
				v.Activity > Loud || v.Loudness > 0 || v.Loudness < -127 || math.IsNaN(float64(v.Loudness)),
				"VAD result %+v", v)
			require.False(t, v.Established && !v.Contends() || v.Activity == Silent && v.Voice,
				"inconsistent VAD result: %+v", v)
		}
		s.packets(10*time.Second, at(-80))
		s.packet(voiceAt(-30))
		v := s.packets(140*time.Millisecond, voiceAt(-30))
		require.True(t, v.Activity == Loud && v.Voice, "speech after silence: %+v", v)
	})
}
