package sfu

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/test/helpers/metricstest"
)

func requireMetrics(t *testing.T, s *SFU, want map[string]float64) {
	t.Helper()
	got := metricstest.Values(t, s, "lane")
	for name, value := range want {
		assert.InDelta(t, value, got["hubbub_sfu_"+name], 0, name)
	}
}

func TestMetrics(t *testing.T) {
	s, r := newFakeRoom(t, Config{Slots: 3, Workers: 2})
	speaker := joinFake(t, s, r, "speaker", 1, 1)
	joinFake(t, s, r, "listener", 2, 3)
	for range 10 {
		speaker.send([]byte("sound"), 20, true)
	}
	speaker.peer.SetPublishing(false)
	speaker.send([]byte("sound"), 20, true)
	settle(s)
	requireMetrics(t, s, map[string]float64{
		"peers":                       2,
		"rooms":                       1,
		"packets_total in":            11,
		"packets_total out":           10,
		"payload_bytes_total in":      55,
		"payload_bytes_total out":     50,
		"dropped_packets_total muted": 1,
		"selection_switches_total":    0,
		"forwarding_delay_seconds":    20, // in two workers
	})
}

func TestRelayMetrics(t *testing.T) {
	n := newNodes(t, 2)
	link := n.join(n.all[0], n.all[1], 3)
	anna := n.person(n.all[0], 3)
	n.person(n.all[1], 3)
	anna.enrol(link.far)
	n.speak(10, anna)
	link.far.Receive([]byte("garbage"))
	sound := float64(10 * len("p1 0"))
	requireMetrics(t, n.all[0].sfu, map[string]float64{
		"relays": 1, "relay_packets_total out": 10, "relay_payload_bytes_total out": sound, "relay_packets_total in": 0,
	})
	requireMetrics(t, n.all[1].sfu, map[string]float64{
		"relay_packets_total in": 10, "relay_payload_bytes_total in": sound, "relay_dropped_packets_total malformed": 1,
	})
}
