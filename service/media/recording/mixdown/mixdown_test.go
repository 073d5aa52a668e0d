package mixdown_test

import (
	"bytes"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/recording/mixdown"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus/oggopus"
	"hubbub/test/helpers/tone"
)

// track returns a track of four seconds with a tone from one second to another.
func track(t *testing.T, frequency float64, from, to int) []byte {
	t.Helper()
	var file bytes.Buffer
	ogg, packets := oggopus.NewWriter(&file, 1), tone.Packets(frequency)
	for n := from * 50; n < to*50; n++ {
		if n%20 != 10 { // lost
			require.NoError(t, ogg.Write(int64(n)*codec.FrameSamples, packets[n%50]))
		}
	}
	require.NoError(t, ogg.Close(4*codec.Rate))
	return file.Bytes()
}

func mixAll(plan mixdown.Plan, tracks ...[]byte) (file []byte, err error) {
	var out bytes.Buffer
	var readers []io.Reader
	for _, content := range tracks {
		readers = append(readers, bytes.NewReader(content))
	}
	m := mixdown.New(&out, plan, readers)
	for done := false; !done && err == nil; {
		done, err = m.Step()
	}
	return out.Bytes(), err
}

func TestTracksAreMixedInPlace(t *testing.T) {
	file, err := mixAll(mixdown.Plan{Duration: 4 * time.Second}, track(t, 400, 0, 2), track(t, 700, 1, 3))
	require.NoError(t, err)
	var pcm []float32
	decoder, packets := codec.NewDecoder(), oggopus.NewReader(bytes.NewReader(file))
	for packet, err := packets.Next(); !errors.Is(err, io.EOF); packet, err = packets.Next() {
		require.NoError(t, err)
		pcm, err = decoder.Decode(pcm, packet)
		require.NoError(t, err)
	}
	require.Len(t, pcm, 200*codec.FrameSize)
	for second, want := range [][2]float64{{tone.Amplitude, 0}, {tone.Amplitude, tone.Amplitude}, {0, tone.Amplitude}, {0, 0}} {
		part := pcm[second*50*codec.FrameSize:][:50*codec.FrameSize]
		levels := []float64{tone.Level(part, 400), tone.Level(part, 700)}
		require.InDeltaSlice(t, want[:], levels, 0.02, "second %d", second)
	}
}

func TestSizeIsKnownInAdvance(t *testing.T) {
	sound := track(t, 400, 0, 1)
	for _, duration := range []time.Duration{0, time.Millisecond, time.Second, 1001 * time.Millisecond, time.Minute} {
		for _, music := range []bool{false, true} {
			plan := mixdown.Plan{Title: "茶 2026", Duration: duration, Music: music}
			file, err := mixAll(plan, sound)
			require.NoError(t, err)
			require.Len(t, file, int(plan.Size()), "%+v", plan)
		}
	}
}

func TestTruncatedTrackFails(t *testing.T) {
	sound := track(t, 400, 0, 4)
	_, err := mixAll(mixdown.Plan{Duration: 4 * time.Second}, sound[:len(sound)-10])
	require.ErrorIs(t, err, io.ErrUnexpectedEOF)
}

func TestTrackWithHighBitrateIsMixedAsMusic(t *testing.T) {
	for bitrate, music := range map[int64]bool{32_000: false, 68_000: false, 96_000: true, 320_000: true} {
		of := filedb.Recording{Duration: 8000, Speakers: []filedb.Speaker{{Sound: filedb.Part{Size: bitrate}}}}
		want := mixdown.Plan{Duration: 8 * time.Second, Music: music}
		require.Equal(t, want.Size(), mixdown.NewMixer().Size("", &of), bitrate)
	}
}
