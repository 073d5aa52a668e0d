package transcript

import (
	"context"
	"errors"
	"io"
	"time"

	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/caption/utterance"
	"hubbub/service/media/transcript/transcriptdb"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus"
	"hubbub/sfu/opus/oggopus"
)

// maxRejected is how many utterances in a row the service may refuse before its configuration is presumed wrong.
const maxRejected = 3

var (
	errPreempted = errors.New("other transcripts may be waiting")
	errTooLong   = errors.New("transcript is too long")
)

// jobRun is one node's time slice of work on a claimed job.
type jobRun struct {
	Config

	job      transcriptdb.Job // as last saved
	ends     time.Time
	rejected int // utterances in a row
}

// transcribe continues the job until all tracks are done. Screen audio is left out.
func (r *jobRun) transcribe(ctx context.Context) error {
	file, err := r.Files.Get(ctx, r.job.File)
	if err != nil {
		return err
	}
	for r.job.Speaker < len(file.Recording.Speakers) {
		if speaker := file.Recording.Speakers[r.job.Speaker]; !speaker.Screen {
			if err := r.transcribeTrack(ctx, file, speaker.Sound); err != nil {
				return err
			}
		}
		next := r.job
		next.Speaker, next.Done = next.Speaker+1, 0
		if err := r.save(ctx, next, claimTTL, nil); err != nil {
			return err
		}
	}
	return nil
}

func (r *jobRun) transcribeTrack(ctx context.Context, file filedb.Stored, track filedb.Part) (failed error) {
	content := r.Files.OpenPart(ctx, file, track)
	defer content.Close() //nolint:errcheck // it was read
	segmenter := utterance.NewSegmenter(func(u utterance.Utterance) {
		if failed == nil {
			failed = r.add(ctx, u)
		}
	})
	var music transcriptdb.Intervals
	if r.job.Speaker < len(r.job.Music) {
		music = r.job.Music[r.job.Speaker]
	}
	packets, decoder, done := oggopus.NewReader(content), codec.NewMonoDecoder(utterance.Rate), r.job.Done
	var pcm []float32
	for at := time.Duration(0); failed == nil; {
		packet, err := packets.Next()
		if errors.Is(err, io.EOF) {
			segmenter.Flush()
			break
		}
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		for len(music) > 0 && music[0][1] <= at.Milliseconds() {
			music = music[1:]
		}
		pcm = pcm[:0]
		if at >= done && !oggopus.IsFiller(packet) && (len(music) == 0 || at.Milliseconds() < music[0][0]) {
			pcm, _ = decoder.Decode(pcm, packet) // a damaged packet is skipped
		}
		if parsed, valid := opus.Parse(packet); valid {
			at += time.Duration(parsed.Duration()) * time.Second / codec.Rate
		}
		if len(pcm) > 0 {
			segmenter.Skip(at - segmenter.Position() - time.Duration(len(pcm))*time.Second/utterance.Rate)
			segmenter.Write(pcm)
		}
	}
	return failed
}

// add transcribes an utterance and stores the progress.
func (r *jobRun) add(ctx context.Context, u utterance.Utterance) error {
	// The audio of a deleted recording must not leave the server.
	file, err := r.Files.Get(ctx, r.job.File)
	if err != nil {
		return err
	}
	text, err := r.Transcribe(ctx, quota.Key{User: file.Owner}, u.PCM)
	if stt.IsRejected(err) && r.rejected+1 < maxRejected {
		r.rejected++
		return nil
	}
	if err != nil {
		return err
	}
	r.rejected = 0
	next := r.job
	next.Done, next.Failures = u.Start+u.Duration(), 0
	var line *filedb.Line
	if text != "" {
		line = &filedb.Line{
			Speaker: next.Speaker,
			Start:   u.Start.Milliseconds(),
			End:     next.Done.Milliseconds(),
			Text:    text,
		}
		next.Bytes += lineOverhead + len(text)
	}
	if next.Bytes > maxBytes {
		return errTooLong
	}
	if err := r.save(ctx, next, claimTTL, line); err != nil || time.Now().Before(r.ends) {
		return err
	}
	return errPreempted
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
