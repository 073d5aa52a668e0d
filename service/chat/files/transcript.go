package files

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"time"

	"hubbub/api/wire"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/transcript/transcriptdb"
)

// maxTranscriptDownloads limits the transcripts in memory. A network or user may hold as many as remain free.
const maxTranscriptDownloads = 32

// transcriptObject is a Transcript of the protocol: what was said in a recording.
type transcriptObject struct {
	// In order of `start`. Lines of different speakers may overlap.
	Lines []transcriptdb.Line `json:"lines"`
}

// sendTranscript returns the transcript of a recording. It is incomplete unless the recording's `transcript` is `ready`.
func (f *Files) sendTranscript(w http.ResponseWriter, r *http.Request) error {
	return f.sendLines(w, r, "application/json", ".json", func(_ *filedb.Recording, lines []transcriptdb.Line) []byte {
		return wire.Encode(transcriptObject{lines})
	})
}

// sendWebVTT downloads the transcript of a recording as WebVTT.
func (f *Files) sendWebVTT(w http.ResponseWriter, r *http.Request) error {
	return f.sendLines(w, r, "text/vtt; charset=utf-8", ".vtt", WebVTT)
}

// sendTranscriptText downloads the transcript of a recording as plain text.
func (f *Files) sendTranscriptText(w http.ResponseWriter, r *http.Request) error {
	return f.sendLines(w, r, "text/plain; charset=utf-8", ".txt", plainText)
}

func (f *Files) sendLines(w http.ResponseWriter, r *http.Request, kind, extension string, format func(*filedb.Recording, []transcriptdb.Line) []byte) error {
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
	lines, err := f.cfg.Store.Transcript(r.Context(), stored)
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

// WebVTT formats a transcript with a voice span for each line (https://www.w3.org/TR/webvtt1/#webvtt-cue-voice-span).
func WebVTT(of *filedb.Recording, lines []transcriptdb.Line) []byte {
	escape := strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace
	b := []byte("WEBVTT\n")
	for _, l := range lines {
		b = fmt.Appendf(b, "\n%s.%03d --> %s.%03d\n<v %s>%s\n",
			clockTime(l.Start), l.Start%1000, clockTime(l.End), l.End%1000, escape(of.Speakers[l.Speaker].User.Name), escape(l.Text))
	}
	return b
}

func plainText(of *filedb.Recording, lines []transcriptdb.Line) (b []byte) {
	for _, l := range lines {
		b = fmt.Appendf(b, "[%s] %s: %s\n", clockTime(l.Start), of.Speakers[l.Speaker].User.Name, l.Text)
	}
	return b
}

func clockTime(ms int64) string {
	return fmt.Sprintf("%02d:%02d:%02d", ms/3_600_000, ms/60_000%60, ms/1000%60)
}
