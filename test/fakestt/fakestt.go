// Package fakestt is a fake speech-to-text service, with a generator for the audio that it recognizes. A phrase is a
// tone with the envelope of syllables, and its text is the tone's frequency.
package fakestt

import (
	"encoding/binary"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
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

const frameSamples = utterance.Rate / 50

// Phrase returns four syllables a second. The frequency should be a multiple of 100 Hz, up to 2,000.
func Phrase(frequency float64, d time.Duration) []float32 {
	pcm := Tone(frequency, d)
	for i := range pcm {
		pcm[i] *= float32(math.Abs(math.Sin(4 * math.Pi * float64(i) / utterance.Rate)))
	}
	return pcm
}

// Tone returns a steady sound.
func Tone(frequency float64, d time.Duration) []float32 {
	pcm := Silence(d)
	for i := range pcm {
		pcm[i] = float32(0.3 * math.Sin(2*math.Pi*frequency*float64(i)/utterance.Rate))
	}
	return pcm
}

// Silence returns digital silence.
func Silence(d time.Duration) []float32 { return make([]float32, d*utterance.Rate/time.Second) }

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
	e.heard = append(e.heard, text)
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

// FromWave reads a 16-bit mono WAV file with the plain header of 44 bytes.
func FromWave(wave []byte) []float32 { return FromRaw(wave[44:]) }

// FromRaw reads 16-bit little-endian PCM.
func FromRaw(raw []byte) []float32 {
	pcm := make([]float32, len(raw)/2)
	for i := range pcm {
		pcm[i] = float32(int16(binary.LittleEndian.Uint16(raw[2*i:]))) / math.MaxInt16
	}
	return pcm
}

// recognize returns the frequencies that are loud in any frame, in order of appearance, such as "400 700".
func recognize(pcm []float32) string {
	var words []string
	for frame := range slices.Chunk(pcm, frameSamples) {
		for frequency := 100; frequency <= 2000; frequency += 100 {
			var re, im float64
			for i, sample := range frame {
				sin, cos := math.Sincos(2 * math.Pi * float64(frequency*i) / utterance.Rate)
				re, im = re+float64(sample)*cos, im+float64(sample)*sin
			}
			if word := strconv.Itoa(frequency); 2*math.Hypot(re, im)/frameSamples > 0.15 &&
				!slices.Contains(words, word) {
				words = append(words, word)
			}
		}
	}
	return strings.Join(words, " ")
}
