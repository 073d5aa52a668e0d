package mix

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/sfu/codec"
	"hubbub/test/helpers/tone"
)

// countingDecoder decodes a packet to its second byte, and a concealed frame to -1, or -2 with FEC.
type countingDecoder struct{ concealed, recovered int }

func (*countingDecoder) Stereo() bool { return false }

func (*countingDecoder) Decode(pcm []float32, packet []byte) ([]float32, error) {
	return append(pcm, slices.Repeat([]float32{float32(packet[1])}, codec.FrameSize)...), nil
}

func (d *countingDecoder) Conceal(pcm []float32, next []byte) ([]float32, error) {
	value := float32(-1)
	if next != nil {
		value = -2
		d.recovered++
	} else {
		d.concealed++
	}
	return append(pcm, slices.Repeat([]float32{value}, codec.FrameSize)...), nil
}

func counted() (*Mixer, *countingDecoder) {
	d := &countingDecoder{}
	return New(func() codec.Decoder { return d }), d
}

func packetOf(who string, n int, payload []byte) Packet {
	return Packet{
		Source:    Source{Participant: who},
		Stream:    1,
		Number:    int64(n),
		Timestamp: uint32(n-3) * codec.FrameSamples,
		Payload:   payload,
	}
}

func numbered(n int) Packet { return packetOf("ada", n, []byte{0xf8, byte(n)}) }

func TestJitterBufferOrdersAndConceals(t *testing.T) {
	for name, c := range map[string]struct {
		arrivals [][]int // by frame
		played   []float32
	}{
		"in order":           {[][]int{{1}, {2}, {3}, {4}, {}, {}}, []float32{0, 0, 1, 2, 3, 4}},
		"reordered":          {[][]int{{1}, {3}, {4, 2}, {}, {}, {}}, []float32{0, 0, 1, 2, 3, 4}},
		"duplicated":         {[][]int{{1}, {1, 2}, {2, 3}, {1, 4}, {}, {}}, []float32{0, 0, 1, 2, 3, 4}},
		"one lost":           {[][]int{{1}, {}, {3}, {4}, {}, {}}, []float32{0, 0, 1, -2, 3, 4}},
		"two lost":           {[][]int{{1}, {}, {}, {4}, {}, {}}, []float32{0, 0, 1, -1, -2, 4}},
		"late but next":      {[][]int{{1}, {}, {}, {}, {2, 3}, {}}, []float32{0, 0, 1, -1, 2, 3}},
		"too late":           {[][]int{{1}, {3}, {}, {}, {4}, {2}}, []float32{0, 0, 1, -2, 3, 4}},
		"end of a talkspurt": {[][]int{{1}, {}, {}, {}, {}, {}, {}, {}, {}}, []float32{0, 0, 1, -1, -1, -1, -1, -1, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			m, _ := counted()
			var played []float32
			for _, arrived := range c.arrivals {
				for _, n := range arrived {
					m.Push(numbered(n))
				}
				played = append(played, middle(m.Next()))
			}
			require.Equal(t, c.played, played)
		})
	}
}

// middle returns a sample from the middle of a frame's only voice, or 0.
func middle(f Frame) float32 {
	if len(f) == 0 {
		return 0
	}
	return f[0].PCM[codec.FrameSize/2]
}

func TestDriftAndJitterNeitherStarveNorDelay(t *testing.T) {
	const frames = 30_000 // ten minutes
	for _, drift := range []float64{-0.001, 0, 0.001} {
		for _, jitter := range []float64{0, 1.5} { // in frames
			m, d := counted()
			random, sent, arrival := rand.New(rand.NewPCG(1, 2)), 0, 0.0
			for frame := range frames {
				for arrival <= float64(frame) {
					m.Push(numbered(sent))
					sent++
					arrival = float64(sent)/(1+drift) + jitter*random.Float64()
				}
				m.Next()
				require.LessOrEqual(t, m.buffers[0].buffered(), 100*millisecond, "drift %v, jitter %v", drift, jitter)
			}
			require.Zero(t, d.concealed+d.recovered, "drift %v, jitter %v", drift, jitter)
		}
	}
}

func TestDelayRecoversAfterOutage(t *testing.T) {
	m, _ := counted()
	sent := 0
	for frame := range 2500 {
		for ; sent <= frame && (frame < 100 || frame > 170); sent++ {
			m.Push(numbered(sent))
		}
		m.Next()
	}
	require.LessOrEqual(t, m.buffers[0].buffered(), talkMargin+tolerance)
}

