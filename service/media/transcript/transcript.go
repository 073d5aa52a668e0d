// Package transcript transcribes recordings after they are posted, one track at a time (track.go). An utterance that
// the service cannot transcribe becomes a gap (utterances.go).
//
// Jobs and their progress are in the database, so any node continues one after a crash or an outage of the
// speech-to-text service, without sending audio twice. A node works on one job at a time, and rotates between them.
package transcript

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/retry"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/task"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/transcript/transcriptdb"
)

const (
	pollInterval = 15 * time.Second
	// claimTTL is how long a job waits for a node that has crashed. Each utterance renews the claim.
	claimTTL = 5 * time.Minute
	// timeSlice is how long a node works on one job before those that have waited.
	timeSlice = 2 * time.Minute
	// A job that makes no progress is retried with backoff. maxFailures take about a day.
	firstBackoff, maxBackoff, maxFailures = 15 * time.Second, time.Hour, 32
	// minQuota is the audio time that a user must have left to order a transcript.
	minQuota = 30 * time.Second
	// releaseTimeout limits giving a job back at shutdown.
	releaseTimeout = 2 * time.Second
	// maxBytes limits a transcript, with lineOverhead for each line. Four hours of talk take about a quarter of it.
	maxBytes, lineOverhead = 2 << 20, 64
)

// Files has the stored recordings.
type Files interface {
	// Get reads a file's metadata from the database. The error is filedb.ErrNotFound once the file is deleted.
	Get(ctx context.Context, id string) (filedb.Stored, error)
	// OpenPart returns a byte range of a file, which the caller must close. Its reads block until ctx ends at the latest.
	OpenPart(ctx context.Context, file filedb.Stored, part filedb.Part) *blob.Reader
}

// Config configures a Service.
type Config struct {
	DB    *storage.DB
	Files Files
	// Transcribe returns the words of an utterance, or "" if it has none. pcm is mono at utterance.Rate. It blocks until
	// ctx ends at the latest. After an error for which stt.IsOutage holds, the job waits. key is the user who started
	// the recording.
	Transcribe func(ctx context.Context, key quota.Key, pcm []int16, hints stt.Hints) (string, error)
	// CheckQuota returns a *stt.QuotaError unless a key's quota has room for some audio. It does not block.
	CheckQuota func(key quota.Key, audio time.Duration) error
	// Finish stores the final state of a recording's transcript, and publishes the changed message. It must be
	// idempotent.
	Finish func(ctx context.Context, file, state string) error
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

// Wake reports a new job. It does not block.
func (s *Service) Wake() { task.Wake(s.queued) }

// Check returns a protocol error if a user's transcript would have to wait for a quota. It does not block.
func (s *Service) Check(user string) error {
	spent, is := errors.AsType[*stt.QuotaError](s.cfg.CheckQuota(quota.Key{User: user}, minQuota))
	if !is {
		return nil
	}
	refusal := wire.RateLimited(spent.Wait)
	refusal.Data.Cooldown = true
	refusal.Message = "your or the server's transcription quota is used up: record without a transcript, or try later"
	return refusal
}

func (s *Service) run(ctx context.Context) {
	for ctx.Err() == nil {
		err := s.runNext(ctx)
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

// runNext claims the next job and works on it until it ends, fails or has used its time slice.
func (s *Service) runNext(ctx context.Context) error {
	run := jobRun{Config: s.cfg, ends: time.Now().Add(timeSlice)}
	err := s.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		run.job, err = transcriptdb.Next(ctx, q, time.Now())
		return err
	})
	if err == nil {
		err = run.save(ctx, run.job, claimTTL, nil)
	}
	if err != nil {
		return err
	}
	err = run.transcribe(ctx)
	spent, lacksQuota := errors.AsType[*stt.QuotaError](err)
	switch job := run.job; {
	case lacksQuota: // no failure: it continues as the quota refills
		return run.save(ctx, job, max(spent.Wait, firstBackoff), nil)
	case err == nil && run.gaps > 0 && job.Bytes == run.gaps*lineOverhead: // it has nothing else
		return s.finish(ctx, job, filedb.TranscriptFailed)
	case err == nil:
		return s.finish(ctx, job, filedb.TranscriptReady)
	case errors.Is(err, filedb.ErrNotFound):
		return s.remove(ctx, job)
	case errors.Is(err, transcriptdb.ErrNoJob):
		return nil
	case errors.Is(err, errPreempted), ctx.Err() != nil:
		releasing, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
		defer cancel()
		return run.save(releasing, job, 0, nil)
	case errors.Is(err, errTooLong), job.Failures+1 >= maxFailures:
		if err := run.skipRest(ctx); err != nil {
			return err
		}
		return s.finish(ctx, job, filedb.TranscriptFailed)
	default:
		job.Failures++
		return errors.Join(err, run.save(ctx, job, retry.Backoff(job.Failures, firstBackoff, maxBackoff), nil))
	}
}

// finish makes a transcript searchable and notifies the room. It is idempotent.
func (s *Service) finish(ctx context.Context, job transcriptdb.Job, state string) error {
	if err := s.cfg.Finish(ctx, job.File, state); err != nil {
		return err
	}
	s.cfg.Log.Info("transcript finished", "recording", job.File, "state", state)
	return s.remove(ctx, job)
}

func (s *Service) remove(ctx context.Context, job transcriptdb.Job) error {
	return s.cfg.DB.Write(ctx, func(q storage.Querier) error { return transcriptdb.RemoveJob(ctx, q, job.File) })
}
