package speechcorpus

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io/fs"
	"math"
	"math/rand/v2"
	"path"
	"slices"

	"hubbub/sfu/codec/g722"
)

// Folders of Debian's packages, whose copyright files have the details.
const (
	// asterisk-core-sounds-*-g722: Allison Smith and June Wallack (CC BY-SA 3.0), Carlo Flora and Maxim (CC BY 3.0).
	prompts = "usr/share/asterisk/sounds/"
	// asterisk-moh-opsound-g722: Macroform, Manolo Camp and Reno Project (CC BY-SA 3.0).
	music = "usr/share/asterisk/moh/"
	// pocketsphinx-testdata: Carnegie Mellon University (BSD), with readings from LibriVox.
	sphinx = "usr/share/pocketsphinx/test/data/"
	// codec2-examples: David Rowe (LGPL 2.1).
	codec2 = "usr/share/codec2/"
	// bucklespring-data: the keys of an IBM Model M (GPL 2 or later).
	keys = "usr/share/buckle/wav/"
)

// Split names the recordings of one half of the corpus. The halves share no speaker, music, key or seed.
type Split struct {
	seed         uint64
	voices       []string // each is picked equally often
	words, music []string
	keys         string
}

// Tuning is the half on which thresholds are chosen.
func Tuning() Split {
	return Split{
		seed: 1,
		voices: []string{
			prompts + "en_*/conf-*.g722", prompts + "it_*/conf-*.g722",
			sphinx + "cards/*.wav", codec2 + "wav/hts?a.wav",
		},
		words: []string{prompts + "en_*/digits/?.g722", prompts + "it_*/digits/?.g722"},
		music: []string{music + "macroform-*.g722"},
		keys:  keys + "[01]*.wav",
	}
}

// HeldOut is the half whose scores are published.
func HeldOut() Split {
	return Split{
		seed: 2,
		voices: []string{
			prompts + "fr_*/conf-*.g722", prompts + "ru_*/conf-*.g722",
			sphinx + "librivox/*.wav", codec2 + "wav/?orig.wav", codec2 + "raw/speech_orig_16k.wav",
		},
		words: []string{prompts + "fr_*/digits/?.g722", prompts + "ru_*/digits/?.g722"},
		music: []string{music + "manolo_*.g722", music + "reno_*.g722"},
		keys:  keys + "[23]*.wav",
	}
}

// recordings are groups of audio files.
type recordings [][][]float32

// load reads the files that match each pattern as one group.
func load(root fs.FS, patterns ...string) (recordings, error) {
	groups := make(recordings, len(patterns))
	for i, pattern := range patterns {
		names, _ := fs.Glob(root, pattern) // the patterns are valid
		if len(names) == 0 {
			return nil, fmt.Errorf("%s: %w", pattern, fs.ErrNotExist)
		}
		for _, name := range names {
			content, err := fs.ReadFile(root, name)
			if err != nil {
				return nil, err
			}
			groups[i] = append(groups[i], decode(path.Ext(name), content))
		}
	}
	return groups, nil
}

// decode reads G.722, or a 16-bit mono WAV file.
func decode(extension string, content []byte) (pcm []float32) {
	if extension == ".wav" {
		_, data, _ := bytes.Cut(content, []byte("data"))
		size := min(int(binary.LittleEndian.Uint32(data)), len(data)-4)
		return resample(fromRaw(data[4:][:size]), int(binary.LittleEndian.Uint32(content[24:])))
	}
	for _, sample := range new(g722.Decoder).Decode(nil, content) {
		pcm = append(pcm, float32(sample)/-math.MinInt16)
	}
	return pcm
}

// excerpt returns a copy of a recording, or of a part of it if it has more than n samples.
func (groups recordings) excerpt(r *rand.Rand, n int) []float32 {
	pcm := pick(r, pick(r, groups...)...)
	n = min(n, len(pcm))
	return slices.Clone(pcm[r.IntN(len(pcm)-n+1):][:n])
}

// babble is a Noise of eight voices at once.
func (groups recordings) babble(r *rand.Rand, n int) []float32 {
	pcm := make([]float32, n)
	for range 8 {
		var voice []float32
		for len(voice) < n+Rate {
			voice = append(voice, groups.excerpt(r, n)...)
		}
		Mix(pcm, voice[r.IntN(Rate):], 0)
	}
	return pcm
}

// typing is a Noise of keystrokes.
func (groups recordings) typing(r *rand.Rand, n int) []float32 {
	pcm := make([]float32, n)
	for at := 0; at < n; at += int(between(r, 0.04, 0.2) * Rate) {
		Mix(pcm[at:], groups.excerpt(r, n), between(r, -6, 0))
	}
	return pcm
}
