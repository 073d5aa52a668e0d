package studio

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// The tones of the host and of two others, in Hz.
const (
	HostTone   = 400
	CallerTone = 700
	OtherTone  = 1000
)

// Every20ms calls f with a count, until the test ends or stop is called.
func Every20ms(t testing.TB, f func(n int)) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for n, start := 0, time.Now(); ctx.Err() == nil; n++ {
			f(n)
			time.Sleep(time.Until(start.Add(time.Duration(n+1) * codec.FrameDuration)))
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// Hum sends a tone through a microphone.
func Hum(t testing.TB, m *client.Media, frequency float64) (stop func()) {
	packets := tone.Packets(frequency)
	return Every20ms(t, func(n int) {
		_ = m.Send(client.Frame{Payload: packets[n%len(packets)], Level: testclient.Loud, Voice: true})
	})
}

// SpeakerEar holds the last half second of each speaker's audio.
type SpeakerEar struct {
	mu       sync.Mutex
	decoders map[uint32]codec.Decoder
	pcm      map[uint32][]float32
	voiced   map[uint32]int
}

// JoinAndHum joins [Room] and sends [HostTone].
func JoinAndHum(p *testclient.Person) *SpeakerEar {
	p.T.Helper()
	e := &SpeakerEar{
		decoders: make(map[uint32]codec.Decoder),
		pcm:      make(map[uint32][]float32),
		voiced:   make(map[uint32]int),
	}
	media, err := testclient.Engine(p.T, client.EngineConfig{}).NewMedia(client.MediaConfig{Slots: 4, OnPacket: e.add})
	require.NoError(p.T, err)
	p.Joined, err = media.Join(wait.Context(p.T), p.Client, client.JoinParams{Room: Room})
	require.NoError(p.T, err)
	p.T.Cleanup(func() { _ = media.Close() })
	Hum(p.T, media, HostTone)
	return e
}

func (e *SpeakerEar) add(p client.Packet) {
	e.mu.Lock()
	defer e.mu.Unlock()
	from := p.CSRC[0]
	if e.decoders[from] == nil {
		e.decoders[from] = codec.NewDecoder()
	}
	pcm, _ := e.decoders[from].Decode(e.pcm[from], p.Payload) // a damaged packet shows as a missing tone
	e.pcm[from] = pcm[max(len(pcm)-25*codec.FrameSize, 0):]
	if p.Voice && p.Level < 30 {
		e.voiced[from]++
	}
}

// Want waits until a participant is heard with a tone, and with the level of speech.
func (e *SpeakerEar) Want(t testing.TB, from client.Participant, frequency float64) {
	t.Helper()
	before := e.Count(from)
	wait.Until(t, "the caller's tone", func() bool {
		time.Sleep(50 * time.Millisecond) // measuring is expensive
		e.mu.Lock()
		defer e.mu.Unlock()
		return e.voiced[from.CSRC] > before+10 && tone.Heard(e.pcm[from.CSRC], frequency)
	})
}

// Count returns how many packets of a participant had the level of speech.
func (e *SpeakerEar) Count(from client.Participant) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.voiced[from.CSRC]
}

// Samples returns the last half second of a speaker's audio.
func (e *SpeakerEar) Samples(csrc uint32) []float32 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.pcm[csrc])
}
