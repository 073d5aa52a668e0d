// Package stt is the client of the operator's speech-to-text service, which implements OpenAI's
// POST /v1/audio/transcriptions. Each request has one utterance as a WAV file.
package stt

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"golang.org/x/time/rate"

	"hubbub/internal/quota"
	"hubbub/internal/redact"
	"hubbub/internal/retry"
	"hubbub/internal/task"
	"hubbub/service/media/caption/utterance"
)

const (
	// attempts and firstBackoff are the defaults of OpenAI's own clients (openai-python, _constants.py).
	attempts       = 3
	firstBackoff   = 500 * time.Millisecond
	maxRetryAfter  = time.Minute
	requestTimeout = time.Minute
	// maxWaiting limits the requests that wait for a permit.
	maxWaiting = 256
	// A background request waits up to maxYield for a moment without live requests.
	maxYield, yieldInterval = 5 * time.Second, 100 * time.Millisecond
)

// ErrBusy means that a request was not sent, because too many others were ahead of it.
var ErrBusy = errors.New("too many transcription requests are waiting")

// Settings are the operator's choices. Without a URL, transcription is off.
type Settings struct {
	URL      string // see Endpoint
	Key      string
	Model    string
	Language string // ISO 639-1, unless the Hints have one; empty: the service decides
	// Concurrency limits the simultaneous requests of this node.
	Concurrency int
	// Quota limits the audio that this node sends in a day, and UserQuota that of one user or address. 0 is unlimited.
	Quota, UserQuota time.Duration
	// Transport replaces the default in tests.
	Transport http.RoundTripper
}

// Endpoint returns the URL to post to. address is a host, a base URL such as https://api.openai.com/v1, or the
// endpoint itself, which whisper.cpp calls /inference.
func Endpoint(address string) (string, error) {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", fmt.Errorf("expected an address such as http://127.0.0.1:8000/v1 but got %q",
			redact.Malformed(address))
	}
	switch path := strings.TrimSuffix(u.Path, "/"); {
	case path == "":
		u.Path = "/v1/audio/transcriptions"
	case strings.HasSuffix(path, "/transcriptions"), strings.HasSuffix(path, "/inference"):
		u.Path = path
	default:
		u.Path = path + "/audio/transcriptions"
	}
	return u.String(), nil
}

// Engine sends utterances to the service. It is safe for concurrent use.
type Engine struct {
	settings Settings
	endpoint string
	client   *http.Client
	queue    *quota.FairQueue
	quota    audioQuota
	live     atomic.Int32 // calls of Transcribe in progress

	support    support
	whisperCpp whisperCpp

	requests      *prometheus.CounterVec
	audio         prometheus.Counter
	durations     prometheus.Histogram
	log           *slog.Logger
	logLimit      rate.Sometimes
	quotaLogLimit rate.Sometimes

	mu          sync.Mutex
	pausedUntil time.Time // by a Retry-After header
}

