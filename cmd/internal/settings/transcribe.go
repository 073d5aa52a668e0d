package settings

import (
	"fmt"
	"time"

	"golang.org/x/text/language"

	"hubbub/service/media/caption/stt"
)

const maxTranscribeConcurrency = 256

// Transcription returns the settings of the speech-to-text service.
func (s *Server) Transcription() stt.Settings {
	return stt.Settings{
		URL:         s.TranscribeURL,
		Key:         s.TranscribeKey,
		Model:       s.TranscribeModel,
		Language:    s.TranscribeLanguage,
		Concurrency: s.TranscribeConcurrency,
		Quota:       s.TranscribeQuota,
		UserQuota:   s.TranscribeUserQuota,
	}
}

func (s *Server) checkTranscribeURL() (err error) {
	if s.TranscribeURL != "" {
		_, err = stt.Endpoint(s.TranscribeURL)
	}
	return err
}

func (s *Server) checkTranscribeLanguage() error {
	if base, err := language.ParseBase(s.TranscribeLanguage); s.TranscribeLanguage != "" &&
		(err != nil || base.String() != s.TranscribeLanguage) {
		return fmt.Errorf("expected a lowercase ISO 639-1 code such as en or zh but got %q", s.TranscribeLanguage)
	}
	return nil
}

func (s *Server) checkTranscribeConcurrency() error {
	if s.TranscribeConcurrency < 1 || s.TranscribeConcurrency > maxTranscribeConcurrency {
		return fmt.Errorf("expected 1 to %d but got %d", maxTranscribeConcurrency, s.TranscribeConcurrency)
	}
	return nil
}

// checkTranscribeQuota refuses a quota that a single request might not fit into.
func checkTranscribeQuota(quota time.Duration) error {
	if quota != 0 && quota < time.Minute {
		return fmt.Errorf("expected 0 or at least 1m but got %s", quota)
	}
	return nil
}
