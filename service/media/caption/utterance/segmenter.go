// Package utterance cuts one speaker's audio into utterances, and leaves out silence, clicks and sustained sounds, for
// which speech-to-text models invent sentences. It does no I/O.
package utterance

import (
	"math"
	"slices"
	"time"
)

// Rate is the sample rate, which is that of Whisper and most other models.
const Rate = 16_000

// EndPause is the silence that ends an utterance.
const EndPause = 600 * time.Millisecond

// Audio is judged in frames.
const (
	frameDuration = 20 * time.Millisecond
	frameSamples  = Rate / 50

	endFrames = int(EndPause / frameDuration)
	// margin is kept before and after the voice, for soft consonants.
	margin = int(200 * time.Millisecond / frameDuration)
	// An utterance that reaches maxFrames is cut at the quietest point of its last cutFrames.
	maxFrames = int(8 * time.Second / frameDuration)
	cutFrames = int(3 * time.Second / frameDuration)
	// floorFrames is the window in which the quietest frame gives the noise floor.
	floorFrames = int(3 * time.Second / frameDuration)
)

// A frame has voice if its RMS amplitude exceeds all of these.
const (
	minAmplitude = 0.0018 // -55 dBFS
	aboveFloor   = 2.5    // 8 dB
	belowPeak    = 0.018  // -35 dB, so that reverberation and breath do not prolong an utterance
)

// Utterance is a stretch of speech.
type Utterance struct {
	Start time.Duration // since the beginning of the stream
	PCM   []int16       // mono, at Rate
	// Confidence is the mean probability, from 0 to 1, that its voiced frames are speech.
	Confidence float64
}

// Duration returns the length of the audio.
func (u Utterance) Duration() time.Duration { return time.Duration(len(u.PCM)) * time.Second / Rate }

// frame describes frameSamples of audio.
type frame struct {
	amplitude float64 // RMS; 1 is full scale
	voiced    bool
}

// Segmenter finds the utterances of one stream. It is not safe for concurrent use.
type Segmenter struct {
	emit func(Utterance)

	start  time.Duration // of pcm
	pcm    []int16       // the frames, and an incomplete one
	frames []frame       // of the open utterance, or the margin before the next
	open   bool
	quiet  int     // frames since the last with voice
	peak   float64 // of the open utterance

	recent [floorFrames]float64 // a ring of amplitudes
	next   int
}

// NewSegmenter returns a Segmenter that calls emit with each utterance, which emit may retain.
func NewSegmenter(emit func(Utterance)) *Segmenter { return &Segmenter{emit: emit} }

// Position returns the duration of the stream so far.
func (s *Segmenter) Position() time.Duration { return s.start + Utterance{PCM: s.pcm}.Duration() }

// Pause returns how long the open utterance has had no voice.
func (s *Segmenter) Pause() time.Duration { return time.Duration(s.quiet) * frameDuration }

// Speaking reports whether an utterance is in progress, and returns its Start.
func (s *Segmenter) Speaking() (start time.Duration, ok bool) { return s.start, s.open }

// Write adds audio at Rate, with a nominal range of -1 to 1.
func (s *Segmenter) Write(pcm []float32) {
	for _, sample := range pcm {
		s.add(int16(min(max(sample, -1), 1)*math.MaxInt16), true)
	}
}

// Skip adds a period without audio, such as a pause in transmission or a lost packet.
func (s *Segmenter) Skip(d time.Duration) {
	const sample = time.Second / Rate
	for ; d >= sample && (s.open || d <= frameDuration*time.Duration(margin)); d -= sample {
		s.add(0, false)
	}
	if d >= sample {
		s.Flush()
		s.start += d
	}
}

// Flush ends the open utterance, if any.
func (s *Segmenter) Flush() {
	if s.open {
		s.cut(len(s.frames) - max(s.quiet-margin, 0))
	}
	s.start, s.pcm, s.frames = s.Position(), s.pcm[:0], s.frames[:0]
	s.open, s.quiet, s.peak = false, 0, 0
}

// add appends a sample. Only received audio says something about the noise floor.
func (s *Segmenter) add(sample int16, received bool) {
	s.pcm = append(s.pcm, sample)
	if len(s.pcm) < (len(s.frames)+1)*frameSamples {
		return
	}
	f := frame{amplitude: amplitudeOf(s.pcm[len(s.pcm)-frameSamples:])}
	if received {
		s.recent[s.next], s.next = f.amplitude, (s.next+1)%floorFrames
	}
	f.voiced = f.amplitude > max(minAmplitude, aboveFloor*slices.Min(s.recent[:]), belowPeak*s.peak)
	s.frames = append(s.frames, f)
	switch {
	case f.voiced:
		s.open, s.quiet, s.peak = true, 0, max(s.peak, f.amplitude)
	case s.open:
		s.quiet++
	default:
		s.drop(max(len(s.frames)-margin, 0))
	}
	if s.quiet >= endFrames {
		s.Flush()
	} else if len(s.frames) >= maxFrames {
		s.cut(s.quietestPoint())
	}
}

// quietestPoint returns the frame, among the last cutFrames, with the least energy around it.
func (s *Segmenter) quietestPoint() (best int) {
	const reach = 2 // frames on each side, so that a stop consonant is not taken for a pause
	least := math.Inf(1)
	for i := len(s.frames) - cutFrames; i < len(s.frames)-reach; i++ {
		var sum float64
		for _, f := range s.frames[i-reach : i+reach+1] {
			sum += f.amplitude
		}
		if sum <= least {
			best, least = i, sum
		}
	}
	return best
}

// cut removes the first n frames, and emits them if they are speech.
func (s *Segmenter) cut(n int) {
	if isSpeech(s.frames[:n]) {
		s.emit(Utterance{Start: s.start, PCM: slices.Clone(s.pcm[:n*frameSamples]), Confidence: 1})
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
