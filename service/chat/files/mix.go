package files

import (
	"context"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"hubbub/api/wire"
	"hubbub/service/chat/files/filedb"
)

// maxMixdowns limits the concurrent downloads of mixed recordings. A network or user may hold as many as remain free.
const maxMixdowns = 8

// Mixer mixes the tracks of a recording into one Ogg Opus file. It must be safe for concurrent use.
type Mixer interface {
	// Size returns the exact number of bytes that Mix writes. It does not block.
	Size(title string, of *filedb.Recording) int64
	// Mix writes the file from one track for each speaker. It blocks until the file is complete, a write fails or ctx
	// ends. A failed write means that the client has gone, and is not an error.
	Mix(ctx context.Context, to io.Writer, title string, of *filedb.Recording, tracks []io.Reader) error
}

// sendMix downloads a recording as one Ogg Opus file, which is mixed while it is sent. It does not support ranges.
func (f *Files) sendMix(w http.ResponseWriter, r *http.Request) error {
	c, stored, err := f.find(r)
	if err != nil {
		return err
	}
	recording := stored.Recording
	if recording == nil {
		return wire.NotFound("this file is not a recording")
	}
	if !f.mixdowns.Acquire(c.QuotaKey, 1) {
		return wire.RateLimited(10 * time.Second)
	}
	defer f.mixdowns.Release(c.QuotaKey, 1)
	tracks := make([]io.Reader, len(recording.Speakers))
	for i, speaker := range recording.Speakers {
		content := f.cfg.Store.OpenPart(r.Context(), stored, speaker.Sound)
		defer content.Close() //nolint:errcheck,gocritic // all tracks are read together
		if err := content.Check(); err != nil {
			return err
		}
		tracks[i] = content
	}
	title := strings.TrimSuffix(stored.Name, ".zip")
	setSecurityHeaders(w, stored.ID)
	h := w.Header()
	h.Del("Etag") // another CPU or release may encode it differently
	h.Set("Content-Type", "audio/ogg")
	h.Set("Content-Disposition", disposition("attachment", title+".ogg"))
	h.Set("Content-Length", strconv.FormatInt(f.cfg.Mixer.Size(title, recording), 10))
	h.Set("Accept-Ranges", "none")
	if r.Method == http.MethodHead {
		return nil
	}
	// The server's read timeout would cancel the request. If deadlines are unsupported, there is none.
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{})
	to := wire.DeadlineWriter{ResponseWriter: w, Timeout: stallTimeout}
	defer to.Done()
	// After a failure the body is shorter than announced, which tells the client.
	if err := f.cfg.Mixer.Mix(r.Context(), to, title, recording, tracks); err != nil && r.Context().Err() == nil {
		f.cfg.Log.Warn("failed to mix recording", "recording", stored.ID, "err", err)
	}
	return nil
}
