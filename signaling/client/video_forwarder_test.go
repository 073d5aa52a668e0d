package client

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/interceptor"
	"github.com/pion/interceptor/pkg/nack"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// forwarder is a plain pion stand-in for the SFU: it forwards one rid to the first slot, with packet loss in both
// directions.
type forwarder struct {
	rid  string
	pc   *webrtc.PeerConnection
	slot *webrtc.TrackLocalStaticRTP
	ssrc atomic.Uint32 // of the encoding that is forwarded
	seen sync.Map      // rids
	lost atomic.Int64

	mu      sync.Mutex
	closed  bool
	running sync.WaitGroup // the goroutines that read tracks and feedback
}

// begin registers a pion goroutine to wait for. It returns false once the test is over, since pion may still start one
// then.
func (f *forwarder) begin() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.running.Add(1)
	}
	return !f.closed
}

func newForwarder(t *testing.T, rid string, lossEvery int) *forwarder {
	t.Helper()
	media, err := codecs(EngineConfig{})
	require.NoError(t, err)
	require.NoError(t, registerVideo(media, EngineConfig{VideoCodecs: []string{"VP8"}}))
	f := &forwarder{rid: rid}
	registry := &interceptor.Registry{}
	responder, err := nack.NewResponderInterceptor()
	require.NoError(t, err)
	generator, err := nack.NewGeneratorInterceptor(nack.GeneratorInterval(100 * time.Millisecond))
	require.NoError(t, err)
	registry.Add(lossyNetwork{every: lossEvery, lost: &f.lost})
	registry.Add(responder)
	registry.Add(generator)
	f.pc = newPeer(t, webrtc.WithMediaEngine(media), webrtc.WithInterceptorRegistry(registry))
	t.Cleanup(func() {
		f.mu.Lock()
		f.closed = true
		f.mu.Unlock()
		assert.NoError(t, f.pc.GracefulClose())
		f.running.Wait()
	})
	f.slot, err = webrtc.NewTrackLocalStaticRTP(webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeVP8}, "slot", "slot")
	require.NoError(t, err)
	return f
}

// answer answers an offer with a camera.
func (f *forwarder) answer(t *testing.T, offer string) string {
	t.Helper()
	f.pc.OnTrack(func(track *webrtc.TrackRemote, _ *webrtc.RTPReceiver) {
		if !f.begin() {
			return
		}
		defer f.running.Done()
		f.seen.Store(track.RID(), true)
		if track.RID() == f.rid {
			f.ssrc.Store(uint32(track.SSRC()))
		}
		for {
			p, _, err := track.ReadRTP()
			if err != nil {
				return
			}
			if track.RID() == f.rid {
				p.Header = rtp.Header{
					Version:        2,
					SequenceNumber: p.SequenceNumber,
					Timestamp:      p.Timestamp,
					Marker:         p.Marker,
					CSRC:           []uint32{77},
				}
				_ = f.slot.WriteRTP(p)
			}
		}
	})
	transceiver, err := f.pc.AddTransceiverFromTrack(f.slot,
		webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionSendonly})
	require.NoError(t, err)
	f.running.Go(func() { // forward the receiver's feedback to the sender
		for {
			packets, _, err := transceiver.Sender().ReadRTCP()
			if err != nil {
				return
			}
			if slices.ContainsFunc(
				packets,
				func(p rtcp.Packet) bool { _, ok := p.(*rtcp.PictureLossIndication); return ok },
			) {
				_ = f.pc.WriteRTCP([]rtcp.Packet{&rtcp.PictureLossIndication{MediaSSRC: f.ssrc.Load()}})
			}
		}
	})
	return answerBy(t, f.pc, offer)
}

// lossyNetwork drops every n-th packet sent or received, except retransmissions.
type lossyNetwork struct {
	interceptor.NoOp
	every int
	lost  *atomic.Int64
}

// NewInterceptor implements interceptor.Factory.
func (n lossyNetwork) NewInterceptor(string) (interceptor.Interceptor, error) { return &n, nil }

// loses reports whether to drop the packet with that count.
func (n *lossyNetwork) loses(count int) bool {
	if n.every == 0 || count%n.every != n.every-1 {
		return false
	}
	n.lost.Add(1)
	return true
}

// BindLocalStream implements interceptor.Interceptor.
func (n *lossyNetwork) BindLocalStream(info *interceptor.StreamInfo, next interceptor.RTPWriter) interceptor.RTPWriter {
	count := 0
	return interceptor.RTPWriterFunc(
		func(h *rtp.Header, payload []byte, attributes interceptor.Attributes) (int, error) {
			if h.SSRC == info.SSRC {
				if count++; n.loses(count) {
					return len(payload), nil
				}
			}
			return next.Write(h, payload, attributes)
		},
	)
}

// BindRemoteStream implements interceptor.Interceptor.
func (n *lossyNetwork) BindRemoteStream(
	info *interceptor.StreamInfo, next interceptor.RTPReader,
) interceptor.RTPReader {
	if info.MimeType != webrtc.MimeTypeVP8 {
		return next
	}
	count := 0
	return interceptor.RTPReaderFunc(
		func(b []byte, attributes interceptor.Attributes) (int, interceptor.Attributes, error) {
			for {
				size, a, err := next.Read(b, attributes)
				if count++; err != nil || !n.loses(count) {
					return size, a, err
				}
			}
		},
	)
}
