package bandwidth

import (
	"testing"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// sentHistory returns a history of n packets starting at first, 1 ms apart.
func sentHistory(first uint16, n int) history {
	h := newHistory()
	for i := range n {
		h.add(
			sentPacket{
				at:     time.Duration(i) * time.Millisecond,
				number: first + uint16(i),
				bytes:  1000,
				state:  inFlight,
			},
		)
	}
	return h
}

func small(deltas ...int64) (list []*rtcp.RecvDelta) {
	for _, d := range deltas {
		list = append(list, &rtcp.RecvDelta{Type: rtcp.TypeTCCPacketReceivedSmallDelta, Delta: d})
	}
	return list
}

func TestFeedbackReader(t *testing.T) {
	h := sentHistory(65534, 6)
	r := feedbackReader{}
	restarted, err := r.read(&rtcp.TransportLayerCC{
		BaseSequenceNumber: 65533, // never sent
		PacketStatusCount:  6, ReferenceTime: 10,
		PacketChunks: []rtcp.PacketStatusChunk{
			&rtcp.RunLengthChunk{PacketStatusSymbol: rtcp.TypeTCCPacketReceivedSmallDelta, RunLength: 2},
			&rtcp.StatusVectorChunk{SymbolSize: rtcp.TypeTCCSymbolSizeTwoBit, SymbolList: []uint16{
				rtcp.TypeTCCPacketNotReceived,
				rtcp.TypeTCCPacketReceivedLargeDelta,
				rtcp.TypeTCCPacketReceivedWithoutDelta,
				rtcp.TypeTCCPacketReceivedSmallDelta,
				rtcp.TypeTCCPacketReceivedSmallDelta, // the last is beyond the count
			}},
		},
		RecvDeltas: small(1000, 2000, -500, 250),
	}, &h)
	require.NoError(t, err)
	require.True(t, restarted)
	const base = 640 * time.Millisecond
	want := []report{
		{h.find(65534), base + 3*time.Millisecond, true},
		{h.find(65535), base + 3*time.Millisecond, false},
		{h.find(0), base + 2500*time.Microsecond, true},
		{h.find(2), base + 2750*time.Microsecond, true},
	}
	assert.Equal(t, want, r.reports)
}

func TestFeedbackReaderRejectsMalformed(t *testing.T) {
	run := func(symbol, length uint16) rtcp.PacketStatusChunk {
		return &rtcp.RunLengthChunk{PacketStatusSymbol: symbol, RunLength: length}
	}
	var noRun *rtcp.RunLengthChunk
	var noVector *rtcp.StatusVectorChunk
	for name, f := range map[string]*rtcp.TransportLayerCC{
		"of nothing":            {},
		"of too many":           {PacketStatusCount: maxHistory + 1, PacketChunks: []rtcp.PacketStatusChunk{run(0, 0x1fff), run(0, 0x1fff)}},
		"with too few statuses": {PacketStatusCount: 5, PacketChunks: []rtcp.PacketStatusChunk{run(0, 4)}},
		"without chunks":        {PacketStatusCount: 5},
		"with a missing time":   {PacketStatusCount: 2, PacketChunks: []rtcp.PacketStatusChunk{run(1, 2)}, RecvDeltas: small(250)},
		"with an empty time":    {PacketStatusCount: 1, PacketChunks: []rtcp.PacketStatusChunk{run(1, 1)}, RecvDeltas: []*rtcp.RecvDelta{nil}},
		"with an empty chunk":   {PacketStatusCount: 1, PacketChunks: []rtcp.PacketStatusChunk{nil}},
		"with an empty run":     {PacketStatusCount: 1, PacketChunks: []rtcp.PacketStatusChunk{noRun}},
		"with an empty vector":  {PacketStatusCount: 1, PacketChunks: []rtcp.PacketStatusChunk{noVector}},
	} {
		t.Run(name, func(t *testing.T) {
			e := NewEstimator(Config{})
			for i := range uint16(10) {
				e.Sent(time.Duration(i)*time.Millisecond, i, 1000, 0)
			}
			require.ErrorIs(t, e.Feedback(time.Second, f), ErrMalformed)
			assert.Equal(t, defaultInitial/2, e.Rate(2*time.Second), "it counted as feedback")
		})
	}
}

func TestReferenceTimeWraps(t *testing.T) {
	h := sentHistory(0, 4)
	r := feedbackReader{}
	at := func(reference uint32) time.Duration {
		t.Helper()
		_, err := r.read(&rtcp.TransportLayerCC{
			PacketStatusCount: 1,
			ReferenceTime:     reference,
			RecvDeltas:        small(0),
			PacketChunks: []rtcp.PacketStatusChunk{
				&rtcp.RunLengthChunk{PacketStatusSymbol: rtcp.TypeTCCPacketReceivedSmallDelta, RunLength: 1},
			},
		}, &h)
		require.NoError(t, err)
		return r.reports[0].arrival
	}
	before := at(0xffffff)
	assert.Equal(t, 2*referenceUnit, at(1)-before, "two units later")
	assert.Equal(t, before, at(0xffffff), "a late report")
}

// Feedback is not matched to a stale entry at the same ring index.
func TestHistoryEvicts(t *testing.T) {
	h := newHistory()
	for i := range 40_000 {
		h.add(
			sentPacket{at: time.Duration(i) * 100 * time.Microsecond, number: uint16(i), state: inFlight},
		) // 10,000 a second
	}
	assert.Len(t, h.packets, maxHistory)
	assert.True(t, h.find(39_999) != nil && h.find(40_000-maxHistory) != nil, "a packet was evicted too early")
	assert.True(t, h.find(39_999-maxHistory) == nil && h.find(40_000) == nil, "found a packet that should be absent")
	slow := newHistory()
	for i := range 10_000 {
		slow.add(sentPacket{at: time.Duration(i) * 20 * time.Millisecond, number: uint16(i), state: inFlight})
	}
	assert.Len(t, slow.packets, minHistory)
}

// A packet that arrives after it was reported lost does not count as lost.
func TestLatePacketIsNotLost(t *testing.T) {
	e := NewEstimator(Config{})
	recorder := twcc.NewRecorder(1)
	feedback := func(now time.Duration) {
		t.Helper()
		for _, p := range recorder.BuildFeedbackPacket() {
			require.NoError(t, e.Feedback(now, p.(*rtcp.TransportLayerCC)))
		}
	}
	for i := range uint16(10) {
		now := time.Duration(i) * 10 * time.Millisecond
		e.Sent(now, i, 1000, 0)
		if i != 4 {
			recorder.Record(7, i, now.Microseconds())
		}
	}
	feedback(100 * time.Millisecond)
	assert.InDelta(t, 0.1, shareLost(e), 0, "with one of ten missing")
	recorder.Record(7, 4, 110_000)
	feedback(200 * time.Millisecond)
	assert.Zero(t, shareLost(e), "after the missing one arrived")
}

// shareLost returns the estimator's loss fraction.
func shareLost(e *Estimator) float64 {
	packets, losses := float64(e.loss.packets), float64(e.loss.losses)
	for _, o := range &e.loss.window {
		packets += o.packets
		losses += o.losses
	}
	return losses / max(packets, 1)
}

// FuzzFeedback: whatever a subscriber reports, the estimate stays within its bounds.
func FuzzFeedback(f *testing.F) {
	recorder := twcc.NewRecorder(1)
	for i := range uint16(300) {
		if i%9 != 0 {
			recorder.Record(7, i, int64(i)*4000)
		}
	}
	for _, p := range recorder.BuildFeedbackPacket() {
		raw, err := p.Marshal()
		require.NoError(f, err)
		f.Add(raw, raw)
	}
	f.Add([]byte{0x8f, 205, 0, 5, 0, 0, 0, 1, 0, 0, 0, 2, 0, 0, 0, 1, 255, 255, 255, 0, 0x20, 1, 0, 0}, []byte{})
	f.Add([]byte{0x8f, 205, 0, 5, 0, 0, 0, 1, 0, 0, 0, 2, 0, 1, 255, 255, 0, 0, 0, 0, 0x1f, 255, 0, 0}, []byte{})
	f.Fuzz(func(t *testing.T, first, second []byte) {
		cfg := Config{Initial: 300_000, Min: 50_000, Max: 5_000_000}
		e := NewEstimator(cfg)
		now := time.Hour
		for round := range uint16(4) {
			for i := range uint16(100) {
				now += 3 * time.Millisecond
				e.Sent(now, round*100+i, 900, uint32(i/90))
			}
			e.Probe(now, 4_000_000, 0)
			for _, raw := range [][]byte{first, second} {
				var packet rtcp.TransportLayerCC
				if packet.Unmarshal(raw) == nil {
					_ = e.Feedback(now, &packet) // it may be wrong
				}
			}
			rate := e.Rate(now)
			require.True(t, rate >= cfg.Min && rate <= cfg.Max, "the rate is %d", rate)
			require.True(t, e.RTT() >= 0 && shareLost(e) >= 0 && shareLost(e) <= 1, "RTT %v, loss %v", e.RTT(),
				shareLost(e))
		}
	})
}
