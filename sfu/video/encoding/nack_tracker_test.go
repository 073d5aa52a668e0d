package encoding

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

const ms = time.Millisecond

func TestNACKTrackerRequestsMissing(t *testing.T) {
	var r NACKTracker
	ask := func(now, rtt time.Duration, want ...uint16) {
		t.Helper()
		assert.Equal(t, want, r.AppendMissing(nil, now, rtt), "at %v", now)
	}
	r.Observe(0, 100, true)
	ask(0, 0)
	r.Observe(10*ms, 102, false)
	ask(10*ms, 0)
	ask(14*ms, 0)
	ask(15*ms, 0, 101)           // missing for 5 ms
	r.Observe(16*ms, 107, false) // 103 and 104 are NACKed immediately; 105 and 106 may be reordered
	ask(16*ms, 50*ms, 103, 104)
	ask(21*ms, 50*ms, 105, 106)
	ask(64*ms, 50*ms)
	ask(65*ms, 50*ms, 101) // a round trip later
	ask(66*ms, 50*ms, 103, 104)
	ask(80*ms, 10*ms, 105, 106) // not within 20 ms, however short the RTT
	r.Observe(81*ms, 105, false)
	r.Observe(81*ms, 101, false)
	ask(200*ms, 0, 103, 104, 106)
	r.Observe(201*ms, 108, true) // a keyframe: nothing before it matters
	ask(400*ms, 0)
	assert.False(t, r.Waiting() || r.Abandoned(), "nothing is missing or abandoned")
}

func TestNACKTrackerLateKeyframe(t *testing.T) {
	var r NACKTracker
	r.Observe(0, 100, true)
	r.Observe(0, 105, false)
	fresh, late := r.Observe(0, 103, true)
	assert.True(t, fresh && late, "a late packet was not accepted")
	assert.Equal(t, []uint16{104}, r.AppendMissing(nil, 10*ms, 0))
}

func TestNACKTrackerWindow(t *testing.T) {
	var r NACKTracker
	for number := range uint64(receptionWindow) {
		r.Observe(0, 100+number, false)
	}
	r.Observe(0, 101+receptionWindow, false)
	fresh, _ := r.Observe(0, 100+receptionWindow, false)
	assert.True(t, fresh, "mistaken for the packet a window earlier")
}

func TestNACKTrackerGivesUp(t *testing.T) {
	t.Run("after a second and ten NACKs", func(t *testing.T) {
		var r NACKTracker
		r.Observe(0, 100, true)
		r.Observe(0, 102, false)
		asked := 0
		for now := time.Duration(0); now < time.Second; now += 5 * ms {
			asked += len(r.AppendMissing(nil, now, 0))
			require.False(t, r.Abandoned(), "abandoned after %v", now)
		}
		assert.Equal(t, maxNACKRetries, asked)
		got := r.AppendMissing(nil, time.Second, 0)
		assert.True(t, len(got) == 0 && r.Abandoned() && !r.Abandoned(), "NACKs %v after a second", got)
		fresh, late := r.Observe(2*time.Second, 101, false)
		assert.True(t, fresh && late, "a packet that arrives after all is not accepted")
	})
	t.Run("after 250 packets", func(t *testing.T) {
		var r NACKTracker
		r.Observe(0, 100, true)
		for number := uint64(102); number <= 351; number++ {
			r.Observe(0, number, false)
		}
		assert.True(t, !r.Abandoned() && r.Waiting(), "abandoned at 250 behind")
		r.Observe(0, 352, false)
		assert.True(t, r.Abandoned() && !r.Waiting(), "not abandoned at 251 behind")
	})
	t.Run("at a large gap", func(t *testing.T) {
		var r NACKTracker
		r.Observe(0, 100, true)
		r.Observe(0, 102, false)
		r.Observe(0, 102+251, false)
		got := r.AppendMissing(nil, 10*ms, 0)
		assert.True(t, len(got) == 0 && r.Abandoned(), "NACKs %v", got)
	})
}

func TestNACKTrackerDetectsDuplicates(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var r NACKTracker
		newest := uint64(1 << 20)
		r.Observe(0, newest, true)
		seen := map[uint64]bool{newest: true}
		for _, step := range rapid.SliceOfN(rapid.IntRange(-1100, 300), 1, 300).Draw(t, "steps") {
			if rapid.Bool().Draw(t, "near") {
				step /= 50
			}
			number := newest + uint64(step)
			behind := int64(newest - number)
			fresh, late := r.Observe(0, number, false)
			want := !seen[number] && behind < receptionWindow
			require.True(t, fresh == want && late == (want && behind > 0), "packet %d, %d behind, fresh: %v, late: %v",
				number, behind, fresh, late)
			seen[number] = true
			newest = max(newest, number)
		}
		// Received packets are never NACKed, and all missing ones within the window are.
		asked := r.AppendMissing(nil, 10*ms, 0)
		for _, seq := range asked {
			require.False(t, seen[newest-uint64(uint16(newest)-seq)], "%d arrived", seq)
		}
		require.True(t,
			len(asked) <= maxMissing && slices.IsSortedFunc(asked, func(a, b uint16) int { return int(int16(a - b)) }),
			"NACKed %v", asked)
	})
}

func TestUnwrapper(t *testing.T) {
	const first = 1<<16 + 65534
	for _, test := range []struct {
		name string
		seqs []uint16
		want []uint64 // 0: dropped
	}{
		{"over the wrap", []uint16{65534, 65535, 0, 1}, []uint64{first, first + 1, first + 2, first + 3}},
		{"out of order over the wrap", []uint16{65534, 1, 65535, 0}, []uint64{first, first + 3, first + 1, first + 2}},
		{"before the first", []uint16{65534, 65500}, []uint64{first, first - 34}},
		{"a single stray", []uint16{65534, 30000, 65535}, []uint64{first, 0, first + 1}},
		{"a jump is confirmed by its second packet", []uint16{65534, 30000, 30001, 30002}, []uint64{first, 0, first + 1<<16 + 30003, first + 1<<16 + 30004}},
		{"a stray, and its successor later", []uint16{65534, 30000, 65535, 30001}, []uint64{first, 0, first + 1, 0}},
		{"a stray, then another", []uint16{65534, 30000, 20000, 65535}, []uint64{first, 0, 0, first + 1}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var u Unwrapper
			for i, seq := range test.seqs {
				number, ok := u.Unwrap(seq)
				assert.True(t, number == test.want[i] && ok == (test.want[i] != 0), "packet %d is %d, %v, want %d", seq,
					number, ok, test.want[i])
			}
		})
	}
}

// Unwrapping preserves distances under loss and reordering, up to maxJump.
func TestUnwrapperKeepsDistances(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var u Unwrapper
		at := rapid.Uint64Range(1<<20, 1<<40).Draw(t, "first")
		newest := at
		number, _ := u.Unwrap(uint16(at))
		offset := at - number
		for _, step := range rapid.SliceOf(rapid.IntRange(-maxJump, maxJump)).Draw(t, "steps") {
			if at = newest + uint64(step); step > 0 {
				newest = at
			}
			number, ok := u.Unwrap(uint16(at))
			require.True(t, ok && number+offset == at, "%d became %d, %v", at, number+offset, ok)
		}
	})
}
