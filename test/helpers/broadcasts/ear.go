package broadcasts

import (
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/sfu/opus/oggopus"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// Ear holds the last half second of decoded audio.
type Ear struct {
	mu      sync.Mutex
	decoder codec.Decoder
	pcm     []float32
	packets int
	Ended   chan struct{}
}

const earSize = 25 * codec.FrameSize

// NewEar returns an ear that has heard nothing.
func NewEar() *Ear { return &Ear{decoder: codec.NewDecoder(), Ended: make(chan struct{})} }

// Add decodes an Opus packet.
func (e *Ear) Add(packet []byte) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.packets++
	e.pcm, _ = e.decoder.Decode(e.pcm, packet) // a damaged packet shows as a missing tone
	e.pcm = e.pcm[max(len(e.pcm)-earSize, 0):]
}

// Count returns how many packets have arrived.
func (e *Ear) Count() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.packets
}

// Want waits until exactly the given ones of the tests' tones are heard.
func (e *Ear) Want(t testing.TB, frequencies ...float64) {
	t.Helper()
	wait.Until(t, "the tones", func() bool {
		time.Sleep(100 * time.Millisecond) // measuring is expensive
		e.mu.Lock()
		pcm := slices.Clone(e.pcm)
		e.mu.Unlock()
		return len(pcm) == earSize && HasTones(pcm, frequencies...)
	})
}

// WantClip waits until a frequency is heard, however briefly.
func (e *Ear) WantClip(t testing.TB, frequency float64) {
	t.Helper()
	wait.Until(t, "the clip", func() bool {
		time.Sleep(50 * time.Millisecond) // measuring is expensive
		e.mu.Lock()
		pcm := slices.Clone(e.pcm)
		e.mu.Unlock()
		return slices.ContainsFunc(slices.Collect(slices.Chunk(pcm, codec.FrameSize)), func(frame []float32) bool {
			return tone.Level(frame, frequency) > 0.03
		})
	})
}

// HasTones reports whether pcm has exactly the given ones of the tests' tones.
func HasTones(pcm []float32, frequencies ...float64) bool {
	for _, f := range []float64{400, 700, 1000} {
		if wanted := slices.Contains(frequencies, f); wanted && !tone.Heard(pcm, f) || !wanted && !tone.Absent(pcm, f) {
			return false
		}
	}
	return true
}

// Listen opens the listen link of the room.
func Listen(t testing.TB, at testclient.Endpoint, token string) (e *Ear, stop func()) {
	t.Helper()
	answer := Do(t, at, http.MethodGet, "/v1/listen/tea?token="+token, "", "")
	require.Equal(t, http.StatusOK, answer.StatusCode)
	e = NewEar()
	go func() {
		defer close(e.Ended)
		packets := oggopus.NewReader(answer.Body)
		for packet, err := packets.Next(); err == nil; packet, err = packets.Next() {
			e.Add(packet)
		}
	}()
	return e, func() { _ = answer.Body.Close() }
}
