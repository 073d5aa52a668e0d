// Package metricstest reads the values of Prometheus metrics in tests.
package metricstest

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
)

// Values returns a collector's metric values (sample counts for histograms), summed over one label. Keys are the metric
// name and the other label values, separated by spaces.
func Values(t testing.TB, c prometheus.Collector, over string) map[string]float64 {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	require.NoError(t, registry.Register(c))
	families, err := registry.Gather()
	require.NoError(t, err)
	values := make(map[string]float64)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			name := []string{f.GetName()}
			for _, l := range m.GetLabel() {
				if l.GetName() != over {
					name = append(name, l.GetValue())
				}
			}
			values[strings.Join(name, " ")] += m.GetCounter().
				GetValue() +
				m.GetGauge().
					GetValue() +
				float64(
					m.GetHistogram().GetSampleCount(),
				)
		}
	}
	return values
}
