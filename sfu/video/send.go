package video

import (
	"encoding/binary"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"hubbub/sfu/metrics"
	"hubbub/sfu/video/encoding"
	"hubbub/sfu/wire"
)

const (
	// smallProbe is the size below which a probe packet is padding instead of RTX. At 300 kbit/s, where probes have
	// about this size, a full packet would take 32 ms.
	smallProbe = 500
	// maxPaddingBytes is the longest padding of a packet: its last byte has the length.
	maxPaddingBytes = 255
)

// queuedPacket is a pacer entry. It holds a reference to the packet.
type queuedPacket struct {
	slot   *slot
	out    encoding.Out
	packet *Packet
	rtx    bool // a retransmission
}

// writer is scratch space for building a subscriber's packets. It is used with the worker locked.
type writer struct {
	plain, oriented rtp.Header // without and with the extension for the orientation
	number          [2]byte    // the transport-wide number, an extension of both
	orientation     [1]byte
	csrc            [1]uint32
	payload         [wire.MaxPayload + 3]byte // with room for the RTX header and a longer picture ID
}

// newWriter returns a writer for the client's TWCC and orientation extension IDs, 0 if not negotiated.
func newWriter(numbering, orientation uint8) *writer {
	w := &writer{}
	extend := func(h *rtp.Header, id uint8, value []byte) {
		if id == 0 {
			return
		}
		if max(numbering, orientation) > 14 && !h.Extension {
			h.Extension, h.ExtensionProfile = true, rtp.ExtensionProfileTwoByte
		}
		// The header keeps the slice, so each later value only has to be written into it. This can
		// only fail for values that are too long.
		_ = h.SetExtension(id, value)
	}
	w.plain = rtp.Header{Version: 2, CSRC: w.csrc[:]}
	w.oriented = rtp.Header{Version: 2, CSRC: w.csrc[:]}
	extend(&w.plain, numbering, w.number[:])
	extend(&w.oriented, numbering, w.number[:])
	extend(&w.oriented, orientation, w.orientation[:])
	return w
}

// tick runs the allocation if due, and appends due sender reports.
func (s *Subscriber) tick(now time.Duration, to []rtcp.Packet) []rtcp.Packet {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.slots) == 0 || !s.client.Connected.Load() {
		return to
	}
	if now-s.allocated >= allocationInterval {
		s.allocate(now)
	}
	for _, t := range s.slots {
		if report := t.senderReport(now, s.client.Worker.WallClock(now)); report != nil {
			to = append(to, report)
		}
	}
	return to
}

// busy reports whether the client may soon need video or reports.
func (s *Subscriber) busy() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rate > 0 || s.pacer != nil && s.pacer.Len() > 0
}

// wait returns the time until the pacer allows a packet. It is negative if there is none.
func (s *Subscriber) wait(now time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pacer == nil {
		return -1
	}
	return s.pacer.Wait(now)
}

// send sends up to the given number of packets that the pacer allows, and returns their number. The worker is locked.
func (s *Subscriber) send(now time.Duration, packets int) int {
	for i := range packets {
		header, payload, ok := s.next(now)
		if !ok {
			return i
		}
		if header == nil {
			continue
		}
		if err := s.client.Transport.SendRTP(header, payload); err != nil {
			s.counters.Drop(metrics.Unsent)
			continue
		}
		s.counters.Video.PacketsOut.Add(1)
		s.counters.Video.BytesOut.Add(uint64(len(payload)))
	}
	return packets
}

// next builds the next packet, valid until the next call. ok is false if there is none. header is nil if the packet was
// discarded.
func (s *Subscriber) next(now time.Duration) (header *rtp.Header, payload []byte, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pacer == nil {
		return nil, nil, false
	}
	for _, t := range s.slots {
		s.continueReplay(now, t)
	}
	if v, probe, ok := s.pacer.Pop(now); ok {
		if v.rtx {
			header, payload = s.retransmit(now, v, probe)
			v.packet.Release()
		} else {
			header, payload = s.write(now, v, probe)
		}
		return header, payload, true
	}
	bytes, probe, ok := s.pacer.Padding(now)
	if !ok {
		return nil, nil, false
	}
	for _, t := range s.slots {
		if header, payload = s.probe(now, t, bytes, probe); header != nil {
			s.pacer.Padded(now, wire.SRTPSize(header, payload))
			return header, payload, true
		}
	}
	s.pacer.Padded(now, 0)
	return nil, nil, false
}

// probe builds a probe packet on the slot's RTX stream: a recent packet, which may be useful, or padding where a large
// packet would delay audio. header is nil if the slot has nothing to probe with.
func (s *Subscriber) probe(now time.Duration, t *slot, bytes int, probe uint32) (header *rtp.Header, payload []byte) {
	if t.packets == 0 && t.occupant != nil {
		// The video has never fit the estimate, which only a probe can raise.
		format, _ := t.codec(encoding.Codec(t.occupant.Codec.Load()))
		t.payloadType, t.sent.Timestamp = format.RTXPayloadType, t.stream.TimestampAt(now)
		return s.pad(now, t, bytes, probe)
	}
	if bytes < smallProbe {
		return s.pad(now, t, bytes, probe)
	}
	if v, ok := t.padding(now); ok {
		return s.retransmit(now, v, probe)
	}
	return s.pad(now, t, bytes, probe)
}

