package stt

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
)

type handlerTransport http.HandlerFunc

func (h handlerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h(w, r)
	return w.Result(), nil
}

func newEngine(log io.Writer, serve http.HandlerFunc) *Engine {
	settings := Settings{
		URL:         "https://stt.invalid/v1",
		Key:         "sk-secret",
		Model:       "whisper-1",
		Language:    "zh",
		Concurrency: 2,
		Transport:   handlerTransport(serve),
	}
	return New(settings, prometheus.NewRegistry(), slog.New(slog.NewTextHandler(log, nil)))
}

func TestEndpoint(t *testing.T) {
	for address, want := range map[string]string{
		"http://h:8000":       "http://h:8000/v1/audio/transcriptions",
		"https://h/v1/":       "https://h/v1/audio/transcriptions",
		"https://h/openai/v1": "https://h/openai/v1/audio/transcriptions",
		"https://h/v1/audio/transcriptions?api=v2": "https://h/v1/audio/transcriptions?api=v2",
		"http://h:8080/inference":                  "http://h:8080/inference",
		"h:8000":                                   "",
		"":                                         "",
	} {
		got, err := Endpoint(address)
		assert.Equal(t, want, got, address)
		assert.Equal(t, want == "", err != nil, address)
	}
}

func TestRequestIsAnOpenAIForm(t *testing.T) {
	text, err := newEngine(io.Discard, func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "Bearer sk-secret", r.Header.Get("Authorization"))
		assert.Equal(t, []string{"whisper-1", "zh", "verbose_json"},
			[]string{r.FormValue("model"), r.FormValue("language"), r.FormValue("response_format")})
		if file, header, err := r.FormFile("file"); assert.NoError(t, err) {
			content, _ := io.ReadAll(file)
			assert.Equal(t, "speech.wav", header.Filename)
			// As Python's wave module writes it.
			assert.Equal(
				t,
				"RIFF(\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x80>\x00\x00\x00}\x00\x00\x02\x00\x10\x00data\x04\x00\x00\x00\x01\x00\xff\xff",
				string(content),
			)
		}
		_, _ = io.WriteString(w, `{"text":" 你好\n","usage":{"type":"duration","seconds":1}}`)
	}).Transcribe(t.Context(), quota.Key{}, []int16{1, -1}, Hints{})
	require.NoError(t, err)
	require.Equal(t, "你好", text)
}

func TestErrorsAreRetriedAsOpenAIClientsDo(t *testing.T) {
	for name, c := range map[string]struct {
		status           int
		retryAfter, body string
		requests         int
		logged           string
		rejected         bool
	}{
		"rate limit":       {429, "7", `{"error":{"message":"Rate limit reached","code":"rate_limit_exceeded"}}`, 3, "Rate limit reached", false},
		"budget exhausted": {429, "", `{"error":{"message":"You exceeded your current quota","code":"insufficient_quota"}}`, 1, "current quota", false},
		"wrong key":        {401, "", `{"error":{"message":"Incorrect API key provided: sk-secret","code":"invalid_api_key"}}`, 1, "Incorrect API key", false},
		"too short":        {400, "", `{"error":{"message":"Audio file is too short.","code":"audio_too_short"}}`, 1, "too short", true},
		"too large":        {413, "", `<html>Request Entity Too Large</html>`, 1, "status 413", true},
		"unknown model":    {404, "", `{"detail":"Model not found"}`, 1, "Model not found", false},
		"overloaded":       {503, "", `{"error":{"message":"The engine is currently overloaded","code":null}}`, 3, "overloaded", false},
		"error with a 200": {200, "", `{"error":"failed to read audio data"}`, 1, "failed to read audio data", false},
		"text, not JSON":   {200, "", `private words`, 1, "not JSON", false},
		"redirect":         {307, "", ``, 1, "status 307", false},
		"endless response": {200, "", `{"text":"` + strings.Repeat("a", maxResponse) + `"}`, 1, "not JSON", false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log strings.Builder
				var times []time.Time
				_, err := newEngine(&log, func(w http.ResponseWriter, _ *http.Request) {
					times = append(times, time.Now())
					w.Header().Set("Retry-After", c.retryAfter)
					w.Header().Set("Location", "https://elsewhere.invalid/")
					w.WriteHeader(c.status)
					_, _ = io.WriteString(w, c.body)
				}).Transcribe(t.Context(), quota.Key{}, nil, Hints{})
				require.Error(t, err)
				require.Len(t, times, c.requests)
				require.Equal(t, c.rejected, IsRejected(err))
				require.Contains(t, log.String(), c.logged)
				require.Equal(t, 1, strings.Count(log.String(), "\n"), "the log is rate limited")
				require.NotRegexp(t, "sk-secret|private", log.String())
				if c.retryAfter != "" {
					require.Equal(t, 7*time.Second, times[1].Sub(times[0]))
				}
			})
		})
	}
}

func TestConcurrencyIsLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var served, busy atomic.Int32
		e := newEngine(io.Discard, func(w http.ResponseWriter, _ *http.Request) {
			served.Add(1)
			time.Sleep(time.Second)
			_, _ = io.WriteString(w, `{"text":"hello"}`)
		})
		ctx, cancel := context.WithTimeout(t.Context(), 1500*time.Millisecond)
		defer cancel()
		var all sync.WaitGroup
		for i := range 10 {
			all.Go(func() {
				if _, err := e.Transcribe(ctx, quota.Key{User: strconv.Itoa(i)}, nil, Hints{}); err != nil &&
					assert.ErrorIs(t, err, ErrBusy) {
					busy.Add(1)
				}
			})
		}
		all.Wait()
		require.Equal(t, []int32{4, 6}, []int32{served.Load(), busy.Load()})
	})
}

func TestCleanKeepsOnlyWords(t *testing.T) {
	long := make([]rune, MaxText+1)
	for i := range long {
		long[i] = '一' + rune(i*7)
	}
	for text, want := range map[string]string{
		" Hello,\n world.\n":     "Hello, world.",
		" [BLANK_AUDIO]":         "",
		"(upbeat music) ♪♪":      "",
		"♪ la la la ♪":           "",
		"（音乐）":                   "",
		"...":                    "",
		"[Music] Yes (I think).": "Yes (I think).",
		"a\u202eb\x00":           "ab",
		string(long):             string(long[:MaxText-1]) + "…",
	} {
		assert.Equal(t, want, clean(text), text)
	}
}
