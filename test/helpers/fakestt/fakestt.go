// Package fakestt is a fake speech-to-text service, with a generator for the audio that it recognizes. A phrase carries a
// tone, and its text is the tone's frequency.
package fakestt

import (
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/api/wire"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/caption/utterance"
	"hubbub/sfu/codec"
	"hubbub/signaling/client"
)

// Say sends audio through a microphone in real time, with audio levels. It may be called on any goroutine.
func Say(t testing.TB, m *client.Media, pcm []float32) {
	encoder, next := codec.NewMonoEncoder(utterance.Rate, 32_000), time.Now()
	for frame := range slices.Chunk(pcm[:len(pcm)/frameSamples*frameSamples], frameSamples) {
		var energy float64
		for _, sample := range frame {
			energy += float64(sample*sample) / frameSamples
		}
		level := uint8(min(-10*math.Log10(energy), 127))
		packet, err := encoder.Encode(frame)
		next = next.Add(codec.FrameDuration)
		time.Sleep(time.Until(next))
		if !assert.NoError(t, err) ||
			!assert.NoError(t, m.Send(client.Frame{Payload: packet, Level: level, Voice: level < 50})) {
			return
		}
	}
}

// Engine is a speech-to-text service. It is safe for concurrent use.
type Engine struct {
	mu    sync.Mutex
	heard []string
	forms []url.Values
	fault http.HandlerFunc
}

// Settings returns the settings of a server that uses the Engine, without a network.
func (e *Engine) Settings() stt.Settings {
	return stt.Settings{URL: "http://stt.invalid", Model: "tones", Concurrency: 4, Transport: e}
}

// Heard returns the texts of all requests so far, including those that failed.
func (e *Engine) Heard() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.heard)
}

// Fields returns a form field of all requests so far, in the order of Heard.
func (e *Engine) Fields(name string) (values []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, form := range e.forms {
		values = append(values, form.Get(name))
	}
	return values
}

// Intercept lets fault handle the following requests, until it is called with nil. If fault writes nothing, the Engine
// responds afterwards.
func (e *Engine) Intercept(fault http.HandlerFunc) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.fault = fault
}

// RoundTrip implements http.RoundTripper.
func (e *Engine) RoundTrip(r *http.Request) (*http.Response, error) {
	file, _, err := r.FormFile("file")
	if err != nil {
		return nil, err
	}
	wave, err := io.ReadAll(file)
	if err != nil {
		return nil, err
	}
	text := recognize(FromWave(wave))
	e.mu.Lock()
	e.heard, e.forms = append(e.heard, text), append(e.forms, r.MultipartForm.Value)
	fault := e.fault
	e.mu.Unlock()
	w := httptest.NewRecorder()
	if fault != nil {
		fault(w, r)
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	if w.Code == http.StatusOK && w.Body.Len() == 0 {
		wire.WriteJSON(w, http.StatusOK, map[string]string{"text": " " + text + "\n"}) // as whisper.cpp pads it
	}
	return w.Result(), nil
}
