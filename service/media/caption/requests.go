package caption

import (
	"context"
	"errors"
	"sync"
	"time"

	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/caption/utterance"
)

const (
	// Viewers are notified if an utterance has no caption slowAfter its end. It is dropped at staleAfter.
	slowAfter, staleAfter = 5 * time.Second, 20 * time.Second
	// maxBacklog limits a speaker's waiting audio. It fits Whisper's window of 30 s, so it costs one inference.
	maxBacklog = 25 * time.Second
	// reportInterval limits how often a node repeats a problem to a room.
	reportInterval = 3 * time.Second
)

// queued is an utterance that waits for its caption.
type queued struct {
	*promise

	audio utterance.Utterance
}

// requests transcribes one speaker's utterances in order. Those that queue up behind a slow request are sent together,
// so a service that cannot keep up gets fewer requests instead of a growing queue.
type requests struct {
	room *transcribedRoom
	key  quota.Key
	// language is the speaker's.
	language *stt.UsualLanguage

	mu      sync.Mutex
	waiting []queued
	running bool
}

func (q *requests) isIdle() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return !q.running
}

// add does not wait for the service.
func (q *requests) add(s queued) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = append(q.waiting, s)
	var backlog time.Duration
	for _, w := range q.waiting {
		backlog += w.duration
	}
	for ; backlog > maxBacklog; q.waiting = q.waiting[1:] {
		backlog -= q.waiting[0].duration
		q.waiting[0].fail(problemSlow)
	}
	if !q.running {
		q.running = true
		q.room.service.cfg.Tasks.Go(q.run)
	}
}

// take returns nil, and ends the run, if nothing waits.
func (q *requests) take() []queued {
	q.mu.Lock()
	defer q.mu.Unlock()
	batch := q.waiting
	q.waiting, q.running = nil, len(batch) > 0
	return batch
}

func (q *requests) run() {
	for batch := q.take(); batch != nil; batch = q.take() {
		q.transcribe(batch)
	}
}

// transcribe resolves the promises of a batch. Its text goes to the first.
func (q *requests) transcribe(batch []queued) {
	r, first, ended := q.room, batch[0], batch[len(batch)-1].ended()
	var pcm []int16
	var ends []int
	for _, s := range batch {
		pcm = append(pcm, s.audio.PCM...)
		ends = append(ends, len(pcm))
	}
	speaker, _, here := r.Speaker(first.speaker.ID)
	if here {
		first.speaker = speaker
	}
	hints := r.hintsFor(first.speaker, here)
	hints.Ends, hints.Usual = ends, q.language
	ctx, cancel := context.WithDeadline(r.Context(), ended.Add(staleAfter))
	defer cancel()
	slow := time.AfterFunc(time.Until(first.ended().Add(slowAfter)), func() { r.report(problemSlow, first.speaker) })
	text, err := r.service.cfg.Transcribe(ctx, q.key, pcm, hints)
	slow.Stop()
	if r.Context().Err() != nil {
		return // the room has resolved them
	}
	for i, s := range batch {
		switch {
		case err != nil:
			s.fail(causeOf(err))
		case text == "":
			s.fail(causeUnrecognized)
		case i == 0:
			s.fulfill(text, hints.Language, ended)
		default:
			s.cancel()
		}
	}
}

func causeOf(err error) string {
	if _, spent := errors.AsType[*stt.QuotaError](err); spent {
		return causeQuota
	}
	if errors.Is(err, stt.ErrBusy) || errors.Is(err, context.DeadlineExceeded) {
		return problemSlow
	}
	return problemFailed
}

// hintsFor returns the hints for a speaker's utterance. They name only people who are in the room.
func (r *transcribedRoom) hintsFor(speaker room.Participant, here bool) stt.Hints {
	speech, people := r.Setting(stt.MaxNames)
	hints := stt.Hints{Language: speech.LanguageOf(speaker), Vocabulary: speech.Vocabulary}
	if here {
		hints.Names = append(hints.Names, speaker.Name)
	}
	for _, p := range people {
		hints.Names = append(hints.Names, p.Name)
	}
	return hints
}

// report notifies the viewers that a speaker's captions are late or missing. problem may also be causeQuota.
func (r *transcribedRoom) report(problem string, speaker room.Participant) {
	r.mu.Lock()
	due := time.Since(r.reported[problem]) >= reportInterval
	if due {
		if r.reported == nil {
			r.reported = make(map[string]time.Time)
		}
		r.reported[problem] = time.Now()
	}
	r.mu.Unlock()
	if !due {
		return
	}
	event := problemEvent{Problem: problem, Participant: speaker.ID}
	if problem == causeQuota {
		event.Problem, event.Cause = problemFailed, causeQuota
	}
	r.Send(live.Caption{Frame: noticeProblem.Frame(event)})
}
