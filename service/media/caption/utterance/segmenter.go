// Package utterance cuts one speaker's audio into utterances, and leaves out silence and noise, for which
// speech-to-text models invent sentences. It does no I/O.
package utterance

import (
	"math"
	"slices"
	"time"

	"hubbub/service/media/caption/vad"
)

// Rate is the sample rate, which is that of Whisper and most other models.
const Rate = 16_000

// EndPause is the time without speech that ends an utterance.
const EndPause = 600 * time.Millisecond

// PreRoll is the audio that an utterance has before its speech.
const PreRoll = 320 * time.Millisecond

// Audio is judged in frames.
const (
	frameSamples  = vad.FrameSamples
	frameDuration = frameSamples * time.Second / Rate

	// preRoll and postRoll are kept around the speech, for soft consonants and the detector's reaction time.
	preRoll  = int(PreRoll / frameDuration)
	postRoll = int(192 * time.Millisecond / frameDuration)
	// An utterance that reaches maxFrames is cut at the quietest point of its last cutFrames. At least minRest
	// remains, since the mere fading of a word would be sent as an utterance without one.
	maxFrames = int(8 * time.Second / frameDuration)
	cutFrames = int(3 * time.Second / frameDuration)
	minRest   = int(500 * time.Millisecond / frameDuration)
)

// A frame is voiced from voicedProbability on. Voiced frames are an utterance if sureFrames in a row, which is less
// than any word, reach sureProbability. The values are chosen on speechcorpus.Tuning.
const (
	voicedProbability = 0.3
	sureProbability   = 0.5
	sureFrames        = 3
)

const (
	// A voice that never reaches minAmplitude is an echo, or not the speaker's.
	minAmplitude = 0.0018 // -55 dBFS
	// After restFrames below silentAmplitude, the detector does not run.
	silentAmplitude = 0.0003 // -70 dBFS
	restFrames      = 8
)

// Utterance is a stretch of speech.
type Utterance struct {
	Start time.Duration // since the beginning of the stream
	PCM   []int16       // mono, at Rate
}

// Duration returns the length of the audio.
func (u Utterance) Duration() time.Duration { return time.Duration(len(u.PCM)) * time.Second / Rate }

// frame describes frameSamples of audio.
type frame struct {
	amplitude   float64 // RMS; 1 is full scale
	probability float64 // of speech
}

func (f frame) voiced() bool { return f.probability >= voicedProbability }

// Segmenter finds the utterances of one stream. It is not safe for concurrent use.
type Segmenter struct {
	emit     func(Utterance)
	detector vad.Detector

	start  time.Duration // of pcm
	pcm    []int16       // the frames, and an incomplete one
	frames []frame       // from the pre-roll on
	open   bool          // frames has a voiced one
	speech bool          // the open frames are an utterance

	// Lengths of the runs of frames that end with the last. quiet counts only while open.
	sure, quiet, silent int
}

// NewSegmenter returns a Segmenter that calls emit with each utterance, which emit may retain.
func NewSegmenter(emit func(Utterance)) *Segmenter { return &Segmenter{emit: emit, silent: restFrames} }

// Position returns the duration of the stream so far.
func (s *Segmenter) Position() time.Duration { return s.start + Utterance{PCM: s.pcm}.Duration() }

// pause returns how long the open utterance has had no voice.
func (s *Segmenter) pause() time.Duration { return time.Duration(s.quiet) * frameDuration }

// Speaking reports whether an utterance is in progress, and returns its Start. Such an utterance is always emitted.
func (s *Segmenter) Speaking() (start time.Duration, ok bool) { return s.start, s.speech }

// Write adds audio at Rate, with a nominal range of -1 to 1.
func (s *Segmenter) Write(pcm []float32) {
	for _, sample := range pcm {
		s.add(int16(min(max(sample, -1), 1) * math.MaxInt16))
	}
}

