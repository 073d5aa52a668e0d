package bridge

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/line"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/codec/g711"
	"hubbub/sfu/mix"
	"hubbub/test/helpers/tone"
)

type fakeLine struct {
	status line.Status
	last   []byte // not a copy, so that its address shows which encoder made it
}

func (l *fakeLine) Status() line.Status               { return l.status }
func (l *fakeLine) Send(_ line.Codec, payload []byte) { l.last = payload }

func TestMutedCallersShareOneEncoder(t *testing.T) {
	m, packets := newMixer(nil), tone.Packets(400)
	add := func(c line.Codec, speaks bool) (*Earpiece, *fakeLine) {
		l := &fakeLine{status: line.Status{Codec: c}}
		e := &Earpiece{line: l, own: newDownmix(), participant: "caller"}
		e.SetSpeaking(speaks)
		m.earpieces = append(m.earpieces, e)
		return e, l
	}
	_, first := add(line.G722, false)
	prompted, second := add(line.G722, false)
	_, speaking := add(line.G722, true)
	_, narrow := add(line.PCMU, false)
	n := 0
	tick := func() {
		n++
		m.tick(func(push func(mix.Packet)) {
			push(
				mix.Packet{
					Source:    mix.Source{Participant: "ada"},
					Stream:    1,
					Number:    int64(n),
					Timestamp: uint32(n * codec.FrameSamples),
					Payload:   packets[n],
				},
			)
		})
	}
	for range 10 {
		tick()
	}
	assert.Same(t, &first.last[0], &second.last[0])
	assert.NotSame(t, &first.last[0], &speaking.last[0])
	assert.NotEqual(t, first.last, narrow.last)

	second.status.Held = true
	done := prompted.Play(Prompt{PCM: make([]float32, wideband/50)})
	tick()
	assert.Empty(t, second.last)
	second.status.Held = false
	tick()
	assert.NotSame(t, &first.last[0], &second.last[0], "the prompt has waited")
	<-done
	tick()
	assert.Same(t, &first.last[0], &second.last[0])
}

type recorder []sfu.Injected

func (r *recorder) Inject(p sfu.Injected) {
	p.Payload = slices.Clone(p.Payload)
	*r = append(*r, p)
}

// muLaw returns a tone over line noise at -55 dBov.
func muLaw(amplitude float64, from, samples int) line.Packet {
	p := line.Packet{Codec: line.PCMU, Stream: 1, Timestamp: uint32(from)}
	noise := rand.New(rand.NewPCG(1, uint64(from)))
	for i := range samples {
		p.Payload = append(
			p.Payload,
			g711.EncodeMuLaw(
				toInteger(
					float32(amplitude*math.Sin(2*math.Pi*700*float64(from+i)/g711.Rate)+0.0018*noise.NormFloat64()),
				),
			),
		)
	}
	return p
}

func TestAnyPacketDurationBecomesFramesOf20ms(t *testing.T) {
	for _, samples := range []int{80, 160, 240, 480} {
		var m Microphone
		var got recorder
		m.Connect(&got)
		for from := 0; from < 4800; from += samples {
			m.Receive(muLaw(tone.Amplitude, from, samples))
		}
		require.Len(t, got, 30)
		var pcm []float32
		decoder := codec.NewDecoder()
		for i, p := range got {
			assert.Equal(t, [2]int{i, i * codec.FrameSamples},
				[2]int{int(p.Sequence - got[0].Sequence), int(p.Timestamp - got[0].Timestamp)})
			assert.InDelta(t, 17, p.Level.Attenuation, 1)
			pcm, _ = decoder.Decode(pcm, p.Payload)
		}
		assert.True(t, tone.Heard(pcm, 700))
	}
}

func TestPausesAreNotEncodedAndLossIsPassedOn(t *testing.T) {
	var m Microphone
	var got recorder
	m.Connect(&got)
	frame := 0
	send := func(amplitude float64, frames, lost int) {
		for range frames {
			frame += 1 + lost
			p := muLaw(amplitude, frame*160, 160)
			p.Lost = lost
			m.Receive(p)
		}
	}
	send(0, 200, 0) // the noise floor adapts
	got = nil
	send(0, 100, 0)
	assert.Empty(t, got)
	send(tone.Amplitude, 1, 0)
	require.Len(t, got, 2, "the frame before the onset is sent too")
	send(tone.Amplitude, 1, 2)
	assert.Equal(t, [2]int{3, 3 * codec.FrameSamples},
		[2]int{int(got[2].Sequence - got[1].Sequence), int(got[2].Timestamp - got[1].Timestamp)})
	m.Connect(nil)
	send(tone.Amplitude, 5, 0)
	assert.Len(t, got, 3)
}

func TestOpusIsForwardedAsItIs(t *testing.T) {
	var m Microphone
	var got recorder
	m.Connect(&got)
	packets := tone.Packets(700)
	for i, payload := range packets {
		m.Receive(line.Packet{Codec: line.Opus, Timestamp: uint32(i * codec.FrameSamples), Payload: payload})
		require.Equal(t, payload, got[i].Payload)
	}
	assert.InDelta(t, 17, got[20].Level.Attenuation, 1)
	m.Receive(line.Packet{Codec: line.Opus, Payload: []byte{0xff}})
	assert.Len(t, got, len(packets), "a damaged packet was forwarded")
}

func FuzzMicrophone(f *testing.F) {
	f.Add(uint8(line.Opus), uint32(0), []byte(codec.Silence))
	f.Add(uint8(line.G722), uint32(1<<31), make([]byte, 161))
	f.Fuzz(func(t *testing.T, first uint8, step uint32, payload []byte) {
		var m Microphone
		var got recorder
		m.Connect(&got)
		for i := range 4 {
			m.Receive(
				line.Packet{
					Codec:     line.Codec(int(first)+i/2) % line.Codecs,
					Timestamp: step * uint32(i),
					Lost:      i % 2,
					Payload:   payload,
				},
			)
		}
		for _, p := range got {
			require.LessOrEqual(t, p.Level.Attenuation, uint8(127))
		}
	})
}
