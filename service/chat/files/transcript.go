package files

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"hubbub/api/wire"
	"hubbub/service/chat/files/filedb"
)

// maxTranscriptDownloads limits the transcripts in memory. A network or user may hold as many as remain free.
const maxTranscriptDownloads = 32

// Transcripts supplies the transcripts of recordings. It must be safe for concurrent use.
type Transcripts interface {
	// Lines returns a file's transcript so far, in order of time and never nil. Lines are only ever added. It blocks on
	// the database, and fails with storage.ErrUnavailable during an outage.
	Lines(ctx context.Context, file string) ([]filedb.Line, error)
	// WebVTT formats a recording's lines as WebVTT.
	WebVTT(of *filedb.Recording, lines []filedb.Line) []byte
	// PlainText formats a recording's lines as UTF-8 text.
	PlainText(of *filedb.Recording, lines []filedb.Line) []byte
}

// transcriptObject is a Transcript of the protocol: what was said in a recording.
type transcriptObject struct {
	// In order of `start`. Lines of different speakers may overlap.
	Lines []filedb.Line `json:"lines"`
}

// sendTranscript returns the transcript of a recording. It is incomplete unless the recording's `transcript` is `ready`.
func (f *Files) sendTranscript(w http.ResponseWriter, r *http.Request) error {
	return f.sendLines(w, r, "application/json", ".json", func(_ *filedb.Recording, lines []filedb.Line) []byte {
		return wire.Encode(transcriptObject{lines})
	})
}

// sendWebVTT downloads the transcript of a recording as WebVTT.
func (f *Files) sendWebVTT(w http.ResponseWriter, r *http.Request) error {
	return f.sendLines(w, r, "text/vtt; charset=utf-8", ".vtt", f.cfg.Transcripts.WebVTT)
}

// sendTranscriptText downloads the transcript of a recording as plain text.
func (f *Files) sendTranscriptText(w http.ResponseWriter, r *http.Request) error {
	return f.sendLines(w, r, "text/plain; charset=utf-8", ".txt", f.cfg.Transcripts.PlainText)
}

func (f *Files) sendLines(
	w http.ResponseWriter,
	r *http.Request,
	kind, extension string,
	format func(*filedb.Recording, []filedb.Line) []byte,
) error {
	c, stored, err := f.find(r)
	if err != nil {
		return err
	}
	if stored.Recording == nil || stored.Recording.Transcript == "" {
		return wire.NotFound("this file has no transcript")
	}
	if !f.transcripts.Acquire(c.QuotaKey, 1) {
		return wire.RateLimited(time.Second)
	}
	defer f.transcripts.Release(c.QuotaKey, 1)
	lines, err := f.cfg.Transcripts.Lines(r.Context(), stored.ID)
	if err != nil {
		return err
	}
	setSecurityHeaders(w, fmt.Sprint(stored.ID, "-", len(lines), extension)) // lines are only added
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Content-Disposition", disposition("attachment", strings.TrimSuffix(stored.Name, ".zip")+extension))
	to := wire.DeadlineWriter{ResponseWriter: w, Timeout: stallTimeout}
	defer to.Done()
	http.ServeContent(to, r, "", time.Time{}, bytes.NewReader(format(stored.Recording, lines)))
	return nil
}