// Skip adds a period without audio, such as a pause in transmission or a lost packet.
func (s *Segmenter) Skip(d time.Duration) {
	const sample = time.Second / Rate
	for ; d >= sample && (s.open || d <= frameDuration*time.Duration(preRoll)); d -= sample {
		s.add(0)
	}
	if d >= sample {
		s.Flush()
		s.start += d
	}
}

// Idle notes that no audio has arrived for d, which counts as part of the pause that ends an utterance.
func (s *Segmenter) Idle(d time.Duration) {
	if d >= EndPause {
		s.Flush()
	} else if s.pause()+d >= EndPause {
		s.end() // the rest of the pause is the next utterance's pre-roll
	}
}

// Flush ends the open utterance, if any. What follows is judged as the beginning of a stream.
func (s *Segmenter) Flush() {
	s.end()
	s.start, s.pcm, s.frames = s.Position(), s.pcm[:0], s.frames[:0]
	s.detector, s.sure, s.silent = vad.Detector{}, 0, restFrames
}

func (s *Segmenter) add(sample int16) {
	s.pcm = append(s.pcm, sample)
	if len(s.pcm) < (len(s.frames)+1)*frameSamples {
		return
	}
	f := s.judge((*[frameSamples]int16)(s.pcm[len(s.pcm)-frameSamples:]))
	s.frames = append(s.frames, f)
	if s.sure++; f.probability < sureProbability {
		s.sure = 0
	}
	switch {
	case f.voiced():
		s.open, s.quiet = true, 0
		s.speech = s.speech || s.sure >= sureFrames && f.amplitude >= minAmplitude
	case s.open:
		s.quiet++
	}
	if full := len(s.frames) >= maxFrames; s.pause() >= EndPause || full && s.quiet > 0 {
		s.end()
	} else if full {
		s.cut(s.quietestPoint())
	}
	if !s.open {
		s.drop(max(len(s.frames)-preRoll, 0))
	}
}

func (s *Segmenter) judge(pcm *[frameSamples]int16) frame {
	f := frame{amplitude: amplitudeOf(pcm[:])}
	switch {
	case f.amplitude >= silentAmplitude:
		s.silent, f.probability = 0, float64(s.detector.Probability(pcm))
	case s.silent < restFrames:
		s.silent++
		s.detector.Probability(pcm) // it must hear the gaps between syllables
	default:
		s.detector = vad.Detector{}
	}
	return f
}

// end emits the open utterance, if any, with its post-roll.
func (s *Segmenter) end() {
	if s.open {
		s.cut(len(s.frames) - max(s.quiet-postRoll, 0))
		s.open, s.speech, s.quiet = false, false, 0
	}
}

// quietestPoint returns the frame, among the last cutFrames, with the least speech around it. In steady speech, that is
// the least energy; in noise, the probability shows the pauses better.
func (s *Segmenter) quietestPoint() (best int) {
	const reach = 1 // frames on each side, so that a stop consonant is not taken for a pause
	least := math.Inf(1)
	for i := len(s.frames) - cutFrames; i < len(s.frames)-minRest; i++ {
		var sum float64
		for _, f := range s.frames[i-reach : i+reach+1] {
			sum += f.amplitude * f.probability
		}
		if sum <= least {
			best, least = i, sum
		}
	}
	return best
}

// cut removes the first n frames, and emits them if they are speech.
func (s *Segmenter) cut(n int) {
	if s.speech {
		pcm := slices.Clone(s.pcm[:n*frameSamples])
		s.emit(Utterance{Start: s.start, PCM: pcm})
	}
	s.drop(n)
}

func (s *Segmenter) drop(n int) {
	s.start += time.Duration(n) * frameDuration
	s.pcm, s.frames = slices.Delete(s.pcm, 0, n*frameSamples), slices.Delete(s.frames, 0, n)
}

func amplitudeOf(pcm []int16) float64 {
	var energy float64
	for _, sample := range pcm {
		energy += float64(sample) * float64(sample)
	}
	return math.Sqrt(energy/float64(len(pcm))) / math.MaxInt16
}
