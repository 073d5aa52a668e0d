package codec_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/sfu/opus/oggopus"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/tone"
)

// preSkip is the number of samples that opusdec drops from the start of our files and of opusenc's.
const preSkip = 312

// opusdec decodes a file with libopus.
func opusdec(t *testing.T, file []byte) []float32 {
	t.Helper()
	in := filepath.Join(t.TempDir(), "in.opus")
	require.NoError(t, os.WriteFile(in, file, 0o600))
	raw, err := exec.Command(program.Find(t, "opusdec"), "--quiet", "--float", "--rate", "48000", "--force-stereo", in, "-").
		Output()
	require.NoError(t, err)
	return tone.FromBytes(raw)
}

func decode(t *testing.T, file []byte) (pcm []float32) {
	t.Helper()
	decoder, packets := codec.NewDecoder(), oggopus.NewReader(bytes.NewReader(file))
	for {
		packet, err := packets.Next()
		if errors.Is(err, io.EOF) {
			return pcm[preSkip*codec.Channels:]
		}
		require.NoError(t, err)
		pcm, err = decoder.Decode(pcm, packet)
		require.NoError(t, err)
	}
}

func requireSame(t *testing.T, libopus, ours []float32) {
	t.Helper()
	require.Greater(t, len(libopus), codec.Rate)
	var signal, noise float64
	for i, sample := range libopus {
		signal, noise = signal+math.Pow(float64(sample), 2), noise+math.Pow(float64(sample-ours[i]), 2)
	}
	require.Greater(t, 10*math.Log10(signal/noise), 50.0, "SNR in dB")
}

func TestDecoderMatchesLibopus(t *testing.T) {
	opusenc := program.Find(t, "opusenc")
	var raw bytes.Buffer
	random := rand.New(rand.NewPCG(1, 2))
	for n := range 100 {
		for _, sample := range tone.Frame(150+float64(n/10*50), 0.3, n) {
			require.NoError(t,
				binary.Write(&raw, binary.LittleEndian, int16(32767*float64(sample)+1000*random.NormFloat64())))
		}
	}
	for name, flags := range map[string][]string{
		"SILK":        {"--downmix-mono", "--speech", "--bitrate=10"},
		"SILK 60 ms":  {"--downmix-mono", "--speech", "--bitrate=10", "--framesize=60"},
		"hybrid":      {"--downmix-mono", "--speech", "--bitrate=28"},
		"CELT stereo": {"--music", "--bitrate=128"},
	} {
		t.Run(name, func(t *testing.T) {
			encode := exec.Command(opusenc, append(flags, "--quiet", "--raw", "-", "-")...)
			encode.Stdin = bytes.NewReader(raw.Bytes())
			file, err := encode.Output()
			require.NoError(t, err)
			requireSame(t, opusdec(t, file), decode(t, file))
		})
	}
}

func TestLibopusDecodesEncoder(t *testing.T) {
	var file bytes.Buffer
	ogg, encoder := oggopus.NewWriter(&file, 1),
		codec.NewEncoder(codec.EncoderConfig{MonoBitrate: 64_000, StereoBitrate: 128_000})
	// Stereo with a silent right channel, then mono, silence, and mono again.
	for n := range 200 {
		pcm := tone.Frame(400, tone.Amplitude, n)
		for i := range pcm {
			if n < 50 && i%2 == 1 || n/50 == 2 {
				pcm[i] = 0
			}
		}
		packet, err := encoder.Encode(pcm, n < 50)
		require.NoError(t, err)
		require.NoError(t, ogg.Write(int64(n)*codec.FrameSamples, packet))
	}
	require.NoError(t, ogg.Close(0))
	pcm := opusdec(t, file.Bytes())
	requireSame(t, pcm, decode(t, file.Bytes()))
	for second, want := range [][2]float64{{tone.Amplitude, 0}, {tone.Amplitude, tone.Amplitude}, {0, 0}, {tone.Amplitude, tone.Amplitude}} {
		for channel, level := range want {
			require.InDelta(t, level, tone.Level(pcm[second*50*codec.FrameSize+channel:][:45*codec.FrameSize], 400),
				0.01, "second %d", second)
		}
	}
}

func TestEncoderSkipsSilence(t *testing.T) {
	packet, err := codec.NewEncoder(codec.EncoderConfig{MonoBitrate: 64_000}).Encode(make([]float32, codec.FrameSize),
		false)
	require.NoError(t, err)
	require.Equal(t, codec.Silence, string(packet))
}

// FuzzDecoder checks that a decoder recovers from any packet.
func FuzzDecoder(f *testing.F) {
	packets := tone.Packets(400)
	random := rand.New(rand.NewPCG(3, 4))
	for toc := 0; toc < 256; toc += 5 {
		packet := []byte{byte(toc)}
		for range random.IntN(200) {
			packet = append(packet, byte(random.Uint32()))
		}
		f.Add(packet)
	}
	f.Fuzz(func(t *testing.T, damaged []byte) {
		if pcm, err := codec.NewMonoDecoder(16000).Decode(nil, damaged); err != nil {
			require.Empty(t, pcm)
		}
		decoder := codec.NewDecoder()
		_, _ = decoder.Decode(nil, packets[0])
		_, _ = decoder.Conceal(nil, damaged)
		if pcm, err := decoder.Decode(nil, damaged); err != nil {
			require.Empty(t, pcm)
		}
		var pcm []float32
		for _, packet := range packets[:30] {
			var err error
			pcm, err = decoder.Decode(pcm, packet)
			require.NoError(t, err)
		}
		require.True(t, tone.Heard(pcm[20*codec.FrameSize:], 400))
	})
}
