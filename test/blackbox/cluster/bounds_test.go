package cluster

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

var (
	measuring = flag.Bool(
		"faults",
		false,
		"hold every fault against its promised bound, many times, without the race detector",
	)
	howOften = flag.Int("runs", 0, "how often each fault happens; 0 is 1, with -faults 10")
)

// full chooses between the sizes of `make faults` and `make test-all`.
func full[T any](whole, quick T) T {
	if *measuring {
		return whole
	}
	return quick
}

// measurements holds the measurements across all repetitions of a fault.
type measurements struct {
	order  []string
	values map[string][]time.Duration
	bounds map[string]time.Duration
}

// silence records an audio gap.
func (f *measurements) silence(t *testing.T, what string, s silence, bound time.Duration) {
	t.Helper()
	f.add(t, what, s.Duration, bound)
	if s.Duration > bound {
		t.Log(s)
	}
}

// add records a measurement. With -faults, exceeding a nonzero bound fails the test. Otherwise the machine may be busy,
// and bounds are not enforced.
func (f *measurements) add(t *testing.T, what string, took, bound time.Duration) {
	t.Helper()
	if f.values == nil {
		f.values, f.bounds = make(map[string][]time.Duration), make(map[string]time.Duration)
	}
	if f.values[what] == nil {
		f.order = append(f.order, what)
	}
	f.values[what] = append(f.values[what], took)
	f.bounds[what] = bound
	if *measuring && bound > 0 {
		assert.LessOrEqual(t, took, bound, what)
	}
}

func (f *measurements) print(t *testing.T) {
	t.Helper()
	for _, what := range f.order {
		v := slices.Sorted(slices.Values(f.values[what]))
		line := fmt.Sprintf("%s: median %s, worst %s", what, v[len(v)/2].Round(time.Millisecond),
			v[len(v)-1].Round(time.Millisecond))
		if bound := f.bounds[what]; bound > 0 {
			line += fmt.Sprintf(" (promised %s)", bound)
		}
		t.Logf("%s, %d run(s)", line, len(v))
	}
}

// repeat injects a fault the configured number of times and prints the measurements.
func repeat(t *testing.T, once func(t *testing.T, f *measurements)) {
	t.Helper()
	var f measurements
	for i := range cmp.Or(*howOften, full(10, 1)) {
		t.Run(fmt.Sprintf("run %d", i+1), func(t *testing.T) { once(t, &f) })
	}
	f.print(t)
}

// poll retries until cond holds or limit passes. Use it for expensive queries and in goroutines that cannot fail the
// test.
func poll(limit time.Duration, cond func() bool) bool {
	for deadline := time.Now().Add(limit); !cond(); sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

// sleep waits in real time, where the duration itself is under test.
func sleep(d time.Duration) { <-time.After(d) }
