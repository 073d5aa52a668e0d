package link

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/test/helpers/metricstest"
	"hubbub/test/helpers/wait"
)

// The metrics must be consistent while there are two connections to one node.
func TestMetrics(t *testing.T) {
	b := newMesh(t, "b", handler{})
	a := newMesh(t, "a", handler{})
	_, err := a.Request(wait.Context(t), b.peer(), "echo", nil)
	require.NoError(t, err)
	dialAgain(t, b, a)
	_ = a.SendDatagram(node.Process{Name: "c", Boot: "c"}, nil)
	for i := range 2 * maxCountedKinds {
		a.metrics.served.count(string(number(i)), nil)
	}

	values := metricstest.Values(t, a, "")
	for name, want := range map[string]float64{
		"hubbub_link_connections b":                                  2,
		"hubbub_link_streams b":                                      0,
		"hubbub_link_requests_total out echo ok":                     1,
		"hubbub_link_dials_total ok":                                 1,
		"hubbub_link_dropped_datagrams_total not_connected":          1,
		"hubbub_link_requests_total in other ok":                     maxCountedKinds,
		"hubbub_link_losses_total":                                   0,
		"hubbub_link_dropped_datagrams_total queue_full":             0,
		"hubbub_link_slow_streams_total":                             0,
		"hubbub_link_datagrams_total out":                            0,
		"hubbub_link_requests_total in " + string(number(0)) + " ok": 1,
	} {
		assert.InDelta(t, want, values[name], 0, name)
	}
	assert.Positive(t, values["hubbub_link_rtt_seconds b"], "no round-trip time")
}

func TestLossWindowCoversLastMinute(t *testing.T) {
	var w lossWindow
	now := packetCounts{}
	assert.Zero(t, w.fraction(now))
	for step, want := range []float64{
		// Loss in the first 10 s shows immediately and ages out after a minute.
		0.5, 0.25, 0.5 / 3, 0.125, 0.1, 0.5 / 6, 0, 0,
	} {
		now.sent += 100
		if step == 0 {
			now.lost += 50
		}
		assert.InDelta(t, want, w.fraction(now), 1e-9, "after %d steps of %s", step+1, lossStep)
		w.record(now)
	}
	assert.LessOrEqual(t, len(w.samples), lossSteps)
}
