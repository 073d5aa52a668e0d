package stt

import (
	"sync/atomic"
	"time"
)

// Whisper encodes a window of 30 s, or 1,500 frames, however short the audio is. Half of it takes less than half the
// time. It is a little less accurate, and much smaller windows cause loops (ggml-org/whisper.cpp, issues 1855 and 1951),
// so only a service that takes longer than slowResponse gets it.
const (
	halfWindowFrames = "768"
	halfWindowAudio  = 10 * time.Second
	slowResponse     = time.Second
)

// whisperCpp adapts requests to whisper.cpp (examples/server/server.cpp), once a response has shown that it is the
// service. Others refuse its fields. It is safe for concurrent use.
type whisperCpp struct{ isDetected, isSlow atomic.Bool }

func (w *whisperCpp) observe(result transcription, took time.Duration) {
	switch {
	case result.DetectedLanguageProbability != nil:
		w.isDetected.Store(true) // that probability has cost time, so the duration says nothing
	case w.isDetected.Load() && took > slowResponse:
		w.isSlow.Store(true)
	}
}

// dropDoubt removes no_speech_prob. whisper.cpp reads it from logits that may be left from an earlier request (its pull
// request 3945), so it is near 0 for noise, and sometimes high for clear speech.
func (w *whisperCpp) dropDoubt(result transcription) {
	if w.isDetected.Load() {
		for i := range result.Segments {
			result.Segments[i].NoSpeechProb = 0
		}
	}
}

func (w *whisperCpp) addFields(fields map[string]string, audio time.Duration) {
	if w.isDetected.Load() {
		fields["no_language_probabilities"] = "true" // pull request 3328
	}
	if w.isSlow.Load() {
		// It would decode noise up to five more times, while every other request waits.
		fields["temperature_inc"] = "0"
	}
	if w.isSlow.Load() && audio <= halfWindowAudio {
		fields["audio_ctx"] = halfWindowFrames
	}
}
