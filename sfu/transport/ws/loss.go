package ws

import "sync/atomic"

// lossMeter measures the fraction of packets that were dropped in the last few seconds. It is safe for concurrent use.
type lossMeter struct{ packets, dropped atomic.Int32 }

func (m *lossMeter) count(dropped bool) {
	m.packets.Add(1)
	if dropped {
		m.dropped.Add(1)
	}
}

// tick is called every second. It forgets a quarter of the past, rounded up.
func (m *lossMeter) tick() {
	for _, counter := range []*atomic.Int32{&m.packets, &m.dropped} {
		counter.Add(-(counter.Load() + 3) / 4)
	}
}

func (m *lossMeter) fraction() float64 {
	return min(1, float64(m.dropped.Load())/float64(max(1, m.packets.Load())))
}
