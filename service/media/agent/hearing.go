package agent

import (
	"encoding/binary"
	"slices"

	"hubbub/api/identity"
	"hubbub/sfu/codec"
	"hubbub/sfu/codec/resample"
	"hubbub/sfu/meter"
	"hubbub/sfu/mix"
	"hubbub/sfu/track"
)

// Durations are in frames.
const (
	// Speech starts after speechOnset frames of voice, which a click does not have, and stops after speechEnd without.
	speechOnset, speechEnd = 4, 25
	// minPitched of an onset's frames must have a pitch, since noise is loud too until its floor is known.
	minPitched = 2
	// maxOnsetPause is the longest pause within an onset.
	maxOnsetPause = 2
	// forgetAfter is how long a silent speaker's noise floor is remembered.
	forgetAfter = 1500
)

// hearing sends an agent what it hears in a room: audio, and who is speaking.
type hearing struct {
	conn     Conn
	seat     Seat
	separate bool

	sum       *mix.Output
	resampler *resample.Stream // of the mix
	speakers  map[string]*speaker
	missed    int // frames since the agent has fallen behind

	heard mix.Frame
	mono  [codec.FrameSamples]float32
	out   []float32
}

// speaker is one participant's microphone.
type speaker struct {
	event     speakingEvent // the last one
	detector  meter.Detector
	pitch     pitchDetector
	resampler *resample.Stream
	// Frames of the current sound: with voice, and with a pitch.
	voiced, pitched int
	// Frames since the last with voice, and since the last at all.
	pause, absent int
}

func newHearing(format openAudioParams, conn Conn, seat Seat) *hearing {
	return &hearing{
		conn: conn, seat: seat, separate: format.Separate, sum: mix.NewOutput(nil),
		resampler: resample.NewStream(codec.Rate, format.Rate), speakers: make(map[string]*speaker),
	}
}

// send delivers the voices of a frame that the agent hears.
func (h *hearing) send(f mix.Frame, hears func(mix.Source) bool) {
	h.heard = slices.DeleteFunc(append(h.heard[:0], f...), func(v mix.Voice) bool { return !hears(v.Source) })
	// An agent that has fallen behind gets one gap, until it has caught up, rather than choppy audio.
	if h.missed > 0 && h.conn.HasBinaryBacklog() {
		h.missed++
	} else {
		h.markGap()
	}
	for id, s := range h.speakers {
		s.pause, s.absent = s.pause+1, s.absent+1
		if s.pause > speechEnd {
			h.announce(s, false)
		}
		if s.absent > forgetAfter {
			delete(h.speakers, id)
		}
	}
	for _, v := range h.heard {
		if v.Source.Kind == track.Microphone {
			h.follow(v)
		}
	}
	if !h.separate {
		h.write(nil, h.resampler, h.downmix(h.sum.Sum(h.heard, "")))
	}
}

// follow detects a microphone's speech, and sends it if the agent wants it separately.
func (h *hearing) follow(v mix.Voice) {
	s := h.speakers[v.Source.Participant]
	if s == nil {
		s = &speaker{
			event: speakingEvent{Participant: v.Source.Participant}, resampler: h.resampler.Fresh(), pause: forgetAfter,
		}
		h.speakers[v.Source.Participant] = s
	}
	mono := h.downmix(v.PCM)
	s.absent, s.event.CSRC = 0, v.Source.CSRC
	if h.separate {
		h.write(binary.LittleEndian.AppendUint32(nil, v.Source.CSRC), s.resampler, mono)
	}
	if !s.detector.Observe(mono).Voice {
		return
	}
	if s.pause > maxOnsetPause {
		s.voiced, s.pitched = 0, 0
	}
	s.voiced, s.pause = s.voiced+1, 0
	if s.event.Speaking {
		return
	}
	if s.pitch.observe(mono) {
		s.pitched++
	}
	if s.voiced >= speechOnset && s.pitched >= minPitched {
		h.announce(s, true)
	}
}

// announce tells the agent of a change.
func (h *hearing) announce(s *speaker, speaking bool) {
	if s.event.Speaking == speaking {
		return
	}
	if speaking {
		p, here := participantOf(h.seat, s.event.Participant)
		if !here {
			return
		}
		s.event.User = identity.User{ID: p.User, Name: p.Name}
	}
	s.event.Speaking = speaking
	h.conn.Send(noticeSpeaking.Frame(s.event))
}

func (h *hearing) downmix(stereo []float32) []float32 {
	for i := range h.mono {
		h.mono[i] = (stereo[2*i] + stereo[2*i+1]) / 2
	}
	return h.mono[:]
}

func (h *hearing) write(header []byte, resampler *resample.Stream, mono []float32) {
	if h.missed > 0 {
		return
	}
	h.out = resampler.Append(h.out[:0], mono)
	if !h.conn.SendBinary(appendPCM(header, h.out)) {
		h.missed = 1
	}
}

func (h *hearing) markGap() {
	if h.missed > 0 {
		h.conn.Send(noticeGap.Frame(audioGapEvent{h.missed * int(codec.FrameDuration.Milliseconds())}))
		h.missed = 0
	}
}

// end completes what the agent has been told.
func (h *hearing) end() {
	h.markGap()
	for _, s := range h.speakers {
		h.announce(s, false)
	}
}
