// Package speechcorpus generates seeded clips of speech and noise, for scoring voice activity detection.
//
// Speech, music and keystrokes are public recordings, which scripts/fetch-speech-corpus downloads, and babble is mixed
// from that speech. All other noises are synthetic. Every clip has passed through Opus. No person has labelled
// anything: a frame counts as speech if, before noise is added, it is within 25 dB of the recording's loudest.
package speechcorpus

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"time"
)

const (
	sentenceClips, wordClips, noiseClips = 25, 60, 60

	maxSentence = 6 * time.Second
	roomTone    = -65 // dBFS
)

// Clip is audio at Rate.
type Clip struct {
	PCM    []float32
	Speech []bool // for each frame; nil in a clip of noise
}

// Condition is a set of similar clips.
type Condition struct {
	Name  string
	count int
	seed  [2]uint64
	clip  func(*rand.Rand) Clip
}

// WithCount returns the condition with another number of clips.
func (c Condition) WithCount(count int) Condition {
	c.count = count
	return c
}

// Clips generates the clips, which are the same each time.
func (c Condition) Clips() (clips []Clip, err error) {
	r := rand.New(rand.NewPCG(c.seed[0], c.seed[1]))
	for range c.count {
		clip := c.clip(r)
		if clip.PCM, err = throughOpus(clip.PCM); err != nil {
			return nil, err
		}
		clips = append(clips, clip)
	}
	return clips, nil
}

// Conditions reads the recordings below root. The error is fs.ErrNotExist if some are missing.
func (s Split) Conditions(root fs.FS) ([]Condition, error) {
	voices, voicesErr := load(root, s.voices...)
	words, wordsErr := load(root, s.words...)
	tunes, tunesErr := load(root, s.music...)
	strokes, strokesErr := load(root, s.keys)
	if err := errors.Join(voicesErr, wordsErr, tunesErr, strokesErr); err != nil {
		return nil, err
	}
	var all []Condition
	add := func(name string, count int, clip func(*rand.Rand) Clip) {
		all = append(all, Condition{name, count, [2]uint64{s.seed, uint64(len(all))}, clip})
	}
	add("speech/clean", sentenceClips, mixture{speech: voices}.clip)
	add("speech/faint", sentenceClips, mixture{speech: voices, gain: -22}.clip)
	add("speech/loss-10%", sentenceClips, mixture{speech: voices, loss: 0.1}.clip)
	add("speech/hum-0dB", sentenceClips, mixture{speech: voices, noise: Hum}.clip)
	add("speech/white-3dB", sentenceClips, mixture{speech: voices, noise: White, snr: 3}.clip)
	add("speech/pink-3dB", sentenceClips, mixture{speech: voices, noise: Pink, snr: 3}.clip)
	add("speech/fan-3dB", sentenceClips, mixture{speech: voices, noise: Fan, snr: 3}.clip)
	add("speech/babble-3dB", sentenceClips, mixture{speech: voices, noise: voices.babble, snr: 3}.clip)
	add("speech/music-3dB", sentenceClips, mixture{speech: voices, noise: tunes.excerpt, snr: 3}.clip)
	add("speech/telephone-3dB", sentenceClips, mixture{speech: voices, noise: Pink, snr: 3, telephone: true}.clip)
	add("word/clean", wordClips, mixture{speech: words}.clip)
	add("word/pink-3dB", wordClips, mixture{speech: words, noise: Pink, snr: 3}.clip)
	add("noise/breath", noiseClips, Noise(Breath).clip)
	add("noise/knocks", noiseClips, Noise(Knocks).clip)
	add("noise/tones", noiseClips, Noise(CallTones).clip)
	add("noise/keyboard", noiseClips, Noise(strokes.typing).clip)
	add("noise/steady", noiseClips, Noise(steady).clip)
	add("noise/music", noiseClips, Noise(tunes.excerpt).clip)
	add("noise/babble", sentenceClips, Noise(voices.babble).clip)
	add("word/late-3dB", sentenceClips, mixture{speech: words, noise: steady, snr: 3, wait: 15 * time.Second}.clip)
	add("noise/silence", noiseClips, quietRoom)
	return all, nil
}

// mixture describes clips of speech, at -32 to -20 dBFS plus a gain.
type mixture struct {
	speech    recordings
	noise     Noise   // throughout the clip, if not nil
	gain, snr float64 // dB
	loss      float64 // the share of frames that are silenced
	telephone bool
	wait      time.Duration
}

// clip has the wait and 1 to 4 s before the speech, and 1 s after it.
func (m mixture) clip(r *rand.Rand) Clip {
	band := func(pcm []float32) []float32 { return pcm }
	if m.telephone {
		band = telephoneBand
	}
	speech := band(m.speech.excerpt(r, samples(maxSentence)))
	lead := samples(m.wait)/FrameSamples + 50 + r.IntN(150)
	level, n := between(r, -32, -20)+m.gain, lead*FrameSamples+len(speech)+Rate
	pcm := Mix(make([]float32, n), Pink(r, n), roomTone)
	Mix(pcm[lead*FrameSamples:], speech, level)
	if m.noise != nil {
		Mix(pcm, band(m.noise(r, n)), level-m.snr)
	}
	for at := 0; at+FrameSamples <= n; at += FrameSamples {
		if r.Float64() < m.loss {
			clear(pcm[at:][:FrameSamples])
		}
	}
	labels, _ := active(speech)
	return Clip{PCM: pcm, Speech: append(make([]bool, lead), labels...)}
}

// quietRoom has 3.5 s of what a microphone picks up when nothing happens.
func quietRoom(r *rand.Rand) Clip {
	const n = Rate * 7 / 2
	return Clip{PCM: Mix(make([]float32, n), Pink(r, n), between(r, roomTone, -50))}
}

// clip has up to 3 s of the noise at -38 to -18 dBFS, after 0.5 s of a quiet room.
func (noise Noise) clip(r *rand.Rand) Clip {
	const lead, n = Rate / 2, Rate * 7 / 2
	pcm := Mix(make([]float32, n), Pink(r, n), roomTone)
	Mix(pcm[lead:], noise(r, n-lead), between(r, -38, -18))
	return Clip{PCM: pcm}
}
