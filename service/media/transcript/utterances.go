package transcript

import (
	"context"
	"slices"
	"time"

	"hubbub/internal/quota"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/caption/utterance"
)

// minHeld is how many utterances in a row may fail before the service is suspected. Each failed attempt at the job adds
// one, so that it gets past a longer run of bad audio too.
const minHeld = 3

// utteranceTimeout limits a request with its retries, during which the node's other transcripts wait. It allows for one
// full attempt, or for the longest Retry-After.
const utteranceTimeout = 70 * time.Second

// heard is an utterance of a track.
type heard struct {
	utterance.Utterance

	track int
	err   error // of its last request
	// withheld is the length of a stretch with speech that is not sent, and becomes a gap. It has no PCM.
	withheld time.Duration
}

// withhold stores a gap for speech that must not go to the service. It waits behind the held utterances.
func (r *jobRun) withhold(ctx context.Context, gap heard) error {
	if len(r.held) > 0 {
		r.held = append(r.held, gap)
		return nil
	}
	return r.store(ctx, gap, "")
}

// isWorthRepeating reports whether another request may succeed.
func (u heard) isWorthRepeating() bool { return u.withheld == 0 && !stt.IsRejected(u.err) }

// add transcribes an utterance of the current track. If that fails, it is held until other audio shows whether the
// service is at fault, in which case the job waits, or the utterance, which becomes a gap.
func (r *jobRun) add(ctx context.Context, u utterance.Utterance) error {
	next := heard{Utterance: u, track: r.track}
	text, err := r.request(ctx, &next)
	if err != nil {
		return err
	}
	if next.err != nil {
		if r.held = append(r.held, next); len(r.held) < minHeld+r.job.Failures {
			return r.save(ctx, r.job, claimTTL, nil) // renews the claim
		}
		if r.witness == nil {
			return next.err
		}
		err = r.settleWith(ctx, r.witness)
	} else if r.witness, err = u.PCM, r.settle(ctx); err == nil {
		err = r.store(ctx, next, text)
	}
	if err != nil || time.Now().Before(r.ends) {
		return err
	}
	return errPreempted
}

// request sends an utterance. It returns an error that ends the run, and sets u.err to one that the audio may cause.
func (r *jobRun) request(ctx context.Context, u *heard) (text string, _ error) {
	// The audio of a deleted recording must not leave the server.
	file, err := r.Files.Get(ctx, r.job.File)
	if err != nil {
		return "", err
	}
	limited, cancel := context.WithTimeout(ctx, utteranceTimeout)
	defer cancel()
	text, u.err = r.Transcribe(limited, quota.Key{User: file.Owner}, u.PCM, r.hintsFor(file, *u))
	if u.err != nil && (stt.IsOutage(u.err) || ctx.Err() != nil) {
		return "", u.err
	}
	return text, nil
}

// hintsFor names the recording's speakers, the utterance's own first.
func (r *jobRun) hintsFor(file filedb.Stored, u heard) stt.Hints {
	hints := stt.Hints{
		Language:   r.job.Hints.Track(u.track).LanguageAt((u.Start + u.Duration()/2).Milliseconds()),
		Vocabulary: r.job.Hints.Vocabulary,
		Names:      []string{file.Recording.Speakers[u.track].User.Name},
	}
	for _, speaker := range file.Recording.Speakers {
		hints.Names = append(hints.Names, speaker.User.Name)
	}
	return hints
}

// settleLast settles the utterances that are held at the end of the recording, where no other audio follows.
func (r *jobRun) settleLast(ctx context.Context) error {
	allRejected := !slices.ContainsFunc(r.held, heard.isWorthRepeating)
	switch {
	case allRejected && len(r.held) < minHeld: // more suggest a wrong setting
		return r.settle(ctx)
	case r.witness != nil:
		return r.settleWith(ctx, r.witness)
	default:
		return r.settleWith(ctx, make([]int16, utterance.Rate)) // a second of silence
	}
}

// settleWith settles the held utterances if the service accepts other audio.
func (r *jobRun) settleWith(ctx context.Context, pcm []int16) error {
	probe := heard{Utterance: utterance.Utterance{PCM: pcm}, track: r.held[0].track}
	if _, err := r.request(ctx, &probe); err != nil {
		return err
	}
	if probe.err != nil {
		return probe.err
	}
	return r.settle(ctx)
}

// settle stores the held utterances. The service may have just recovered, so each gets another request unless its audio
// was refused.
func (r *jobRun) settle(ctx context.Context) error {
	for ; len(r.held) > 0; r.held = r.held[1:] {
		u, text, err := r.held[0], "", error(nil)
		if u.isWorthRepeating() {
			text, err = r.request(ctx, &u)
		}
		if err == nil {
			err = r.store(ctx, u, text)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// store saves the progress past an utterance, which is the only way to pass one. Speech without text becomes a gap.
func (r *jobRun) store(ctx context.Context, u heard, text string) error {
	next := r.job
	next.Speaker, next.Done, next.Failures = u.track, u.Start+u.Duration()+u.withheld, 0
	if next.Bytes += lineOverhead + len(text); next.Bytes > maxBytes {
		return errTooLong
	}
	if text == "" && u.withheld == 0 {
		r.gaps++
	}
	return r.save(ctx, next, claimTTL,
		&filedb.Line{Speaker: u.track, Start: u.Start.Milliseconds(), End: next.Done.Milliseconds(), Text: text})
}
