package sfu

import (
	"fmt"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/test/helpers/metricstest"
	"hubbub/test/helpers/wait"
)

// Sender reports cover active slots; receiver reports go to publishers.
func TestReports(t *testing.T) {
	n := newNode(t)
	speaker, listener := n.join(1), n.join(3)
	n.nodes.speak(10, speaker)
	received := listener.report()
	require.Len(t, received, 1, "reports to the listener")
	sender := received[0].(*rtcp.SenderReport)
	assert.Equal(t, listener.peer.plan.Slots[0].SSRC, sender.SSRC)
	assert.EqualValues(t, 10, sender.PacketCount)
	assert.EqualValues(t, 10*len("p1 0"), sender.OctetCount)
	assert.Equal(t, listener.hears(speaker)[9].Timestamp+960, sender.RTPTime, "20 ms after the last packet")
	received = speaker.report()
	require.Len(t, received, 1, "reports to the speaker")
	blocks := received[0].(*rtcp.ReceiverReport).Reports
	require.Len(t, blocks, 1)
	assert.EqualValues(t, microphoneSSRC, blocks[0].SSRC)
}

// Audio that arrives while a worker sends reports does not wait for all of them.
func TestReportsYieldToAudio(t *testing.T) {
	s := withFakeTransports(
		newTestSFUWithClock(t, Config{Slots: 1, Workers: 1}, func() time.Duration { return time.Hour }),
	)
	r := s.NewRouter()
	defer r.Close()
	speaker := joinFake(t, s, r, "speaker", 1, 1)
	listeners := make([]*fakeClient, 64)
	reports, late := 0, 0
	for i := range listeners {
		listeners[i] = joinFake(t, s, r, fmt.Sprint("listener", i), uint32(i+2), 1)
		listeners[i].transport.onRTCP = func() {
			if reports++; reports == 1 {
				speaker.send([]byte("second"), 20, true)
			} else if listeners[0].transport.sent.Load() == 1 {
				late++
			}
		}
	}
	speaker.send([]byte("first"), 20, true)
	settle(s)
	s.workers[0].Report()
	assert.True(t, reports == len(listeners) && late < 16, "%d reports, %d of them ahead of audio", reports, late)
}

// reportLoss sends a receiver report with the given fraction lost (in 1/256) per slot, as if those slots were active.
func (p *person) reportLoss(losses map[int]uint8) {
	p.reported++
	var report rtcp.ReceiverReport
	for slot, lost := range losses {
		report.Reports = append(report.Reports, rtcp.ReceptionReport{
			SSRC: p.peer.plan.Slots[slot].SSRC, FractionLost: lost, LastSequenceNumber: p.reported,
		})
	}
	p.feedback(&report)
}

// reportedLoss has a speaker send audio and returns the fraction lost in the next report.
func reportedLoss(t *testing.T, speaker *person) uint8 {
	t.Helper()
	speaker.node.nodes.speak(1, speaker)
	for _, p := range speaker.report() {
		if r, ok := p.(*rtcp.ReceiverReport); ok {
			return r.Reports[0].FractionLost
		}
	}
	t.Fatal("no receiver report")
	return 0
}

func TestReceiverReportsIncludeDownlinkLoss(t *testing.T) {
	n := newNode(t)
	speaker := n.join(2)
	require.Zero(t, reportedLoss(t, speaker), "alone")
	listener := n.join(2)
	for _, step := range []struct {
		losses map[int]uint8
		want   uint8
	}{
		{map[int]uint8{0: 26}, 26},
		{map[int]uint8{0: 60, 1: 40}, 40},    // the other slot's loss is on that speaker's uplink
		{map[int]uint8{0: 0}, 20},            // no more loss yet
		{map[int]uint8{0: 0}, 10},            //
		{map[int]uint8{}, 10},                // it hears nothing
		{map[int]uint8{0: 200, 1: 0}, 5},     // all loss is on the other speaker's uplink
		{map[int]uint8{0: 255, 1: 255}, 255}, //
	} {
		listener.reportLoss(step.losses)
		assert.Equal(t, step.want, reportedLoss(t, speaker), "after %v", step.losses)
	}
	assert.Zero(t, reportedLoss(t, listener), "a client's own losses are reported back to it")
	require.NoError(t, listener.peer.Close())
	assert.Zero(t, reportedLoss(t, speaker), "after the listener has left")
}

func TestIdleSlotDoesNotAffectLoss(t *testing.T) {
	n := newNode(t)
	speaker, listener := n.join(2), n.join(2)
	listener.reportLoss(map[int]uint8{0: 50, 1: 0})
	listener.reported-- // the second slot's number stays
	listener.reportLoss(map[int]uint8{1: 0})
	listener.reportLoss(map[int]uint8{0: 80})
	assert.EqualValues(t, 80, reportedLoss(t, speaker))
}

// One bad connection in a large room does not reduce quality for everyone.
func TestLossExcludesOutliers(t *testing.T) {
	for listeners, want := range map[int]uint8{1: 100, 9: 100, 10: 50, 19: 50, 20: 0} {
		t.Run(fmt.Sprint(listeners), func(t *testing.T) {
			n := newNode(t)
			speaker := n.join(1)
			for i := range listeners {
				n.join(1).reportLoss(map[int]uint8{0: map[int]uint8{0: 100, 1: 50}[i]})
			}
			assert.Equal(t, want, reportedLoss(t, speaker))
		})
	}
}

// RTCP from a flood of new SSRCs is not decrypted, while reports from known SSRCs still count.
func TestReportsFromManySSRCs(t *testing.T) {
	t.Parallel()
	s, r := newTestRoom(t, Config{Workers: 1})
	c := newLightClient(t, "mallory", nil)
	c.join(s, r, 1, Attachment{CSRC: 1})
	slot := c.peer.plan.Slots[0].SSRC
	lost := func(reporter uint32, fraction uint8, highest uint32) {
		c.Report(&rtcp.ReceiverReport{SSRC: reporter, Reports: []rtcp.ReceptionReport{
			{SSRC: slot, FractionLost: fraction, LastSequenceNumber: highest},
		}})
	}
	wait.Until(t, "a report counts", func() bool {
		lost(1, 100, 1)
		return c.peer.audio.Loss.Last() > 0
	})
	next := uint32(1)
	wait.Until(t, "reports from new SSRCs are dropped", func() bool {
		for range 10 {
			next++
			lost(next, 100, 1)
		}
		return s.drops(metrics.Unexpected) >= 100
	})
	assert.GreaterOrEqual(t, next, uint32(228))
	highest := uint32(1)
	wait.Until(t, "a report from the first SSRC counts", func() bool {
		highest++
		lost(1, 200, highest)
		return c.peer.audio.Loss.Last() == 200
	})
	assert.Positive(t, metricstest.Values(t, s, "lane")["hubbub_sfu_reported_packets_total"])
}
