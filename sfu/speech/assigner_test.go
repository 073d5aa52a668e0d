package speech

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The first loud packet is forwarded if a slot is free, and at worst the second if an occupant is quiet.
func TestFirstSyllable(t *testing.T) {
	type levels = map[uint32]Level
	both := levels{2: voiceAt(-25), 3: voiceAt(-30)}
	for _, test := range []struct {
		name             string
		before, then     levels // of those in the two slots
		beforeMs, thenMs int
		level            Level
		want             int // which packet of source 9 is the first to be forwarded, 0 for none of ten
		removed          uint32
	}{
		{"empty slot", nil, nil, 0, 0, voiceAt(-30), 1, 0},
		{"empty slot, flag never set", nil, nil, 0, 0, at(-30), 1, 0},
		{"empty slot, no levels", nil, nil, 0, 0, Level{}, 1, 0},
		{"empty slot, silence", nil, nil, 0, 0, at(-70), 0, 0},
		{"one quiet by flag", both, levels{2: voiceAt(-25), 3: at(-40)}, 2000, 400, voiceAt(-40), 2, 3},
		{"one quiet by level", levels{2: at(-25), 3: at(-30)}, levels{2: at(-70), 3: at(-30)}, 2000, 400, at(-40), 2, 2},
		{"one quiet by DTX", both, levels{2: voiceAt(-25)}, 2000, 400, voiceAt(-40), 2, 3},
		{"one without levels, gone quiet", levels{2: {}, 3: {}}, levels{2: {}}, 2000, 400, Level{}, 2, 3},
		{"one quiet for not long enough", both, levels{2: voiceAt(-25)}, 2000, 160, voiceAt(-20), 0, 0},
		{"noise in a slot", levels{2: voiceAt(-25), 3: voiceAt(-48)}, nil, 5000, 0, voiceAt(-30), 2, 3},
		{"a television in a slot", levels{2: voiceAt(-25), 3: voiceAt(-55)}, nil, 1000, 0, voiceAt(-30), 2, 3},
		{"all speaking", both, nil, 2000, 0, voiceAt(-20), 0, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			tab := newTable(2)
			tab.play(time.Duration(test.beforeMs)*time.Millisecond, test.before)
			tab.play(time.Duration(test.thenMs)*time.Millisecond, test.then)
			first := 0
			for i := range 10 {
				levels := map[uint32]Level{9: test.level}
				for source, s := range tab.streams {
					if source != 9 && tab.now-s.now < 100*time.Millisecond {
						levels[source] = s.detector.level // active senders continue as before
					}
				}
				if tab.play(20*time.Millisecond, levels)[9] > 0 {
					first = i + 1
					break
				}
			}
			assert.Equal(t, test.want, first)
			assert.False(t, test.removed != 0 && tab.has(test.removed), "slots %v, want %d gone", tab.assigner.sources,
				test.removed)
		})
	}
}

// An active speaker is not evicted by a short noise, however loud, nor by another speaker unless clearly louder.
func TestSpeakersKeepTheirSlots(t *testing.T) {
	for _, test := range []struct {
		name  string
		level Level
		lasts time.Duration
		want  bool // gets in
	}{
		{"a slammed door", voiceAt(-5), 300 * time.Millisecond, false},
		{"a cough", voiceAt(-15), 250 * time.Millisecond, false},
		{"a slammed door, no flag", at(0), 300 * time.Millisecond, false},
		{"an equal speaker", voiceAt(-30), 10 * time.Second, false},
		{"a slightly louder speaker", voiceAt(-25), 10 * time.Second, false},
		{"a clearly louder speaker", voiceAt(-22), time.Second, true},
		{"a stream without levels", Level{}, 10 * time.Second, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			tab := newTable(3)
			speakers := map[uint32]Level{2: voiceAt(-28), 3: voiceAt(-30), 4: voiceAt(-29)}
			tab.play(3*time.Second, speakers)
			speakers[9] = test.level
			heard := tab.play(test.lasts, speakers)
			assert.Equal(t, test.want, heard[9] > 0)
			assert.False(t, test.want && tab.has(3), "the weakest kept its slot")
		})
	}
}

// With more speakers than slots the loudest win, and a waiting speaker gets the first slot that falls silent.
func TestMoreSpeakersThanSlots(t *testing.T) {
	tab := newTable(3)
	levels := map[uint32]Level{}
	for source := range uint32(8) {
		levels[2+source] = voiceAt(-45 + 3*int(source)) // the last is the loudest
	}
	tab.play(5*time.Second, levels)
	assert.True(t, tab.has(9), "the loudest has no slot")
	for _, soft := range []uint32{2, 3, 4} {
		assert.False(t, tab.has(soft), "%d has a slot despite being among the softest", soft)
	}
	settled := tab.switches
	tab.play(time.Minute, levels)
	assert.Equal(t, settled, tab.switches, "switches while nothing changed")
	delete(levels, 9)
	tab.play(2*time.Second, levels)
	assert.False(t, tab.has(9), "a silent speaker's slot was not reassigned although others are waiting")
}

// A slot stays with its last speaker until needed. Sources that only made noise are evicted before those that spoke.
func TestEvictionOrder(t *testing.T) {
	tab := newTable(3)
	tab.play(2*time.Second, map[uint32]Level{2: voiceAt(-30)})
	tab.play(2*time.Second, map[uint32]Level{3: voiceAt(-30)})
	tab.play(200*time.Millisecond, map[uint32]Level{4: voiceAt(-10)}) // a bang
	tab.play(time.Minute, map[uint32]Level{5: at(-80)})
	require.Equal(t, []uint32{2, 3, 4}, tab.assigner.sources, "after a minute of silence")
	for _, want := range [][]uint32{{2, 3, 6}, {7, 3, 6}, {7, 8, 6}} {
		newcomer := slices.Max(want)
		tab.play(2*time.Second, map[uint32]Level{newcomer: voiceAt(-30)})
		assert.Equal(t, want, tab.assigner.sources, "when %d", newcomer)
	}
	tab.assigner.Remove(3)
	tab.assigner.Remove(8)
	tab.play(20*time.Millisecond, map[uint32]Level{3: voiceAt(-30)})
	assert.Equal(t, []uint32{7, 3, 6}, tab.assigner.sources, "with an empty slot")
	tab.assigner.Remove(6)
	tab.assigner.Fill([]uint32{7, 3, 9})
	tab.play(40*time.Millisecond, map[uint32]Level{10: voiceAt(-30)})
	assert.Equal(t, []uint32{7, 3, 10}, tab.assigner.sources, "with a participant who never spoke")
}

func TestHotPathDoesNotAllocate(t *testing.T) {
	s, a := newStream(), NewAssigner(1, 4)
	source := uint32(1)
	assert.Zero(t, testing.AllocsPerRun(1000, func() {
		source++
		a.Assign(s.now, source, s.packet(voiceAt(-30)))
		s.pause(time.Second)
	}))
}
