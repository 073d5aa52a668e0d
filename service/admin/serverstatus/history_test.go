package serverstatus

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestHistoryHasRatesOfTheLastHour(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		media, began := prometheus.NewRegistry(), time.Now()
		grows := func(name, direction string, perSecond float64) {
			opts := prometheus.CounterOpts{Name: "hubbub_sfu_" + name + "_total"}
			if direction != "" {
				opts.ConstLabels = prometheus.Labels{"direction": direction}
			}
			media.MustRegister(
				prometheus.NewCounterFunc(opts, func() float64 { return perSecond * time.Since(began).Seconds() }),
			)
		}
		grows("payload_bytes", "in", 77)
		grows("payload_bytes", "out", 1000)
		grows("video_payload_bytes", "out", 500)
		grows("reported_packets", "", 100)
		grows("reported_lost_packets", "", 5)
		h := newHistory(media, func() int { return 3 })
		go h.run(t.Context())
		time.Sleep(2*time.Hour + time.Second)

		samples := h.all()
		require.Len(t, samples, 120)
		oldest := samples[0]
		oldest.CPU = 0 // real
		assert.Equal(
			t,
			loadSample{
				Time:         began.Add(time.Hour + sampleInterval).UnixMilli(),
				Participants: 3,
				Bitrate:      12_000,
				Loss:         0.05,
			},
			oldest,
		)
	})
}
