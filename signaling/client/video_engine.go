package client

import (
	"fmt"
	"slices"
	"time"

	"github.com/pion/interceptor"
	"github.com/pion/interceptor/pkg/nack"
	"github.com/pion/interceptor/pkg/report"
	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtp"
	"github.com/pion/sdp/v3"
	"github.com/pion/webrtc/v4"
)

// RTP header extensions for video.
const (
	midURI           = sdp.SDESMidURI
	ridURI           = sdp.SDESRTPStreamIDURI
	repairedRIDURI   = sdp.SDESRepairRTPStreamIDURI
	transportWideURI = sdp.TransportCCURI
)

const (
	// feedbackInterval is the TWCC feedback interval (draft-holmer-rmcat-transport-wide-cc-extensions-01), the shortest
	// that browsers use.
	feedbackInterval = 50 * time.Millisecond
	reportInterval   = time.Second
)

// videoFeedback is the RTCP feedback offered for video, as in browsers.
var videoFeedback = []webrtc.RTCPFeedback{
	{Type: webrtc.TypeRTCPFBTransportCC}, {Type: webrtc.TypeRTCPFBCCM, Parameter: "fir"},
	{Type: webrtc.TypeRTCPFBNACK}, {Type: webrtc.TypeRTCPFBNACK, Parameter: "pli"},
}

// videoFormats are the supported codecs. Each one's RTX uses the next payload type.
var videoFormats = []webrtc.RTPCodecParameters{
	{RTPCodecCapability: webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeVP8, ClockRate: 90_000}, PayloadType: 96},
	{
		RTPCodecCapability: webrtc.RTPCodecCapability{
			MimeType:    webrtc.MimeTypeVP9,
			ClockRate:   90_000,
			SDPFmtpLine: "profile-id=0",
		},
		PayloadType: 98,
	},
	{RTPCodecCapability: webrtc.RTPCodecCapability{
		MimeType: webrtc.MimeTypeH264, ClockRate: 90_000,
		SDPFmtpLine: "level-asymmetry-allowed=1;packetization-mode=1;profile-level-id=42e01f",
	}, PayloadType: 102},
	{RTPCodecCapability: webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeAV1, ClockRate: 90_000}, PayloadType: 45},
}

// registerVideo registers the video codecs and header extensions.
func registerVideo(m *webrtc.MediaEngine, cfg EngineConfig) error {
	extensions := []string{midURI, ridURI, repairedRIDURI}
	if !cfg.NoTransportCC {
		extensions = append(extensions, transportWideURI)
	}
	for _, name := range cfg.VideoCodecs {
		codec, ok := videoFormat(name)
		if !ok {
			return fmt.Errorf("unknown video codec %q", name)
		}
		if cfg.NoTransportCC {
			codec.RTCPFeedback = videoFeedback[1:]
		}
		rtx := webrtc.RTPCodecParameters{
			RTPCodecCapability: webrtc.RTPCodecCapability{
				MimeType: webrtc.MimeTypeRTX, ClockRate: 90_000, SDPFmtpLine: fmt.Sprintf("apt=%d", codec.PayloadType),
			},
			PayloadType: codec.PayloadType + 1,
		}
		for _, c := range []webrtc.RTPCodecParameters{codec, rtx} {
			if err := m.RegisterCodec(c, webrtc.RTPCodecTypeVideo); err != nil {
				return fmt.Errorf("registering %s: %w", c.MimeType, err)
			}
		}
	}
	for _, uri := range extensions {
		if err := m.RegisterHeaderExtension(
			webrtc.RTPHeaderExtensionCapability{URI: uri}, webrtc.RTPCodecTypeVideo,
		); err != nil {
			return fmt.Errorf("registering the extension %s: %w", uri, err)
		}
	}
	return nil
}

func videoFormat(name string) (webrtc.RTPCodecParameters, bool) {
	for _, f := range videoFormats {
		if f.MimeType == "video/"+name {
			f.RTCPFeedback = videoFeedback
			return f, true
		}
	}
	return webrtc.RTPCodecParameters{}, false
}

// videoInterceptors returns the interceptors of a connection with video. The first ones are closest to the network, so
// retransmissions get TWCC numbers and RIDs too. NACKs come from the slot readers instead: pion's generator does not
// see RTX packets and keeps requesting what they have recovered.
func videoInterceptors(cfg EngineConfig) (*interceptor.Registry, error) {
	responder, err := nack.NewResponderInterceptor()
	if err != nil {
		return nil, fmt.Errorf("creating the NACK responder: %w", err)
	}
	receiverReports, err := report.NewReceiverInterceptor(report.ReceiverInterval(reportInterval))
	if err != nil {
		return nil, fmt.Errorf("creating the receiver report interceptor: %w", err)
	}
	senderReports, err := report.NewSenderInterceptor(report.SenderInterval(reportInterval))
	if err != nil {
		return nil, fmt.Errorf("creating the sender report interceptor: %w", err)
	}
	all := []interceptor.Factory{rtxRIDRewriter{}, responder, receiverReports, senderReports}
	if !cfg.NoTransportCC {
		numbers, err := twcc.NewHeaderExtensionInterceptor()
		if err != nil {
			return nil, fmt.Errorf("creating the TWCC header extension interceptor: %w", err)
		}
		feedback, err := twcc.NewSenderInterceptor(twcc.SendInterval(feedbackInterval))
		if err != nil {
			return nil, fmt.Errorf("creating the TWCC feedback interceptor: %w", err)
		}
		all = slices.Concat([]interceptor.Factory{numbers}, all, []interceptor.Factory{feedback})
	}
	registry := &interceptor.Registry{}
	for _, f := range all {
		registry.Add(f)
	}
	return registry, nil
}

// rtxRIDRewriter labels RTX packets with repaired-rtp-stream-id instead of rtp-stream-id (RFC 8852, section 3), which
// pion's NACK responder does not do.
type rtxRIDRewriter struct{ interceptor.NoOp }

// NewInterceptor implements interceptor.Factory.
func (n rtxRIDRewriter) NewInterceptor(string) (interceptor.Interceptor, error) { return &n, nil }

// BindLocalStream implements interceptor.Interceptor.
func (*rtxRIDRewriter) BindLocalStream(info *interceptor.StreamInfo, next interceptor.RTPWriter) interceptor.RTPWriter {
	var rid, repaired uint8
	for _, e := range info.RTPHeaderExtensions {
		switch e.URI {
		case ridURI:
			rid = uint8(e.ID) // one-byte ids are 1–14, RFC 8285
		case repairedRIDURI:
			repaired = uint8(e.ID)
		}
	}
	if rid == 0 || repaired == 0 || info.SSRCRetransmission == 0 {
		return next
	}
	return interceptor.RTPWriterFunc(
		func(h *rtp.Header, payload []byte, attributes interceptor.Attributes) (int, error) {
			name := h.GetExtension(rid)
			if h.SSRC != info.SSRCRetransmission || name == nil {
				return next.Write(h, payload, attributes)
			}
			renamed := h.Clone() // h belongs to the responder's buffer
			if err := renamed.DelExtension(rid); err != nil {
				return 0, fmt.Errorf("rewriting the RID of an RTX packet: %w", err)
			}
			if err := renamed.SetExtension(repaired, name); err != nil {
				return 0, fmt.Errorf("rewriting the RID of an RTX packet: %w", err)
			}
			return next.Write(&renamed, payload, attributes)
		},
	)
}