// New returns nil unless s has a valid URL. It registers the metrics in either case.
func New(s Settings, metrics prometheus.Registerer, log *slog.Logger) *Engine {
	factory := promauto.With(metrics)
	e := &Engine{
		settings:      s,
		queue:         quota.NewFairQueue(max(s.Concurrency, 1), maxWaiting),
		quota:         newAudioQuota(s),
		log:           log,
		logLimit:      rate.Sometimes{Interval: time.Minute},
		quotaLogLimit: rate.Sometimes{Interval: time.Hour},
		// A redirect would take the audio to a host that the operator has not named.
		client: &http.Client{
			Transport:     s.Transport,
			Timeout:       requestTimeout,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
		requests: factory.NewCounterVec(prometheus.CounterOpts{
			Namespace: "hubbub",
			Name:      "transcription_requests_total",
			Help:      "Requests to the speech-to-text service, by outcome: ok or failed.",
		}, []string{"outcome"}),
		audio: factory.NewCounter(prometheus.CounterOpts{
			Namespace: "hubbub",
			Name:      "transcription_audio_seconds_total",
			Help:      "Audio that the speech-to-text service has transcribed.",
		}),
		durations: factory.NewHistogram(prometheus.HistogramOpts{
			Namespace: "hubbub",
			Name:      "transcription_duration_seconds",
			Help:      "Response time of the speech-to-text service.",
			Buckets:   prometheus.ExponentialBuckets(0.125, 2, 9),
		}),
	}
	e.requests.WithLabelValues("ok")
	e.requests.WithLabelValues("failed")
	var err error
	if e.endpoint, err = Endpoint(s.URL); err != nil {
		return nil
	}
	return e
}

// Transcribe returns the words of an utterance, or "" if it has none. pcm is mono at utterance.Rate. Waiting requests
// are served fairly by key, whose quota is charged; the error is a *QuotaError if that is used up. A transient failure is
// retried while ctx allows it.
func (e *Engine) Transcribe(ctx context.Context, key quota.Key, pcm []int16, hints Hints) (string, error) {
	e.live.Add(1)
	defer e.live.Add(-1)
	return e.transcribe(ctx, key, pcm, hints)
}

// TranscribeInBackground is like Transcribe, but lets live captions go first.
func (e *Engine) TranscribeInBackground(ctx context.Context, key quota.Key, pcm []int16, hints Hints) (string, error) {
	for waited := time.Duration(0); e.live.Load() > 0 && waited < maxYield; waited += yieldInterval {
		if err := task.Sleep(ctx, yieldInterval); err != nil {
			return "", err
		}
	}
	return e.transcribe(ctx, key, pcm, hints)
}

// Try has the service transcribe a second of silence, once, and returns its error.
func Try(ctx context.Context, s Settings) error {
	e := New(s, nil, slog.New(slog.DiscardHandler))
	if e == nil {
		_, err := Endpoint(s.URL)
		return err
	}
	defer e.client.CloseIdleConnections()
	_, err := e.recognize(ctx, make([]int16, utterance.Rate), Hints{})
	return err
}

// CheckQuota returns a *QuotaError unless a key's quota has room for some audio. It does not block.
func (e *Engine) CheckQuota(key quota.Key, audio time.Duration) error {
	refund, err := e.quota.charge(key, audio)
	if err == nil {
		refund()
	}
	return err
}

func (e *Engine) transcribe(ctx context.Context, key quota.Key, pcm []int16, hints Hints) (string, error) {
	refund, err := e.quota.charge(key, durationOf(pcm))
	if err != nil {
		e.quotaLogLimit.Do(func() {
			e.log.Warn("transcription quota used up", "user", key.User, "network", key.Network,
				"hint", "see --transcribe-quota and --transcribe-user-quota")
		})
		return "", err
	}
	text, err := e.sendWithRetries(ctx, key, pcm, hints)
	// The service may bill a request that was given up while it worked on it.
	if errors.Is(err, ErrBusy) || err != nil && ctx.Err() == nil {
		refund()
	}
	return text, err
}

func (e *Engine) sendWithRetries(ctx context.Context, key quota.Key, pcm []int16, hints Hints) (string, error) {
	for attempt := 1; ; attempt++ {
		text, err := e.attempt(ctx, key, pcm, hints)
		if err == nil || attempt == attempts || ctx.Err() != nil || !isTransient(err) {
			return text, err
		}
		if task.Sleep(ctx, retry.Jitter(retry.Backoff(attempt, firstBackoff, maxRetryAfter))) != nil {
			return "", err
		}
	}
}

func (e *Engine) attempt(ctx context.Context, key quota.Key, pcm []int16, hints Hints) (string, error) {
	done, ok := e.queue.Acquire(ctx, key)
	if !ok {
		return "", ErrBusy
	}
	defer done()
	if task.Sleep(ctx, e.pause(0)) != nil {
		return "", ErrBusy
	}
	text, err := e.recognize(ctx, pcm, hints)
	if errors.Is(ctx.Err(), context.Canceled) {
		return "", ctx.Err() // nobody needs the text any more
	}
	if err != nil {
		if refused, ok := errors.AsType[*ResponseError](err); ok {
			e.pause(refused.retryAfter)
		}
		e.logLimit.Do(func() {
			e.log.Warn("speech-to-text request failed", "url", redact.URL(e.endpoint), "model", e.settings.Model,
				"err", err)
		})
		return "", err
	}
	return text, nil
}

// pause holds back all requests for at least d, and returns how long they are held back.
func (e *Engine) pause(d time.Duration) time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := time.Now()
	if until := now.Add(d); until.After(e.pausedUntil) {
		e.pausedUntil = until
	}
	return e.pausedUntil.Sub(now)
}
