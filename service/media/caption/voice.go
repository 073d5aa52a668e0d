package caption

import (
	"maps"
	"sync"
	"time"

	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/caption/utterance"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus"
)

const (
	// idleAfter is how long a voice keeps its decoder without packets.
	idleAfter = 5 * time.Second
	// maxAhead is how far a voice's audio may run ahead of real time, as after a network stall. More is dropped, so that
	// a sender cannot multiply the cost of decoding and transcribing.
	maxAhead = 5 * time.Second
	// maxReordered is how late a packet may be and still belong to the same run of timestamps.
	maxReordered = time.Second
	// lossInterval is how often a participant gets a gap while their audio is dropped undecoded.
	lossInterval = 8 * time.Second
)

// transcribedRoom holds the voices of one room's local participants.
type transcribedRoom struct {
	live.Transcription

	service *Service
	voices  map[source]*voice    // Service.run only
	lostAt  map[string]time.Time // the last gap for undecoded audio, by participant; Service.run only
	// languages outlast the voices, and are by participant. Service.run only.
	languages map[string]*stt.UsualLanguage

	mu       sync.Mutex
	reported map[string]time.Time // when each problem was last reported
}

// source is a participant's microphone or screen audio.
type source struct {
	participant string
	kind        sfu.Source
}

// voice turns one source's packets into utterances. Service.run only.
type voice struct {
	requests  *requests
	decoder   *codec.MonoDecoder
	segmenter *utterance.Segmenter
	pcm       []float32
	speaker   room.Participant // as last seen
	open      *promise         // of the utterance in progress, or nil
	openAt    time.Duration    // its position
	withheld  string           // why its speech is a gap, and is not sent to the service; see withholding

	stream    uint64
	next      uint32    // the expected RTP timestamp
	arrival   time.Time // of the last packet
	origin    time.Time // of the segmenter's positions
	paidUntil time.Time // when the audio so far would have ended in real time
}

// collect processes the packets that have arrived, and ends the utterances of those who have stopped sending.
func (r *transcribedRoom) collect(now time.Time) {
	r.Tap().Drain(func(p sfu.TapPacket) { r.receive(p, now) })
	r.Tap().DrainLosses(func(id string) { r.lose(id, now) })
	maps.DeleteFunc(r.lostAt, func(_ string, at time.Time) bool { return now.Sub(at) >= lossInterval })
	for id, v := range r.voices {
		idle := now.Sub(v.arrival)
		v.segmenter.Idle(idle)
		v.announce()
		if idle >= idleAfter && v.requests.isIdle() {
			r.forget(id)
		}
	}
}

func (r *transcribedRoom) receive(p sfu.TapPacket, now time.Time) {
	if v := r.voiceOf(source{p.Participant, p.Source}, now); v == nil || !v.add(p) {
		r.lose(p.Participant, now)
	}
}

// lose sends a gap for a participant whose audio is dropped before it can be searched for speech.
func (r *transcribedRoom) lose(id string, now time.Time) {
	if _, recent := r.lostAt[id]; recent {
		return
	}
	r.lostAt[id] = now
	if speaker, _, here := r.Speaker(id); here {
		r.newPromise(speaker, now).fail(problemSlow)
	}
}

// voiceOf returns nil if the participant has left, or the node has too many voices.
func (r *transcribedRoom) voiceOf(id source, now time.Time) *voice {
	if v := r.voices[id]; v != nil {
		return v
	}
	speaker, key, here := r.Speaker(id.participant)
	if !here || !r.service.voices.Acquire(key, 1) {
		return nil
	}
	v := &voice{
		requests: &requests{room: r, key: key, language: r.languageOf(id.participant)},
		speaker:  speaker,
		decoder:  codec.NewMonoDecoder(utterance.Rate),
		arrival:  now,
	}
	v.segmenter = utterance.NewSegmenter(v.submit)
	r.voices[id] = v
	return v
}