// pad builds a padding-only packet (RFC 3550, section 5.1) as close to the given size as possible.
func (s *Subscriber) pad(now time.Duration, t *slot, bytes int, probe uint32) (*rtp.Header, []byte) {
	if t.plan.RTXSSRC == 0 || t.payloadType == 0 {
		return nil, nil
	}
	header := &s.writer.plain
	t.rtxSeq++
	header.SSRC, header.PayloadType, header.SequenceNumber = t.plan.RTXSSRC, t.payloadType, t.rtxSeq
	header.Timestamp, header.Marker, header.Padding = t.sent.Timestamp, false, true
	padding := s.writer.payload[:min(max(bytes-packetOverhead, 1), maxPaddingBytes)]
	clear(padding)
	padding[len(padding)-1] = byte(len(padding))
	s.count(now, header, padding, probe)
	return header, padding
}

// write builds a media packet and stores it in the history for retransmission.
func (s *Subscriber) write(now time.Duration, v queuedPacket, probe uint32) (*rtp.Header, []byte) {
	t := v.slot
	codec, ok := t.codec(v.packet.Codec)
	if !ok || s.ended {
		v.packet.Release()
		return nil, nil
	}
	header := s.header(v)
	header.SSRC, header.PayloadType = t.plan.SSRC, codec.PayloadType
	header.SequenceNumber = v.out.Number
	payload := v.out.AppendPayload(s.writer.payload[:0], v.packet.Payload())
	number := s.count(now, header, payload, probe)
	t.keyframe.sent(now, v.out.Timestamp, v.out.Marker)
	t.payloadType = codec.RTXPayloadType
	t.packets++
	t.octets += uint32(len(payload))
	t.sent, t.captured, t.sentAt = v.out, v.packet.Captured, now
	t.history.Put(v.out, retainedPacket{v.packet, number, s.twccID != 0})
	// Packets that have arrived will not be NACKed, and they are most of a video call's memory.
	for _, age := range [...]uint16{paddingRepeats, lateRelease} {
		t.history.Release(v.out.Number-age,
			func(p retainedPacket) bool { return p.numbered && s.client.Downlink.Received(p.number) })
	}
	return header, payload
}

// retransmit builds an RTX packet (RFC 4588), or a plain resend if RTX was not negotiated.
func (s *Subscriber) retransmit(now time.Duration, v queuedPacket, probe uint32) (*rtp.Header, []byte) {
	t := v.slot
	codec, ok := t.codec(v.packet.Codec)
	if !ok || s.ended {
		return nil, nil
	}
	header := s.header(v)
	payload := s.writer.payload[:0]
	if codec.RTXPayloadType != 0 && t.plan.RTXSSRC != 0 {
		t.rtxSeq++
		header.SSRC, header.PayloadType, header.SequenceNumber = t.plan.RTXSSRC, codec.RTXPayloadType, t.rtxSeq
		payload = encoding.AppendRTX(payload, v.out.Number)
	} else {
		header.SSRC, header.PayloadType, header.SequenceNumber = t.plan.SSRC, codec.PayloadType, v.out.Number
	}
	payload = v.out.AppendPayload(payload, v.packet.Payload())
	s.count(now, header, payload, probe)
	s.counters.Video.RtxOut.Add(1)
	return header, payload
}

// header returns a packet's header. The caller sets the fields that belong to its stream.
func (s *Subscriber) header(v queuedPacket) *rtp.Header {
	w := s.writer
	header := &w.plain
	if v.packet.Oriented && s.orientationID != 0 {
		header = &w.oriented
		w.orientation[0] = v.packet.Orientation
	}
	header.Timestamp, header.Marker, header.Padding = v.out.Timestamp, v.out.Marker, false
	w.csrc[0] = v.packet.Track.Participant.CSRC
	return header
}

// count records a packet in the client's budget, and assigns and returns its transport-wide sequence number.
func (s *Subscriber) count(now time.Duration, header *rtp.Header, payload []byte, probe uint32) uint16 {
	if s.twccID == 0 {
		return 0
	}
	number := s.client.Downlink.SentVideo(now, wire.SRTPSize(header, payload), probe)
	binary.BigEndian.PutUint16(s.writer.number[:], number)
	return number
}

// padding returns a recent packet to resend as a probe. ok is false if there is none, or without RTX, where browsers
// would drop it as a replay.
func (t *slot) padding(now time.Duration) (v queuedPacket, ok bool) {
	if t.packets == 0 || t.plan.RTXSSRC == 0 {
		return v, false
	}
	for range paddingRepeats {
		number := t.sent.Number - t.repeated%paddingRepeats
		t.repeated++
		if out, kept, ok := t.history.Get(now, number, 0); ok {
			return queuedPacket{slot: t, out: out, packet: kept.Packet, rtx: true}, true
		}
	}
	return v, false
}
