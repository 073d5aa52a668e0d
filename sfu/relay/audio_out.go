package relay

import (
	"time"

	"hubbub/sfu/audio"
	"hubbub/sfu/metrics"
	"hubbub/sfu/relay/format"
	"hubbub/sfu/track"
	"hubbub/sfu/worker"
)

// streamTick is the clock unit, in milliseconds, from which a link derives its first stream number. A later link thus
// uses higher numbers, unless the earlier one started streams faster than that. The numbers wrap after two years.
const streamTick = 16

// audioStream is an outgoing relay stream: the gapless packets of one source. Worker only.
type audioStream struct {
	key      uint32 // track key
	source   uint64 // incoming stream ID (see package rewrite)
	previous uint64 // the track's previous incoming stream; see follows
	number   uint32 // stream number on the wire
}

// WriteAudio implements audio.Sink. It sends a packet to the other node unless it came from there or its track is not
// selected.
func (l *Link) WriteAudio(now time.Duration, p *audio.Packet) {
	defer worker.RecoverDelivery(l, p.Sender, &p.Fault)
	if p.Origin == l || p.Track.IsGone() {
		return
	}
	counters := &l.Worker.Counters.Relayed
	kind, ok := format.SourceNumber(p.Track.Source)
	if !ok || p.Hops >= format.MaxHops {
		counters.Drop(metrics.Unexpected)
		return
	}
	i, switched, ok := l.Assign(now, p)
	if !ok {
		counters.Drop(metrics.NotSelected)
		return
	}
	if switched {
		l.streams[i] = audioStream{} // packets from before the switch were not sent, and must not look like loss
		p.ReplayOnset(func(earlier *audio.Packet) { l.sendAudio(&l.streams[i], kind, earlier) })
	}
	l.sendAudio(&l.streams[i], kind, p)
}

func (l *Link) sendAudio(s *audioStream, kind uint8, p *audio.Packet) {
	counters := &l.Worker.Counters.Relayed
	if !s.follows(p) {
		counters.Drop(metrics.Late)
		return
	}
	if s.number == 0 {
		s.number = l.nextStream()
	}
	h := format.Audio{
		Hops: p.Hops + 1, Marker: p.Marker, Kind: kind, VAD: p.VAD, Level: p.Level,
		CSRC: p.Track.Participant.CSRC, Stream: s.number, Number: uint16(p.Position.Number),
		Timestamp: p.Position.Timestamp, Duration: p.Position.Duration,
	}
	l.transmit(h.Append(l.buffer[:0], p.Payload()))
	counters.PacketsOut.Add(1)
	counters.BytesOut.Add(uint64(p.Length))
}

// follows adds a packet to the stream. On a discontinuity it clears the stream number, and the caller assigns a new
// one. ok is false for a late packet of the previous incoming stream.
func (s *audioStream) follows(p *audio.Packet) (ok bool) {
	switch key := p.Track.Key; {
	case s.key != key:
		*s = audioStream{key: key, source: p.Position.Source}
	case s.source == p.Position.Source:
	case s.previous == p.Position.Source:
		return false
	default:
		*s = audioStream{key: key, source: p.Position.Source, previous: s.source}
	}
	return true
}

// nextStream returns the next stream number, skipping 0.
func (l *Link) nextStream() uint32 {
	l.last++
	if l.last == 0 {
		l.last++
	}
	return l.last
}

// FillAudio implements audio.Sink. Tracks that now arrive only from the other node lose their streams.
func (l *Link) FillAudio(tracks []*track.Track) {
	for _, t := range l.Occupants {
		if t.HasOnlyRelay(l) {
			l.Remove(t)
		}
	}
	var others []*track.Track
	for _, t := range tracks {
		if len(others) > len(l.streams) {
			break // they do not fit
		}
		if !t.HasOnlyRelay(l) {
			others = append(others, t)
		}
	}
	l.Fill(others)
}

// RemoveAudio implements audio.Sink.
func (l *Link) RemoveAudio(t *track.Track) { l.Remove(t) }
