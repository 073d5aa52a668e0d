package prompt

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/program"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
)

func TestEveryPromptHasAudioAndIsDocumented(t *testing.T) {
	source, err := os.ReadFile("prompt.go")
	require.NoError(t, err)
	names := regexp.MustCompile(`Name = "(.*)"`).FindAllStringSubmatch(string(source), -1)
	for _, language := range []string{English, Chinese} {
		set, err := LoadLanguage(language, "")
		require.NoError(t, err)
		texts, err := os.ReadFile(language + "/prompts.tsv")
		require.NoError(t, err)
		assert.Len(t, set, len(names))
		for _, name := range names {
			require.NotEmpty(t, set[Name(name[1])], name[1])
			assert.Greater(t, slices.Max(set[Name(name[1])]), float32(0.1), name[1])
			assert.Contains(t, "\n"+string(texts), "\n"+name[1]+"\t")
		}
		assert.Less(t, len(set[ShuttingDown]), Rate*23/10, "a shutdown does not wait that long")
	}
}

func folderWith(t *testing.T, files map[string]string) string {
	t.Helper()
	folder := t.TempDir()
	for name, content := range files {
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte(content), 0o600))
	}
	return folder
}

func TestReplacingPrompts(t *testing.T) {
	second := testclient.Wave(500, time.Second)
	set, err := Load(
		folderWith(
			t,
			map[string]string{
				"Goodbye.WAV":   second,
				"joined.wav":    testclient.Wave(500, 0),
				"._goodbye.wav": "",
				"LICENSE":       "",
			},
		),
	)
	require.NoError(t, err)
	assert.Len(t, set[Goodbye], Rate)
	assert.Empty(t, set[Joined])
	assert.NotEmpty(t, set[Muted])

	for want, files := range map[string]map[string]string{
		"good-bye.wav is not the name of a prompt": {"good-bye.wav": second},
		"goodbye.wav: not a WAV file":              {"goodbye.wav": "ID3"},
		"goodbye.wav: too long":                    {"goodbye.wav": testclient.Wave(500, 31*time.Second)},
		"callers must be notified":                 {"recorded.wav": testclient.Wave(500, 0)},
		"has no WAV files":                         {"goodbye.mp3": ""},
	} {
		_, err := Load(folderWith(t, files))
		require.ErrorContains(t, err, want)
	}
}

func TestReadsWhatFFmpegWrites(t *testing.T) {
	ffmpeg := program.FindCondaTool(t, "ffmpeg")
	for _, format := range []string{"pcm_u8 -ar 8000", "pcm_s16le -ar 22050", "pcm_s24le -ar 96000", "pcm_f32le -ar 44100", "pcm_f64le", "pcm_alaw -ar 8000", "pcm_mulaw -ar 8000"} {
		file, err := exec.Command(ffmpeg, strings.Fields("-v error -f lavfi -i aevalsrc=0.2*sin(2*PI*500*t):d=0.5:c=stereo -c:a "+format+" -f wav -")...).
			Output()
		require.NoError(t, err)
		pcm, err := parseWAV(file)
		require.NoError(t, err, format)
		require.InDelta(t, Rate/2, len(pcm), 2, format)
		assert.InDelta(t, tone.Amplitude, slices.Max(pcm[1000:7000]), 0.02, format)
	}
}

func FuzzWAV(f *testing.F) {
	f.Add([]byte(testclient.Wave(500, time.Millisecond)))
	f.Fuzz(func(t *testing.T, file []byte) {
		pcm, _ := parseWAV(file)
		for _, sample := range pcm {
			require.InDelta(t, 0, sample, 3)
		}
	})
}
