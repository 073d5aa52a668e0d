package testclient

import (
	"encoding/binary"
	"math"
	"slices"
	"sync"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// AgentRate is the sample rate of an Agent, and agentAmplitude that of its tones.
const AgentRate, agentAmplitude = 16_000, 0.2

// Agent is a connection with open_audio. It speaks and recognizes tones whose frequency is a multiple of 50 Hz.
type Agent struct {
	*Person

	separate bool
	mu       sync.Mutex
	frames   [][]byte
}

// Agent connects and opens the audio.
func (p Endpoint) Agent(t testing.TB, params client.ConnectParams, separate bool) *Agent {
	t.Helper()
	a := &Agent{separate: separate}
	var err error
	a.Person, err = p.Dial(wait.Context(t), t, client.Options{OnAudio: func(frame []byte) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.frames = append(a.frames, frame)
	}})
	require.NoError(t, err)
	a.MustConnect(params)
	a.MustCall("open_audio", map[string]any{"rate": AgentRate, "separate": separate}, nil)
	return a
}

// PCM returns a tone as an Agent sends it.
func PCM(frequency float64, millis int) (pcm []byte) {
	for i := range AgentRate * millis / 1000 {
		sample := agentAmplitude * math.Sin(2*math.Pi*frequency*float64(i)/AgentRate)
		pcm = binary.LittleEndian.AppendUint16(pcm, uint16(int16(sample*math.MaxInt16)))
	}
	return pcm
}

// Say sends a binary frame.
func (a *Agent) Say(pcm []byte) {
	a.T.Helper()
	require.NoError(a.T, a.WriteFrame(websocket.BinaryMessage, pcm))
}

// Frames returns the binary frames so far.
func (a *Agent) Frames() [][]byte {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.frames)
}

// Hears waits for ten new frames with a tone at its level, and returns them. csrc is ignored for the mix.
func (a *Agent) Hears(csrc uint32, frequency float64) (found [][]byte) {
	a.T.Helper()
	seen := len(a.Frames())
	wait.Until(a.T, "the agent hears a tone", func() bool {
		for _, frame := range a.Frames()[seen:] {
			if seen++; a.separate && binary.LittleEndian.Uint32(frame) != csrc {
				continue
			}
			if math.Abs(ToneLevel(frame, frequency)-1) < 0.25 {
				found = append(found, frame)
			}
		}
		return len(found) >= 10
	})
	return found
}

// ToneLevel returns the amplitude of a frequency in an Agent's frame, relative to that of PCM.
func ToneLevel(frame []byte, frequency float64) float64 {
	const samples = AgentRate / 50
	var re, im float64
	for i := range samples {
		sample := float64(int16(binary.LittleEndian.Uint16(frame[len(frame)-2*samples+2*i:]))) / math.MaxInt16
		sin, cos := math.Sincos(2 * math.Pi * frequency * float64(i) / AgentRate)
		re, im = re+sample*cos, im+sample*sin
	}
	return 2 * math.Hypot(re, im) / samples / agentAmplitude
}
