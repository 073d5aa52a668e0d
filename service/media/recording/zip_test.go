package recording

import (
	"archive/zip"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files"
	"hubbub/service/media/recording/recorddb"
)

func TestZIPInteroperability(t *testing.T) {
	t.Parallel()
	blobs, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	f := archive{blobs: blobs}
	defer f.discard()
	var piece []byte
	for i, name := range []string{"Zoë", "张伟", strings.Repeat("𠀀", 64), "../a\u202eb\u009b"} {
		piece = appendSpeaker(piece, i+1, speaker{user: identity.User{ID: name, Name: name}, screen: i == 2})
		piece = appendPacket(piece, i+1, int64(i*frame), []byte{0xf8, 0xff, 0xfe})
	}
	require.NoError(t, f.add(recorddb.Chunk{Writer: "one", Content: piece}))
	began := time.Date(2026, 12, 24, 15, 32, 10, 0, time.UTC)
	content, _, err := f.finish(recorddb.Recording{Began: began, Ended: began.Add(3 * time.Second)})
	require.NoError(t, err)
	defer blob.Discard(content)
	names := []string{
		"1 Zoë.ogg",
		"2 张伟.ogg",
		"3 " + strings.Repeat("𠀀", 60) + " (screen).ogg",
		"4 .._a_b_.ogg",
		"turns.json",
	}

	packed, err := zip.OpenReader(content.Name())
	require.NoError(t, err)
	defer packed.Close() //nolint:errcheck // only read
	tracks := t.TempDir()
	for i, entry := range packed.File {
		require.Equal(t, names[i], entry.Name)
		require.False(t, entry.NonUTF8, entry.Name)
		require.WithinDuration(t, began, entry.Modified, 0)
		from, err := entry.Open()
		require.NoError(t, err)
		track, err := io.ReadAll(from)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(tracks, entry.Name), track, 0o600))
	}

	processing := regexp.MustCompile(`^Processing file .*`) // opusinfo prints this even with -q
	const python = `import sys, zipfile
z = zipfile.ZipFile(sys.argv[1])
assert all(i.date_time == (2026, 12, 24, 15, 32, 10) for i in z.infolist())
z.extractall()`
	for _, c := range []struct {
		command  []string
		extracts bool
	}{
		{[]string{"unzip", "-q", content.Name()}, true},
		{[]string{"python3", "-c", python, content.Name()}, true},
		{[]string{"ffmpeg", "-v", "warning", "-xerror", "-i", filepath.Join(tracks, names[1]), "-f", "null", "-"}, false},
		{[]string{"opusinfo", "-q", filepath.Join(tracks, names[1])}, false},
	} {
		t.Run(c.command[0], func(t *testing.T) {
			if _, err := exec.LookPath(c.command[0]); err != nil {
				t.Skip(err)
			}
			run := exec.CommandContext(t.Context(), c.command[0], c.command[1:]...)
			run.Dir, run.Env = t.TempDir(), append(os.Environ(), "LC_ALL=C.UTF-8")
			output, err := run.CombinedOutput()
			require.NoError(t, err, "%s", output)
			if !c.extracts {
				require.Empty(t, strings.TrimSpace(processing.ReplaceAllString(string(output), "")))
				return
			}
			for _, name := range names {
				require.FileExists(t, filepath.Join(run.Dir, name))
			}
		})
	}
}

func TestFileNamesFitFileSystems(t *testing.T) {
	t.Parallel()
	name := speaker{user: identity.User{Name: strings.Repeat("𠀀", 64)}, screen: true}.fileName(100)
	require.LessOrEqual(t, len(name), files.MaxName)
	require.Equal(t, "100 "+strings.Repeat("𠀀", 59)+" (screen).ogg", name)
}