// languageOf returns a participant's usual language. A new speaker removes those of participants who have left.
func (r *transcribedRoom) languageOf(participant string) *stt.UsualLanguage {
	if known := r.languages[participant]; known != nil {
		return known
	}
	maps.DeleteFunc(r.languages, func(id string, _ *stt.UsualLanguage) bool {
		_, _, here := r.Speaker(id)
		return !here
	})
	if r.languages == nil {
		r.languages = make(map[string]*stt.UsualLanguage)
	}
	r.languages[participant] = new(stt.UsualLanguage)
	return r.languages[participant]
}

func (r *transcribedRoom) forget(id source) {
	r.service.voices.Release(r.voices[id].requests.key, 1)
	delete(r.voices, id)
}

// announce promises a caption for speech that has begun, and cancels that if it has turned out to be noise.
func (v *voice) announce() {
	start, speaking := v.segmenter.Speaking()
	if v.open != nil && (!speaking || start != v.openAt) {
		v.open.cancel()
		v.open = nil
	}
	if speaking && v.open == nil && v.withheld == "" {
		v.begin(start)
	}
}

func (v *voice) begin(start time.Duration) {
	v.open, v.openAt = v.promiseAt(start), start
	v.open.announce()
}

func (v *voice) promiseAt(start time.Duration) *promise {
	r := v.requests.room
	if current, _, here := r.Speaker(v.speaker.ID); here {
		v.speaker = current
	}
	return r.newPromise(v.speaker, v.origin.Add(start))
}

// withholding returns the cause of a gap if a packet's audio must not go to the service, or "".
func withholding(p sfu.TapPacket) string {
	switch {
	case p.Ingest:
		return ""
	case p.Source == sfu.ScreenAudio:
		return causeScreenAudio
	case p.Music:
		return causeMusic
	}
	return ""
}

// submit queues a complete utterance.
func (v *voice) submit(u utterance.Utterance) {
	if v.withheld != "" {
		p := v.promiseAt(u.Start)
		p.duration = u.Duration()
		p.send(p.gap(v.withheld), nil)
		return
	}
	if v.open == nil {
		v.begin(u.Start)
	}
	v.open.began, v.open.duration = v.origin.Add(u.Start), u.Duration()
	v.requests.add(queued{promise: v.open, audio: u})
	v.open = nil
}

// add decodes a packet at the position that its timestamp gives it. Lost and late packets leave silence. It returns
// false if the packet is dropped for being too far ahead.
func (v *voice) add(p sfu.TapPacket) bool {
	parsed, valid := opus.Parse(p.Payload)
	if !valid {
		return true
	}
	gap := rtpDuration(int64(int32(p.Timestamp - v.next)))
	withheld := withholding(p)
	switch {
	case withheld != v.withheld || p.Stream != v.stream || gap < -maxReordered || gap >= utterance.EndPause:
		v.segmenter.Flush()
		gap = 0
	case gap < 0:
		return true
	}
	v.withheld, v.stream, v.next = withheld, p.Stream, p.Timestamp+parsed.Duration()
	if !v.pay(p.Arrival, gap+rtpDuration(int64(parsed.Duration()))) {
		return false
	}
	v.segmenter.Skip(gap)
	v.pcm, _ = v.decoder.Decode(v.pcm[:0], p.Payload) // a damaged packet adds nothing
	v.segmenter.Write(v.pcm)
	v.arrival, v.origin = p.Arrival, p.Arrival.Add(-v.segmenter.Position())
	return true
}

// pay charges audio against real time. The discount allows for a fast clock.
func (v *voice) pay(now time.Time, audio time.Duration) bool {
	if v.paidUntil.Before(now) {
		v.paidUntil = now
	}
	if v.paidUntil.Sub(now) > maxAhead {
		return false
	}
	v.paidUntil = v.paidUntil.Add(audio * 9 / 10)
	return true
}

func rtpDuration(samples int64) time.Duration {
	return time.Duration(samples) * time.Second / codec.Rate
}
