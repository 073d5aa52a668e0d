package doctor

import (
	"context"

	"hubbub/internal/redact"
	"hubbub/service/media/caption/stt"
)

// checkSpeech sends a second of silence to the speech-to-text service.
func (d *Doctor) checkSpeech(ctx context.Context, r *result) error {
	if d.Require("transcribe-url", "transcribe-key", "transcribe-model") != nil {
		return r.skip("the service's settings are not known")
	}
	r.Summary = d.Settings.TranscribeModel + " at " + redact.URL(d.Settings.TranscribeURL)
	if err := stt.Try(ctx, d.Settings.Transcription()); err != nil {
		r.warn("speech_failed", "The speech-to-text service transcribes nothing.",
			"Check that it runs, and that it knows the key and the model in --transcribe-model.", err.Error())
	}
	return nil
}