func TestResamplingKeepsToneClean(t *testing.T) {
	for _, frequency := range []float64{1000, 12_000} {
		for _, direction := range []int{-1, 1} {
			p, out := newPlayout(), make([]float32, codec.FrameSize)
			p.direction = direction
			for n := range 6 {
				p.samples = append(p.samples, tone.Frame(frequency, 0.5, n)...)
			}
			p.read(out) // starts from silence
			for n := 1; n < 5; n++ {
				p.read(out)
				require.InDeltaSlice(t, tone.Frame(frequency*(1+float64(direction)/slipEvery), 0.5, n), out, 0.0015)
			}
		}
	}
}

// play mixes one second of each source's packets, and returns the last half of each output.
func play(sources map[string][][]byte, except ...string) [][]float32 {
	m, heard := New(codec.NewDecoder), make([][]float32, len(except))
	outputs := make([]Output, len(except))
	for n := range 50 {
		for who, packets := range sources {
			if packets[n] != nil {
				m.Push(packetOf(who, n, packets[n]))
			}
		}
		frame := m.Next()
		for i := range outputs {
			if pcm := outputs[i].Sum(frame, except[i]); n >= 25 {
				heard[i] = append(heard[i], pcm...)
			}
		}
	}
	return heard
}

func TestMixWithAndWithoutOwnVoice(t *testing.T) {
	lossy := tone.Packets(700)
	lossy[30], lossy[40] = nil, nil
	heard := play(map[string][][]byte{"ada": tone.Packets(400), "bea": lossy}, "", "ada")
	require.True(t, tone.Heard(heard[0], 400) && tone.Heard(heard[0], 700))
	require.True(t, tone.Absent(heard[1], 400) && tone.Heard(heard[1], 700))
}

// faultyDecoder fails every call.
type faultyDecoder struct{ countingDecoder }

func (*faultyDecoder) Decode(pcm []float32, _ []byte) ([]float32, error) {
	return pcm, codec.ErrDamaged
}
func (*faultyDecoder) Conceal(pcm []float32, _ []byte) ([]float32, error) {
	return pcm, codec.ErrDamaged
}

func TestFaultyDecoderSilencesOnlyItsSpeaker(t *testing.T) {
	decoders := []codec.Decoder{&faultyDecoder{}, codec.NewDecoder()}
	m := New(func() (d codec.Decoder) {
		d, decoders = decoders[0], decoders[1:]
		return d
	})
	var heard []float32
	output := NewOutput(nil)
	for n, packet := range tone.Packets(400) {
		m.Push(packetOf("mal", n, packet))
		m.Push(packetOf("ada", n, packet))
		heard = append(heard, output.Sum(m.Next(), "")...)
	}
	require.True(t, tone.Heard(heard, 400))
}

func TestLimiter(t *testing.T) {
	var l Limiter
	quiet := tone.Frame(400, 0.8, 0)
	l.Apply(quiet)
	const delay = lookAhead * codec.Channels
	require.Equal(t, tone.Frame(400, 0.8, 0)[:codec.FrameSize-delay], quiet[delay:])
	for n := range 5 {
		loud := tone.Frame(400, 3, n)
		l.Apply(loud)
		require.InDelta(t, ceiling, slices.Max(loud), 1e-5)
		if n > 0 {
			require.Less(t, tone.Level(loud, 1200), 0.01, "clipping would add this harmonic")
		}
	}
}

func TestArbitraryPacketsStayWithinBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m, output := New(codec.NewDecoder), NewOutput(nil)
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			m.Push(Packet{
				Source:    Source{Participant: strconv.Itoa(rapid.IntRange(0, 1).Draw(t, "source"))},
				Stream:    rapid.Uint64Range(1, 2).Draw(t, "stream"),
				Number:    rapid.Int64Range(0, 50).Draw(t, "number"),
				Timestamp: rapid.Uint32().Draw(t, "timestamp"),
				Payload:   rapid.SliceOfN(rapid.Byte(), 0, 80).Draw(t, "payload"),
			})
			for _, sample := range output.Sum(m.Next(), "") {
				if !(math.Abs(float64(sample)) <= 1) {
					t.Fatalf("sample %v", sample)
				}
			}
		}
	})
}

func TestSourcesAreBoundedAndForgotten(t *testing.T) {
	m, _ := counted()
	for i := range 3 * maxSources {
		m.Push(packetOf(strconv.Itoa(i), 1, []byte{0xf8, 1}))
	}
	require.Len(t, m.buffers, maxSources)
	for range forgetAfter + 20 {
		m.Next()
	}
	require.Empty(t, m.buffers)
}
