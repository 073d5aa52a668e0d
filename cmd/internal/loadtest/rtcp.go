package loadtest

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"

	"hubbub/internal/task"
	"hubbub/sfu/wire"
)

// Each participant sends a receiver report every 5 s (RFC 3550, section 6.2). They take turns in
// steps of 50 ms.
const (
	reportSteps = 100
	reportStep  = 50 * time.Millisecond
)

// Each participant that receives video sends transport-wide feedback every 50 ms, as browsers do at such bitrates.
const (
	feedbackSteps = 10
	feedbackStep  = 5 * time.Millisecond
)

// reporter makes a participant's RTCP receiver reports, from which the server computes its loss and
// round-trip metrics. It is safe for concurrent use, and does nothing until it is enabled.
type reporter struct {
	mu       sync.Mutex
	out      *srtp.Context
	epoch    time.Time
	ssrcs    []uint32               // at most wire.MaxReportBlocks
	streams  []*wire.ReceptionStats // in the order of ssrcs
	arrivals *twcc.Recorder         // nil until video arrives

	keyframeRequested [simulcastLayers]atomic.Bool
}

func (r *reporter) enable(out *srtp.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.out, r.epoch = out, time.Now().Round(0) // wall clock, like the kernel's arrival times
}

func (r *reporter) rtpReceived(h *rtp.Header, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if number := h.GetExtension(transportID); len(number) == 2 && r.out != nil {
		if r.arrivals == nil {
			r.arrivals = twcc.NewRecorder(1)
		}
		r.arrivals.Record(h.SSRC, binary.BigEndian.Uint16(number), at.Sub(r.epoch).Microseconds())
	}
	i := slices.Index(r.ssrcs, h.SSRC)
	if i < 0 {
		if r.out == nil || len(r.ssrcs) == wire.MaxReportBlocks {
			return
		}
		i = len(r.ssrcs)
		r.ssrcs, r.streams = append(r.ssrcs, h.SSRC), append(r.streams, new(wire.ReceptionStats))
	}
	r.streams[i].Observe(at.Sub(r.epoch), &wire.Header{SSRC: h.SSRC, Seq: h.SequenceNumber, Timestamp: h.Timestamp}, 0)
}

// rtcpReceived notes the sender reports and keyframe requests in a decrypted compound packet.
func (r *reporter) rtcpReceived(compound []byte, at time.Time) {
	packets, err := rtcp.Unmarshal(compound)
	if err != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, packet := range packets {
		switch report := packet.(type) {
		case *rtcp.PictureLossIndication:
			if _, layer := splitVideoID(report.MediaSSRC &^ (1 << 31)); layer < simulcastLayers {
				r.keyframeRequested[layer].Store(true)
			}
		case *rtcp.SenderReport:
			if i := slices.Index(r.ssrcs, report.SSRC); i >= 0 {
				r.streams[i].HandleSenderReport(at.Sub(r.epoch), report)
			}
		}
	}
}

// report returns an encrypted receiver report, or nil if no RTP has arrived since the last one.
func (r *reporter) report(ssrc uint32) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	report := rtcp.ReceiverReport{SSRC: ssrc}
	for _, stream := range r.streams {
		if block, ok := stream.Report(time.Since(r.epoch)); ok {
			report.Reports = append(report.Reports, block)
		}
	}
	if len(report.Reports) == 0 {
		return nil
	}
	return r.seal(&report)
}

// feedback returns encrypted transport-wide feedback, or nil if no video has arrived since the last one.
func (r *reporter) feedback() []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.arrivals == nil {
		return nil
	}
	packets := r.arrivals.BuildFeedbackPacket()
	if len(packets) == 0 {
		return nil
	}
	return r.seal(packets...)
}

func (r *reporter) seal(packets ...rtcp.Packet) []byte {
	plain, err := rtcp.Marshal(packets)
	if err != nil {
		return nil
	}
	sealed, err := r.out.EncryptRTCP(nil, plain, nil)
	if err != nil {
		return nil
	}
	return sealed
}

// sendReports sends the receiver reports of all participants until ctx ends.
func (g *Generator) sendReports(ctx context.Context) {
	step := 0
	task.Every(ctx, reportStep, func() {
		for i := step % reportSteps; i < len(g.participants); i += reportSteps {
			if report := g.participants[i].reporter.report(ssrcOf(i)); report != nil {
				g.participants[i].send(report)
			}
		}
		step++
	})
}

// sendFeedback sends the transport-wide feedback of all participants until ctx ends.
func (g *Generator) sendFeedback(ctx context.Context) {
	step := 0
	task.Every(ctx, feedbackStep, func() {
		for i := step % feedbackSteps; i < len(g.participants); i += feedbackSteps {
			if feedback := g.participants[i].reporter.feedback(); feedback != nil {
				g.participants[i].send(feedback)
			}
		}
		step++
	})
}
