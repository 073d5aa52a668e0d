//go:build linux

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	patiently "hubbub/test/helpers/wait"
)

func TestProcessCPUTime(t *testing.T) {
	before, err := cpuTime(os.Getpid())
	require.NoError(t, err)
	patiently.Until(t, "the clock goes on", func() bool {
		now, err := cpuTime(os.Getpid())
		require.NoError(t, err)
		return now > before
	})
	_, err = cpuTime(1 << 22)
	assert.Error(t, err, "a nonexistent process has a CPU clock")
}

func TestMedianPerTarget(t *testing.T) {
	var r results
	for _, v := range []float64{3, 0.5, 2} {
		r.add("50x3", "floor", figures{cpuPerPacket: v})
	}
	for _, v := range []float64{9, 1, 4} {
		r.add("50x3", "lean", figures{cpuPerPacket: v})
	}
	r.add("50x3", "pion", figures{cpuPerPacket: 5})
	r.add("50x3", "pion", figures{cpuPerPacket: 6})
	r.add("50x3", "pion", figures{cpuPerPacket: 50, othersShare: 90}) // disturbed, and not the only one
	r.add("calls", "lean", figures{cpuPerPacket: 7, othersShare: 90})
	for name, want := range map[string]float64{"floor": 2, "lean": 4, "pion": 5.5} {
		got, ok := r.median("50x3", name, cpuPerPacket)
		assert.True(t, ok && got == want, "%s: %v, want %v", name, got, want)
	}
	_, ok := r.median("50x1", "lean", cpuPerPacket)
	assert.False(t, ok, "an empty sample has a median")
	got, ok := r.median("calls", "lean", cpuPerPacket)
	assert.True(t, ok && got == 7, "with all samples disturbed: %v, want 7", got)
	path := filepath.Join(t.TempDir(), "results.json")
	require.NoError(t, r.write(path))
	var again results
	err := again.read(path)
	assert.True(t, err == nil && again.runs("50x3", "lean") == 3, "read %+v: %v", again, err)
	text := r.tables([]string{"floor", "lean", "pion"})
	assert.Contains(t, text, "\n| one room of 50, 3 speak | 2.00 / – | 4.00 / 2.00 | 5.50 / 6.83 |\n")
	assert.Contains(t, text, "\n| 20 calls of two, both speak | – / – | 7.00 / – | – / – |\n")
	assert.NotContains(t, text, "Joining", "a table without measurements")
}

func TestVideoIsComparedWithTheBaseline(t *testing.T) {
	var r results
	r.add("meeting", baselineName, figures{cpuPerSecond: 300, kbitEach: 12000, videoMemoryEach: 1000, videosEach: 8})
	r.add("meeting", "lean", figures{cpuPerSecond: 90, kbitEach: 3000, videoMemoryEach: 800, videosEach: 8})
	assert.Contains(t, r.tables([]string{"lean"}), "thumbnails | 0.30 / 0.25 / 0.80 |\n")
}

func TestSecondWorkerIsComparedWithinItsRound(t *testing.T) {
	chosen, err := choose([]string{"calls-2"})
	require.NoError(t, err)
	var r results
	r.add("calls", "lean", figures{cpuPerPacket: 40})
	first, second := figures{cpuPerPacket: 50}, figures{cpuPerPacket: 60}
	r.compareWorkers(chosen[0], "lean", first)
	r.add("calls-2", "lean", first)
	r.compareWorkers(chosen[0], "lean", second)
	assert.Equal(t, figures{cpuPerPacket: 50, secondWorkerCost: 10, timesOneWorker: 1.25}, first)
	assert.Equal(t, figures{cpuPerPacket: 60}, second)
}

func TestDelayQuantiles(t *testing.T) {
	before := &delays{count: 10, bounds: []float64{0.001, 0.01}, counts: []uint64{10, 10}}
	after := &delays{count: 210, bounds: []float64{0.001, 0.01}, counts: []uint64{110, 208}}
	d := after.since(before)
	for q, want := range map[float64]float64{0.25: 0.0005, 0.5: 0.001, 0.999: 0.01} {
		assert.InEpsilon(t, want, d.quantile(q), 0.01, "quantile %v", q)
	}
}

func TestChooseScenarios(t *testing.T) {
	all, err := choose(nil)
	assert.True(t, err == nil && len(all) != 0 && len(all) < len(scenarios), "chose %d of %d: %v", len(all),
		len(scenarios), err)
	one, err := choose([]string{"calls"})
	assert.True(t, err == nil && len(one) == 1 && one[0].name == "calls", "chose %v: %v", one, err)
	_, err = choose([]string{"nothing"})
	assert.Error(t, err, "a nonexistent scenario was chosen")
}
