package utterance

import (
	"slices"
	"time"
)

const (
	// minRun is the shortest unbroken sound that can be a syllable. Clicks and keystrokes are shorter.
	minRun = int(120 * time.Millisecond / frameDuration)
	// A sound is steady, like a beep or a hum, if steadyShare of its frames are within steadyRange of its median.
	steadyShare, steadyRange = 0.8, 0.1
	// From phraseFrames on, speech has dips between its syllables: at least dipShare of its frames are below dipDepth
	// times its mean. Most music has not. This is the "low-energy frames" feature of speech/music discriminators.
	phraseFrames       = int(1500 * time.Millisecond / frameDuration)
	dipShare, dipDepth = 0.1, 0.6
)

// isSpeech judges a sound by its envelope. In doubt it says yes, since a missing caption is worse than a wrong one.
func isSpeech(frames []frame) bool {
	var first, end, run, longest int
	for i, f := range frames {
		if !f.voiced {
			run = 0
			continue
		}
		if end == 0 {
			first = i
		}
		end, run = i+1, run+1
		longest = max(longest, run)
	}
	if longest < minRun {
		return false
	}
	amplitudes := make([]float64, 0, end-first)
	var sum float64
	for _, f := range frames[first:end] {
		amplitudes = append(amplitudes, f.amplitude)
		sum += f.amplitude
	}
	slices.Sort(amplitudes)
	shareBelow := func(amplitude float64) float64 {
		n, _ := slices.BinarySearch(amplitudes, amplitude)
		return float64(n) / float64(len(amplitudes))
	}
	median, mean := amplitudes[len(amplitudes)/2], sum/float64(len(amplitudes))
	if shareBelow(median*(1+steadyRange))-shareBelow(median*(1-steadyRange)) >= steadyShare {
		return false
	}
	return len(amplitudes) < phraseFrames || shareBelow(mean*dipDepth) >= dipShare
}
