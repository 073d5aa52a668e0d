package files

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/recording/mixdown"
)

// maxMixdowns limits the concurrent downloads of mixed recordings. A network or user may hold as many as remain free.
const maxMixdowns = 8

// mixdowns has the limits on mixing recordings.
type mixdowns struct {
	permits *quota.Pool
	// cpus leaves at least half of the CPUs to live media, unless there is only one.
	cpus chan struct{}
}

func newMixdowns() mixdowns {
	return mixdowns{permits: quota.NewPool(maxMixdowns), cpus: make(chan struct{}, max(runtime.GOMAXPROCS(0)/2, 1))}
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
	if !f.mixdowns.permits.Acquire(c.QuotaKey, 1) {
		return wire.RateLimited(10 * time.Second)
	}
	defer f.mixdowns.permits.Release(c.QuotaKey, 1)
	tracks := make([]io.Reader, len(recording.Speakers))
	for i, speaker := range recording.Speakers {
		content := f.cfg.Store.OpenPart(r.Context(), stored, speaker.Sound)
		defer content.Close() //nolint:errcheck,gocritic // all tracks are read together
		if err := content.Check(); err != nil {
			return err
		}
		tracks[i] = content
	}
	plan := mixdown.Plan{
		Title: strings.TrimSuffix(stored.Name, ".zip"), Duration: time.Duration(recording.Duration) * time.Millisecond,
		Music: slices.ContainsFunc(recording.Speakers, func(s filedb.Speaker) bool { return s.Screen }),
	}
	setSecurityHeaders(w, stored.ID)
	h := w.Header()
	h.Del("Etag") // another CPU or release may encode it differently
	h.Set("Content-Type", "audio/ogg")
	h.Set("Content-Disposition", disposition("attachment", plan.Title+".ogg"))
	h.Set("Content-Length", strconv.FormatInt(plan.Size(), 10))
	h.Set("Accept-Ranges", "none")
	if r.Method == http.MethodHead {
		return nil
	}
	// The server's read timeout would cancel the request. If deadlines are unsupported, there is none.
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{})
	to := wire.DeadlineWriter{ResponseWriter: w, Timeout: stallTimeout}
	defer to.Done()
	// After a failure the body is shorter than announced, which tells the client.
	if err := f.mixdowns.run(r.Context(), to, plan, tracks); err != nil && r.Context().Err() == nil {
		f.cfg.Log.Warn("failed to mix recording", "recording", stored.ID, "err", err)
	}
	return nil
}

// run writes a mixed file. It holds a CPU only while mixing, never while it waits for the client. A client that has
// gone is not an error.
func (m mixdowns) run(ctx context.Context, to io.Writer, plan mixdown.Plan, tracks []io.Reader) error {
	var buffer bytes.Buffer
	file := mixdown.New(&buffer, plan, tracks)
	for {
		done, err := m.step(ctx, file)
		if err != nil {
			return err
		}
		if _, gone := buffer.WriteTo(to); gone != nil || done {
			return nil //nolint:nilerr // see above
		}
	}
}

func (m mixdowns) step(ctx context.Context, file *mixdown.Mixdown) (done bool, err error) {
	select {
	case m.cpus <- struct{}{}:
	case <-ctx.Done():
		return false, ctx.Err()
	}
	defer func() { <-m.cpus }()
	return file.Step()
}
