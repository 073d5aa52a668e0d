// Package transcript transcribes recordings after they are posted, one track at a time (track.go).
//
// Jobs and their progress are in the database, so any node continues one after a crash or an outage of the
// speech-to-text service, without sending audio twice. A node works on one job at a time, and takes turns between them.
package transcript

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"hubbub/internal/retry"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/transcript/transcriptdb"
)

const (
	pollInterval = 15 * time.Second
	// claimTTL is how long a job waits for a node that has crashed. Each utterance renews the claim.
	claimTTL = 5 * time.Minute
	// turnLength is how long a node works on one job before those that have waited.
	turnLength = 2 * time.Minute
	// A job that makes no progress is retried with backoff. maxFailures take about a day.
	firstBackoff, maxBackoff, maxFailures = 15 * time.Second, time.Hour, 32
	// releaseTimeout limits giving a job back at shutdown.
	releaseTimeout = 2 * time.Second
	// maxBytes limits a transcript, with lineOverhead for each line. Four hours of talk take about a quarter of it.
	maxBytes, lineOverhead = 2 << 20, 64
)

// Config configures a Service.
type Config struct {
	DB     *storage.DB
	Files  *filedb.Store
	Posts  *conversation.Service
	Engine *stt.Engine
	Tasks  *task.Group
	Log    *slog.Logger
}

// Service works on the queued transcripts. It is safe for concurrent use.
type Service struct {
	cfg    Config
	queued chan struct{}
}

// New starts a Service, which runs until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{cfg: cfg, queued: make(chan struct{}, 1)}
	cfg.Tasks.Loop(ctx, func() { s.run(ctx) })
	return s
}

// Wake reports a new job. s may be nil.
func (s *Service) Wake() {
	if s != nil {
		task.Wake(s.queued)
	}
}

func (s *Service) run(ctx context.Context) {
	for ctx.Err() == nil {
		err := s.takeTurn(ctx)
		if err == nil {
			continue
		}
		if !errors.Is(err, transcriptdb.ErrNoJob) && !errors.Is(err, storage.ErrUnavailable) && ctx.Err() == nil {
			s.cfg.Log.Warn("failed to transcribe recording, will retry", "err", err)
		}
		select {
		case <-time.After(pollInterval):
		case <-s.queued:
		case <-ctx.Done():
		}
	}
}

// takeTurn claims the next job and works on it until it ends, fails or has had its turn.
func (s *Service) takeTurn(ctx context.Context) error {
	t := turn{Config: s.cfg, ends: time.Now().Add(turnLength)}
	err := s.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		t.job, err = transcriptdb.Next(ctx, q, time.Now())
		return err
	})
	if err == nil {
		err = t.save(ctx, t.job, claimTTL, nil)
	}
	if err != nil {
		return err
	}
	err = t.transcribe(ctx)
	switch job := t.job; {
	case err == nil && t.rejected > 0 && job.Bytes == 0, errors.Is(err, errTooLong):
		return s.finish(ctx, job, filedb.TranscriptFailed)
	case err == nil:
		return s.finish(ctx, job, filedb.TranscriptReady)
	case errors.Is(err, filedb.ErrNotFound):
		return s.remove(ctx, job)
	case errors.Is(err, transcriptdb.ErrNoJob):
		return nil
	case errors.Is(err, errTurnOver), ctx.Err() != nil:
		releasing, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
		defer cancel()
		return t.save(releasing, job, 0, nil)
	case job.Failures+1 >= maxFailures:
		return s.finish(ctx, job, filedb.TranscriptFailed)
	default:
		job.Failures++
		return errors.Join(err, t.save(ctx, job, retry.Backoff(job.Failures, firstBackoff, maxBackoff), nil))
	}
}

// finish makes a transcript searchable and notifies the room. It is idempotent.
func (s *Service) finish(ctx context.Context, job transcriptdb.Job, state string) error {
	if err := s.cfg.Posts.FinishTranscript(ctx, job.File, state); err != nil {
		return err
	}
	s.cfg.Log.Info("transcript finished", "recording", job.File, "state", state)
	return s.remove(ctx, job)
}

func (s *Service) remove(ctx context.Context, job transcriptdb.Job) error {
	return s.cfg.DB.Write(ctx, func(q storage.Querier) error { return transcriptdb.RemoveJob(ctx, q, job.File) })
}
