package transcript

import (
	"context"
	"errors"
	"io"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/caption/utterance"
	"hubbub/service/media/transcript/transcriptdb"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus"
	"hubbub/sfu/opus/oggopus"
)

var (
	errPreempted = errors.New("other transcripts may be waiting")
	errTooLong   = errors.New("transcript is too long")
)

// jobRun is one node's time slice of work on a claimed job.
type jobRun struct {
	Config

	job  transcriptdb.Job // as last saved
	ends time.Time
	gaps int // saved in this run

	track   int     // the one being read; ahead of job.Speaker while utterances are held
	held    []heard // utterances that have failed since the last one that succeeded
	witness []int16 // the audio of that one, or nil
}

// transcribe continues the job until all tracks are done.
func (r *jobRun) transcribe(ctx context.Context) error {
	file, err := r.Files.Get(ctx, r.job.File)
	if err != nil {
		return err
	}
	for r.track = r.job.Speaker; r.track < len(file.Recording.Speakers); r.track++ {
		if err := r.transcribeTrack(ctx, file, file.Recording.Speakers[r.track]); err != nil {
			return err
		}
		if len(r.held) > 0 {
			continue
		}
		next := r.job
		next.Speaker, next.Done = r.track+1, 0
		if err := r.save(ctx, next, claimTTL, nil); err != nil {
			return err
		}
	}
	return r.settleLast(ctx)
}

// isTranscribed leaves out screen audio, unless it is a stream's.
func (r *jobRun) isTranscribed(track int, speaker filedb.Speaker) bool {
	return !speaker.Screen || r.job.Hints.Track(track).Stream
}

// doneIn returns how much of a track is done. The track must not be before the job's.
func (r *jobRun) doneIn(track int) time.Duration {
	if track > r.job.Speaker {
		return 0
	}
	return r.job.Done
}

// skipRest stores a gap for what remains of each track. It is idempotent.
func (r *jobRun) skipRest(ctx context.Context) error {
	file, err := r.Files.Get(ctx, r.job.File)
	if errors.Is(err, filedb.ErrNotFound) {
		return nil
	}
	for track := r.job.Speaker; err == nil && track < len(file.Recording.Speakers); track++ {
		gap := filedb.Line{Speaker: track, Start: r.doneIn(track).Milliseconds(), End: file.Recording.Duration}
		if r.isTranscribed(track, file.Recording.Speakers[track]) && gap.Start < gap.End {
			err = r.save(ctx, r.job, claimTTL, &gap)
		}
	}
	return err
}

func (r *jobRun) transcribeTrack(ctx context.Context, file filedb.Stored, speaker filedb.Speaker) error {
	content := r.Files.OpenPart(ctx, file, speaker.Sound)
	defer content.Close() //nolint:errcheck // it was read
	cutter := newCutter(r.track,
		func(u utterance.Utterance) error { return r.add(ctx, u) },
		func(gap heard) error { return r.withhold(ctx, gap) })
	var music transcriptdb.Intervals
	if r.track < len(r.job.Music) {
		music = r.job.Music[r.track]
	}
	packets, decoder, done := oggopus.NewReader(content), codec.NewMonoDecoder(utterance.Rate), r.doneIn(r.track)
	isScreen := !r.isTranscribed(r.track, speaker)
	var pcm []float32
	for at := time.Duration(0); cutter.err == nil; {
		packet, err := packets.Next()
		if errors.Is(err, io.EOF) {
			cutter.flush()
			break
		}
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		for len(music) > 0 && music[0][1] <= at.Milliseconds() {
			music = music[1:]
		}
		withheld := isScreen || len(music) > 0 && at.Milliseconds() >= music[0][0]
		pcm = pcm[:0]
		if at >= done && !oggopus.IsFiller(packet) {
			pcm, _ = decoder.Decode(pcm, packet) // a damaged packet is skipped
		}
		if parsed, valid := opus.Parse(packet); valid {
			at += time.Duration(parsed.Duration()) * time.Second / codec.Rate
		}
		cutter.write(pcm, at, withheld)
	}
	return cutter.err
}

// save stores the job, which is due again after a time, and a line unless it is nil.
func (r *jobRun) save(ctx context.Context, job transcriptdb.Job, after time.Duration, line *filedb.Line) error {
	var saved transcriptdb.Job
	err := r.DB.Write(ctx, func(q storage.Querier) (err error) {
		if saved, err = transcriptdb.Save(ctx, q, job, time.Now().Add(after)); err != nil || line == nil {
			return err
		}
		return postdb.AddTranscriptLine(ctx, q, job.File, *line)
	})
	if err == nil {
		r.job = saved
	}
	return err
}
