package agent

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/room"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/mix"
	"hubbub/sfu/track"
	"hubbub/test/helpers/tone"
)

func sine(frequency, amplitude float64, rate, millis int) []float32 {
	samples := make([]float32, rate*millis/1000)
	for i := range samples {
		samples[i] = float32(amplitude * math.Sin(2*math.Pi*frequency*float64(i)/float64(rate)))
	}
	return samples
}

func recordedVoice(rate int) (*voice, *[]sfu.Injected) {
	packets := new([]sfu.Injected)
	return newVoice(rate, func(p sfu.Injected) {
		p.Payload = slices.Clone(p.Payload)
		*packets = append(*packets, p)
	}), packets
}

func TestVoiceIsPlayedInRealTimeAtItsPitch(t *testing.T) {
	t.Parallel()
	for _, rate := range []int{8000, 16000, 22050, 24000, 44100, 48000} {
		v, packets := recordedVoice(rate)
		v.add(appendPCM(nil, sine(700, tone.Amplitude, rate, 1000)))
		for n := 1; n <= 50; n++ {
			require.False(t, v.tick())
			require.Len(t, *packets, n)
		}
		require.True(t, v.tick())
		require.Equal(t, 2*rate, v.played)
		var pcm []float32
		decoder := codec.NewDecoder()
		for _, p := range *packets {
			pcm, _ = decoder.Decode(pcm, p.Payload)
		}
		require.True(t, tone.Heard(pcm, 700), "at %d Hz", rate)
		for frequency := 2000.0; frequency < 20_000; frequency += 100 {
			require.Less(
				t,
				tone.Level(pcm[10*codec.FrameSize:15*codec.FrameSize], frequency),
				tone.Amplitude/100,
				"noise at %v Hz, from %d Hz",
				frequency,
				rate,
			)
		}
	}
}

func TestLateAudioIsCaughtUpOnWithoutAGap(t *testing.T) {
	t.Parallel()
	v, packets := recordedVoice(16000)
	for _, frames := range []int{1, 1, 0, 0, 3, 1, 0, 2} {
		v.add(appendPCM(nil, sine(500, 0.1, 16000, 20*frames)))
		require.False(t, v.tick())
	}
	require.Len(t, *packets, 8)
	require.Equal(t, uint32(7*codec.FrameSamples), (*packets)[7].Timestamp-(*packets)[0].Timestamp)
}

func TestEveryByteIsPlayedOrCleared(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		v, packets := recordedVoice(8000)
		added, cleared := 0, 0
		for _, step := range rapid.SliceOfN(rapid.IntRange(-2, 8), 0, 25).Draw(t, "steps") {
			switch {
			case step == -2:
				before := len(*packets)
				cleared += v.clear()
				v.tick()
				require.LessOrEqual(t, len(*packets), before+1, "packets after clear")
			case step <= 3:
				v.tick()
			default:
				added += 18 * step * step
				v.add(make([]byte, 18*step*step))
			}
		}
		for v.playing || len(v.queue) > 0 {
			v.tick()
		}
		require.Equal(t, added, v.played+cleared)
		for i := 1; i < len(*packets); i++ {
			require.Greater(t, (*packets)[i].Timestamp, (*packets)[i-1].Timestamp)
			require.Equal(t, (*packets)[i-1].Sequence+1, (*packets)[i].Sequence)
		}
	})
}

func TestOnlyPCMPassesTheNoiseGuard(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	var compressed, floats, bigEndian []byte
	var hiss []float32
	for _, sample := range sine(313, 0.3, 16000, 1000) {
		sample += float32(random.NormFloat64() / 100)
		compressed = append(compressed, byte(random.Uint32()))
		floats = binary.LittleEndian.AppendUint32(floats, math.Float32bits(sample))
		bigEndian = binary.BigEndian.AppendUint16(bigEndian, uint16(int16(sample*(1<<15))))
		hiss = append(hiss, float32(random.NormFloat64()/4))
	}
	for name, pcm := range map[string][]byte{"compressed": compressed, "floats": floats, "big-endian": bigEndian} {
		require.True(t, new(noiseGuard).rejects(appendSamples(nil, pcm)), name)
	}
	require.False(t, new(noiseGuard).rejects(hiss))
	for frequency := 100.0; frequency < 8000; frequency += 50 {
		require.False(t, new(noiseGuard).rejects(sine(frequency, 1, 16000, 200)), "%v Hz", frequency)
	}
}

// slowConn takes a number of binary frames, and describes everything that it is sent.
type slowConn struct {
	Conn

	space   int
	backlog bool
	got     []string
}

func (c *slowConn) HasBinaryBacklog() bool { return c.backlog }

func (c *slowConn) SendBinary([]byte) bool {
	if c.space--; c.space >= 0 {
		c.got = append(c.got, "audio")
	}
	return c.space >= 0
}

func (c *slowConn) Send(frame []byte) {
	var n struct {
		Method string
		Params struct {
			Duration int
			Speaking bool
		}
	}
	_ = json.Unmarshal(frame, &n)
	c.got = append(c.got, fmt.Sprint(n.Method, n.Params))
}

type seatWithAda struct{ Seat }

func (seatWithAda) Participants() []room.Participant { return []room.Participant{{ID: "ada"}} }

func listen(h *hearing, frames int, amplitude float64) {
	for n := range frames {
		h.send(mix.Frame{{
			Source: mix.Source{Participant: "ada", Kind: track.Microphone}, PCM: tone.Frame(400, amplitude, n),
		}}, func(mix.Source) bool { return true })
	}
}

func TestSlowReaderGetsOneMarkedGap(t *testing.T) {
	t.Parallel()
	c := &slowConn{space: 2, backlog: true}
	h := newHearing(openAudioParams{Rate: 16000}, c, seatWithAda{})
	listen(h, 7, 0)
	c.space = 100
	listen(h, 5, 0)
	c.backlog = false
	listen(h, 1, 0)
	require.Equal(t, []string{"audio", "audio", "audio_gap{200 false}", "audio"}, c.got)
}

func TestClicksAndShortPausesAreNoEvents(t *testing.T) {
	t.Parallel()
	c := &slowConn{backlog: true}
	h := newHearing(openAudioParams{Rate: 16000}, c, seatWithAda{})
	for range 5 {
		listen(h, 2, 0.5)
		listen(h, 8, 0)
	}
	require.Empty(t, c.got)
	listen(h, 10, 0.1)
	listen(h, 15, 0)
	listen(h, 10, 0.1)
	require.Equal(t, []string{"speaking{0 true}"}, c.got)
	listen(h, 30, 0)
	require.Equal(t, []string{"speaking{0 true}", "speaking{0 false}"}, c.got)
}
