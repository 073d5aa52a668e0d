package caption

import (
	"context"
	"errors"
	"sync"
	"time"

	"hubbub/api/identity"
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/media/caption/stt"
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
	pcm      []int16
	began    time.Time
	duration time.Duration
}

func (s queued) ended() time.Time { return s.began.Add(s.duration) }

// requests transcribes one speaker's utterances in order. Those that queue up behind a slow request are sent together,
// so a service that cannot keep up gets fewer requests instead of a growing queue.
type requests struct {
	room    *transcribedRoom
	key     quota.Key
	speaker room.Participant // as last seen; only the running goroutine uses it

	mu      sync.Mutex
	waiting []queued
	running bool
}

func (q *requests) isIdle() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return !q.running
}

// add does not block.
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
		q.room.service.dropped.WithLabelValues(problemSlow).Inc()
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
		if current, _, here := q.room.Speaker(q.speaker.ID); here {
			q.speaker = current
		}
		q.transcribe(batch, q.speaker)
	}
}

func (q *requests) transcribe(batch []queued, speaker room.Participant) {
	r, began, ended := q.room, batch[0].began, batch[len(batch)-1].ended()
	var pcm []int16
	for _, s := range batch {
		pcm = append(pcm, s.pcm...)
	}
	ctx, cancel := context.WithDeadline(r.Context(), ended.Add(staleAfter))
	defer cancel()
	slow := time.AfterFunc(time.Until(batch[0].ended().Add(slowAfter)), func() { r.report(problemSlow, speaker) })
	text, err := r.service.cfg.Transcribe(ctx, q.key, pcm)
	slow.Stop()
	switch {
	case r.Context().Err() != nil:
	case err != nil:
		problem := problemFailed
		if errors.Is(err, stt.ErrBusy) {
			problem = problemSlow
		} else if _, is := errors.AsType[*stt.QuotaError](err); is {
			problem = causeQuota
		}
		r.service.dropped.WithLabelValues(problem).Add(float64(len(batch)))
		r.report(problem, speaker)
	case text != "":
		r.service.delays.Observe(time.Since(batch[0].ended()).Seconds())
		r.Send(live.Caption{Users: []string{speaker.User}, Frame: noticeCaption.Frame(captionEvent{
			ID: identity.NewID(), Participant: speaker.ID, User: userOf(speaker), Text: text, Final: true,
			Time: began.UnixMilli(), Duration: ended.Sub(began).Milliseconds(),
		})})
	}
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
