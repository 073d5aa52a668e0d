package stt

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// refusalTTL is how long an option that the service has refused is left out. The service may be upgraded meanwhile.
const refusalTTL = 10 * time.Minute

// option is an optional field of a request. Services differ in which they accept: OpenAI's gpt-4o-transcribe and
// some models on vLLM refuse verbose_json (vllm/entrypoints/speech_to_text), and each model has its own languages.
type option struct{ field, value string }

const formatField, languageField, promptField = "response_format", "language", "prompt"

// key identifies what a service accepts or refuses. That is any prompt or none.
func (o option) key() option {
	if o.field == promptField {
		o.value = ""
	}
	return o
}

// support is what the service is known to accept. The zero value is ready to use. It is safe for concurrent use.
type support struct {
	mu       sync.Mutex
	accepted map[option]bool
	refused  map[option]time.Time
}

// usable returns the options that have a value and were not refused lately.
func (s *support) usable(options ...option) []option {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(options, func(o option) bool {
		at, refused := s.refused[o.key()]
		return o.value == "" || refused && time.Since(at) < refusalTTL
	})
}

// suspects returns the options that may have caused an error: those that it names, or else the first that has never
// worked. An unexplained server error is often transient, so it never costs the prompt.
func (s *support) suspects(err error, sent []option) []option {
	refused, ok := errors.AsType[*ResponseError](err)
	if !ok || !slices.Contains([]int{
		http.StatusOK, http.StatusBadRequest, http.StatusUnsupportedMediaType, http.StatusUnprocessableEntity,
		http.StatusInternalServerError, http.StatusNotImplemented,
	}, refused.Status) {
		return nil
	}
	message := strings.ToLower(refused.message)
	named := slices.DeleteFunc(slices.Clone(sent), func(o option) bool {
		return !strings.Contains(message, o.field) && (o.field != formatField || !strings.Contains(message, o.value))
	})
	if len(named) > 0 || refused.Status == http.StatusOK || strings.HasPrefix(refused.code, "audio_") {
		return named
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, o := range sent {
		if !s.accepted[o.key()] && (refused.Status != http.StatusInternalServerError || o.field != promptField) {
			return []option{o}
		}
	}
	return nil
}

// lasting returns those of the suspects that later requests should leave out too. Speaches answers an unknown language
// with a bare server error, but so does any service that has a bad moment.
func lasting(err error, suspects []option) []option {
	refused, ok := errors.AsType[*ResponseError](err)
	isUnexplained := ok && refused.Status == http.StatusInternalServerError &&
		!strings.Contains(strings.ToLower(refused.message), languageField)
	return slices.DeleteFunc(slices.Clone(suspects), func(o option) bool {
		return isUnexplained && o.field == languageField
	})
}

// learn records that a request succeeded with some options, as soon as others were left out.
func (s *support) learn(accepted, refused []option) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.accepted == nil {
		s.accepted, s.refused = make(map[option]bool), make(map[option]time.Time)
	}
	for _, o := range accepted {
		s.accepted[o.key()] = true
	}
	for _, o := range refused {
		if o.field != promptField || !s.accepted[o.key()] { // one room's prompt must not cost all rooms theirs
			s.refused[o.key()] = time.Now()
		}
	}
}
