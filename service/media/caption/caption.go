// Package caption provides live captions (docs/use/captions.md, docs/operate/speech-to-text.md).
//
// Captions come from clients (methods.go), or from the operator's speech-to-text service. For that, each node decodes
// the microphones of its own participants separately (voice.go), cuts them into utterances, and sends these to the
// service (requests.go). Readers are promised a caption when speech begins, and get a gap if none comes (promise.go).
// The media workers only put packets into a bounded tap, so a slow service cannot affect audio.
package caption

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"hubbub/api/caller"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room/live"
	"hubbub/service/media/caption/stt"
	"hubbub/sfu"
)

const (
	// collectInterval is how often the taps are drained.
	collectInterval = 50 * time.Millisecond
	// maxVoices limits the people whom a node decodes at a time. A network or user may have as many as remain free.
	maxVoices = 100
)

// Config configures a Service.
type Config struct {
	// SeatOf returns the same seat with the methods of [Seat].
	SeatOf func(caller.Seat) Seat

	// Transcribe returns the words of an utterance, or "" if it has none. pcm is mono at utterance.Rate. It blocks until
	// ctx ends at the latest, and returns stt.ErrBusy if it is overloaded, or a *stt.QuotaError. If it is nil, captions
	// come only from clients.
	Transcribe func(ctx context.Context, key quota.Key, pcm []int16, hints stt.Hints) (string, error)
	Metrics    prometheus.Registerer
	Tasks      *task.Group
}

// Service implements live.Transcriber and the caption methods. It is safe for concurrent use.
type Service struct {
	cfg     Config
	voices  *quota.Pool
	dropped *prometheus.CounterVec
	delays  prometheus.Histogram

	starts    *quota.Limiter[roomNetwork]
	byUser    *quota.Limiter[string]
	byNetwork *quota.NetworkLimiter
	partials  *quota.Limiter[string] // by room

	begun chan struct{} // wakes the loop
	mu    sync.Mutex
	rooms []*transcribedRoom
}

type roomNetwork struct {
	room    string
	network netip.Prefix
}

// New starts a Service, which runs until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	metrics := promauto.With(cfg.Metrics)
	s := &Service{
		cfg: cfg, voices: quota.NewPool(maxVoices), begun: make(chan struct{}, 1),
		starts:    quota.NewLimiter[roomNetwork](startInterval, startBurst),
		byUser:    quota.NewLimiter[string](time.Second/captionsPerUser, 2*captionsPerUser),
		byNetwork: quota.NewNetworkLimiter(time.Second/captionsPerNetwork, 2*captionsPerNetwork),
		partials:  quota.NewLimiter[string](time.Second/partialsPerRoom, 2*partialsPerRoom),
		dropped: metrics.NewCounterVec(prometheus.CounterOpts{
			Namespace: "hubbub",
			Name:      "caption_dropped_utterances_total",
			Help: "Utterances without a live caption, by reason: the speech-to-text service was slow, failed or " +
				"found no words (unrecognized), or a quota was used up.",
		}, []string{"reason"}),
		delays: metrics.NewHistogram(prometheus.HistogramOpts{
			Namespace: "hubbub",
			Name:      "caption_delay_seconds",
			Help:      "Time from the end of an utterance to its live caption.",
			Buckets:   prometheus.ExponentialBuckets(0.5, 2, 7),
		}),
	}
	s.dropped.WithLabelValues(problemSlow)
	s.dropped.WithLabelValues(problemFailed)
	s.dropped.WithLabelValues(causeQuota)
	s.dropped.WithLabelValues(causeUnrecognized)
	metrics.NewGaugeFunc(
		prometheus.GaugeOpts{Namespace: "hubbub", Name: "caption_rooms", Help: "Rooms that this node is transcribing."},
		func() float64 { return float64(len(s.running())) },
	)
	if cfg.Transcribe != nil {
		cfg.Tasks.Loop(ctx, func() { s.run(ctx) })
	}
	return s
}

// Transcriber returns the value for live.Config.
func (s *Service) Transcriber() live.Transcriber {
	if s.cfg.Transcribe == nil {
		return nil
	}
	return s
}

// Begin implements live.Transcriber.
func (s *Service) Begin(t live.Transcription) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rooms = append(s.rooms, &transcribedRoom{
		Transcription: t, service: s, voices: make(map[source]*voice), lostAt: make(map[string]time.Time),
	})
	task.Wake(s.begun)
}

func (s *Service) running() []*transcribedRoom {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.rooms)
}

// run decodes all rooms on one goroutine, so that transcription takes at most one CPU. Beyond that, taps overflow, and
// those who lose audio get gaps.
func (s *Service) run(ctx context.Context) {
	for task.Sleep(ctx, collectInterval) == nil {
		rooms := s.running()
		for _, r := range rooms {
			if r.Context().Err() == nil {
				r.collect(time.Now())
			} else {
				s.end(r)
			}
		}
		if len(rooms) == 0 {
			select {
			case <-s.begun:
			case <-ctx.Done():
			}
		}
	}
}

func (s *Service) end(r *transcribedRoom) {
	r.Tap().Drain(func(sfu.TapPacket) {})
	for id := range r.voices {
		r.forget(id)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rooms = slices.DeleteFunc(s.rooms, func(other *transcribedRoom) bool { return other == r })
}
