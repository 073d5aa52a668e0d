package mixdown

import (
	"bytes"
	"context"
	"io"
	"runtime"
	"slices"
	"time"

	"hubbub/service/chat/files/filedb"
)

// Mixer mixes recordings for download. It is safe for concurrent use.
type Mixer struct {
	// cpus leaves at least half of the CPUs to live media, unless there is only one.
	cpus chan struct{}
}

// NewMixer returns a Mixer. A process needs only one, since it limits the CPUs in use.
func NewMixer() *Mixer {
	return &Mixer{cpus: make(chan struct{}, max(runtime.GOMAXPROCS(0)/2, 1))}
}

func planOf(title string, of *filedb.Recording) Plan {
	return Plan{
		Title:    title,
		Duration: time.Duration(of.Duration) * time.Millisecond,
		Music: slices.ContainsFunc(of.Speakers, func(s filedb.Speaker) bool {
			return s.Screen || s.Sound.Size*8*1000 > of.Duration*musicTrackBitrate
		}),
	}
}

// Size returns the exact number of bytes that Mix writes.
func (*Mixer) Size(title string, of *filedb.Recording) int64 { return planOf(title, of).Size() }

// Mix writes a mixed file. It holds a CPU only while mixing, never while it waits for the client. A client that has
// gone is not an error.
func (m *Mixer) Mix(ctx context.Context, to io.Writer, title string, of *filedb.Recording, tracks []io.Reader) error {
	var buffer bytes.Buffer
	file := New(&buffer, planOf(title, of), tracks)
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

func (m *Mixer) step(ctx context.Context, file *Mixdown) (done bool, err error) {
	select {
	case m.cpus <- struct{}{}:
	case <-ctx.Done():
		return false, ctx.Err()
	}
	defer func() { <-m.cpus }()
	return file.Step()
}
