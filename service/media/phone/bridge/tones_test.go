package bridge

import (
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/line"
	"hubbub/service/media/phone/prompt"
	"hubbub/sfu/codec"
	"hubbub/sfu/codec/resample"
	"hubbub/test/helpers/tier"
)

// keyTones describes how a phone sends keys.
type keyTones struct {
	ms                      int
	row, column, off, noise float64 // amplitudes, and the frequencies' relative error
}

// of returns keys in wideband, each followed by 45 ms without.
func (k keyTones) of(keys string) (pcm []float32) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, key := range []byte(keys) {
		at := slices.Index([]byte(toneKeys), key)
		row, column := [...]float64{697, 770, 852, 941}[at/3], [...]float64{1209, 1336, 1477}[at%3]
		for i := range (k.ms + 45) * wideband / 1000 {
			sample, phase := k.noise*random.NormFloat64(), 2*math.Pi*(1+k.off)*float64(i)/wideband
			if i < k.ms*wideband/1000 {
				sample += k.row*math.Sin(row*phase) + k.column*math.Sin(column*phase)
			}
			pcm = append(pcm, float32(sample))
		}
	}
	return append(pcm, make([]float32, wideband/10)...)
}

// transmit sends wideband audio through a codec, and returns the keys. to may be nil.
func transmit(c line.Codec, pcm []float32, to Publisher) (keys string) {
	m := Microphone{OnKey: func(key byte) { keys += string(key) }}
	m.Connect(to)
	var e encoder
	for i := range len(pcm) / (wideband / 50) {
		payload := e.encode(c, pcm[i*wideband/50:][:wideband/50])
		m.Receive(line.Packet{Codec: c, Timestamp: uint32(i * c.ClockRate() / 50), Payload: payload})
	}
	return keys
}

func TestKeysAsTones(t *testing.T) {
	const keys = "1123456789*00#"
	for name, tc := range map[string]struct {
		keyTones

		want string
	}{
		"short":         {keyTones{40, 0.2, 0.2, 0, 0}, keys},
		"long":          {keyTones{400, 0.2, 0.2, 0, 0}, keys},
		"quiet":         {keyTones{50, 0.02, 0.02, 0, 0}, keys},
		"noisy":         {keyTones{50, 0.1, 0.1, 0, 0.025}, keys},
		"weak column":   {keyTones{50, 0.25, 0.1, 0, 0}, keys},
		"strong column": {keyTones{50, 0.1, 0.158, 0, 0}, keys},
		"high":          {keyTones{50, 0.2, 0.2, 0.015, 0}, keys},
		"low":           {keyTones{50, 0.2, 0.2, -0.015, 0}, keys},
		"far off":       {keyTones{50, 0.2, 0.2, 0.035, 0}, ""},
		"too short":     {keyTones{23, 0.2, 0.2, 0, 0}, ""},
		"one tone":      {keyTones{50, 0.2, 0, 0, 0}, ""},
	} {
		for _, c := range []line.Codec{line.PCMA, line.G722} {
			assert.Equal(t, tc.want, transmit(c, tc.of(keys), nil), "%s in %s", name, c)
		}
	}
	assert.Equal(t, keys, transmit(line.Opus, keyTones{100, 0.2, 0.2, 0, 0}.of(keys), nil))
}

func TestTonesAreNotPublished(t *testing.T) {
	for _, c := range []line.Codec{line.PCMU, line.Opus} {
		var got recorder
		require.Equal(t, "*6", transmit(c, keyTones{300, 0.2, 0.2, 0, 0}.of("*6"), &got))
		decoder, loud := codec.NewMonoDecoder(wideband), 0
		for _, p := range got {
			if pcm, err := decoder.Decode(nil, p.Payload); err == nil && slices.Max(pcm) > 0.1 {
				loud++
			}
		}
		assert.LessOrEqual(t, loud, 4, "of 30 frames in %s", c)
	}
}

func TestOnsetsOfTonesAreNotPublished(t *testing.T) {
	for offset := 0; offset < wideband/50; offset += wideband / 1000 {
		var got recorder
		pcm := append(make([]float32, wideband/10+offset), keyTones{80, 0.2, 0.2, 0, 0}.of("5310")...)
		pcm = append(pcm, make([]float32, wideband/10-len(pcm)%(wideband/50))...)
		require.Equal(t, "5310", transmit(line.PCMU, pcm, &got))
		decoder := codec.NewMonoDecoder(wideband)
		for _, p := range got {
			heard, err := decoder.Decode(nil, p.Payload)
			require.NoError(t, err)
			require.Less(t, slices.Max(heard), float32(0.03), "%d samples into a frame", offset)
		}
	}
}

// wantNoKeys plays speech at several pitches.
func wantNoKeys(t *testing.T, speech []float32) {
	t.Helper()
	for _, rate := range []int{8000, 6400, 5300} {
		d, muted := newToneDetector(8000), 0
		for frame := range slices.Chunk(resample.Convert(speech, wideband, rate), 160) {
			if d.observe(frame, func(key byte) { t.Errorf("speech pressed %c", key) }) {
				muted++
			}
		}
		assert.LessOrEqual(t, muted, len(speech)/wideband/10, "frames were muted")
	}
}

func TestSyntheticSpeechPressesNoKeys(t *testing.T) {
	for _, language := range []string{prompt.English, prompt.Chinese} {
		set, err := prompt.LoadLanguage(language, "")
		require.NoError(t, err)
		wantNoKeys(t, slices.Concat(set[prompt.Joined], set[prompt.EnterPIN], set[prompt.SomebodyJoined]))
	}
}

func TestRecordedSpeechPressesNoKeys(t *testing.T) {
	tier.All(t)
	files, _ := filepath.Glob("/usr/share/pocketsphinx/test/data/*/*.wav") // 16 bits at 16 kHz
	if len(files) == 0 {
		t.Skip("requires pocketsphinx-testdata: scripts/install-test-deps all installs it")
	}
	var speech []float32
	for _, file := range files {
		raw, err := os.ReadFile(file)
		require.NoError(t, err)
		for i := 0; i+1 < len(raw); i += 2 {
			speech = append(speech, toFloat(int16(raw[i])|int16(raw[i+1])<<8))
		}
	}
	wantNoKeys(t, speech)
}
