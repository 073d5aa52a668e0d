package soundboard

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/testclient"
)

// extensible rewrites a file of testclient.Wave with a WAVEFORMATEXTENSIBLE header.
func extensible(wave, subformat string) string {
	return wave[:16] + "\x28\x00\x00\x00\xfe\xff" + wave[22:36] + "\x16\x00\x10\x00\x04\x00\x00\x00" + subformat + wave[36:]
}

func FuzzCheckWave(f *testing.F) {
	horn := testclient.Wave(440, time.Millisecond)
	f.Add(horn)
	f.Add(extensible(horn, subformatPCM))
	f.Fuzz(func(t *testing.T, file string) {
		if checkWave(strings.NewReader(file)) == nil {
			require.Regexp(t, `(?s)^RIFF.*WAVE.*fmt .*data.`, file)
		}
	})
}

func TestCheckWave(t *testing.T) {
	t.Parallel()
	horn := testclient.Wave(440, time.Second)
	for name, c := range map[string]struct{ file, wrong string }{
		"a second":                  {horn, ""},
		"with a title before it":    {horn[:12] + "LIST\x03\x00\x00\x00tea\x00" + horn[12:], ""},
		"from a pipe":               {strings.Replace(horn, "data\x00\x7d\x00\x00", "data\xff\xff\xff\xff", 1), ""},
		"extensible":                {extensible(horn, subformatPCM), ""},
		"extensible float":          {extensible(horn, "\x03"+subformatPCM[1:]), "16-bit PCM"},
		"extensible without a GUID": {strings.Replace(horn, "\x10\x00\x00\x00\x01\x00", "\x10\x00\x00\x00\xfe\xff", 1), "16-bit PCM"},
		"18-byte format":            {horn[:16] + "\x12\x00\x00\x00" + horn[20:36] + "\x00\x00" + horn[36:], ""},
		"96 kHz":                    {strings.Replace(horn, "\x80\x3e\x00\x00", "\x00\x77\x01\x00", 1), ""},
		"tags after six seconds":    {testclient.Wave(440, MaxLength) + "LIST\x00\x80\x00\x00" + strings.Repeat("x", 0x8000), ""},
		"long, from a pipe":         {testclient.Wave(440, 7*time.Second)[:40] + "\x00\xf0\xff\x7f" + strings.Repeat("x", 7*32_000), "7.0 s long"},
		"size never written":        {horn[:40] + "\x00\x00\x00\x00" + horn[44:], "convert it with ffmpeg"},
		"two data chunks":           {horn + testclient.Wave(440, 7*time.Second)[36:], "several data chunks"},
		"six seconds":               {testclient.Wave(440, MaxLength), ""},
		"seven seconds":             {testclient.Wave(440, 7*time.Second), "sound is 7.0 s long, maximum is 6 s"},
		"nothing":                   {testclient.Wave(440, 0), "the sound is empty"},
		"no chunk at all":           {horn[:12], "not a WAV file"},
		"truncated format chunk":    {horn[:24], "not a WAV file"},
		"an MP3 file":               {"ID3\x04\x00\x00\x00\x00\x00\x00 and so on", "not a WAV file"},
		"compressed":                {strings.Replace(horn, "\x10\x00\x00\x00\x01\x00", "\x10\x00\x00\x00\x55\x00", 1), "not a WAV file"},
		"zero sample rate":          {strings.Replace(horn, "\x80\x3e\x00\x00\x00\x7d", "\x00\x00\x00\x00\x00\x7d", 1), "not a WAV file"},
		"6 channels":                {strings.Replace(horn, "\x01\x00\x01\x00", "\x01\x00\x06\x00", 1), "not a WAV file"},
	} {
		err := checkWave(strings.NewReader(c.file))
		if c.wrong == "" {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, c.wrong, name)
		}
	}
}
