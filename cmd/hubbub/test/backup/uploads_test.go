package backup

import (
	"archive/zip"
	"bytes"
	"image"
	"image/png"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/s3"
	"hubbub/test/helpers/testclient"
)

func TestEmojiAndSoundsSurviveRestore(t *testing.T) {
	t.Parallel()
	data, restored, file := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "backup.db")
	s := cli.StartServer(t, nil, "--data="+data)
	boss := s.Owner(t, s.OwnersLink())
	session, err := s.HTTPClient("").SignIn(t.Context(), "boss", "correct horse")
	require.NoError(t, err)
	boss.MustMakeRoom("tea", client.RoomSettings{})
	web := s.HTTPClient(session.Token)
	var picture bytes.Buffer
	require.NoError(t, png.Encode(&picture, image.NewGray(image.Rect(0, 0, 64, 64))))
	upload, err := web.Upload(t.Context(), "kettle.png", bytes.NewReader(picture.Bytes()))
	require.NoError(t, err)
	emoji, err := boss.CreateEmoji(t.Context(), "kettle", upload)
	require.NoError(t, err)
	upload, err = web.Upload(t.Context(), "horn.wav", strings.NewReader(testclient.Wave(440, 50*time.Millisecond)))
	require.NoError(t, err)
	sound, err := boss.AddSound(t.Context(), "tea", upload, "Horn", "📯")
	require.NoError(t, err)
	wantEmoji, wantSound := downloaded(t, web, emoji.ID), downloaded(t, web, sound.ID)
	cli.Run(t, nil, "backup", file, "--data="+data).Printed(t)
	s.Signal(syscall.SIGKILL)

	require.NoError(t, os.RemoveAll(filepath.Join(data, filesFolder)))
	report := cli.Run(t, nil, "doctor", "--data="+data).Stdout
	assert.Contains(t, report, "(emoji :kettle:): missing")
	assert.Contains(t, report, `(sound "Horn" in room "tea"): missing`)

	cli.Run(t, nil, "restore", file, "--data="+restored).Printed(t)
	s = cli.StartServer(t, nil, "--data="+restored)
	boss, web = s.Connect(t, client.ConnectParams{Token: session.Token}), s.HTTPClient(session.Token)
	allEmoji, err := boss.CustomEmoji(t.Context())
	require.NoError(t, err)
	assert.Equal(t, []client.CustomEmoji{emoji}, allEmoji)
	sounds, err := boss.Sounds(t.Context(), "tea")
	require.NoError(t, err)
	assert.Equal(t, []client.Sound{sound}, sounds)
	assert.Equal(t, wantEmoji, downloaded(t, web, emoji.ID))
	assert.Equal(t, wantSound, downloaded(t, web, sound.ID))
}

func TestAccountExportHasUploads(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"folder", "S3"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			var settings string
			if kind == "S3" {
				settings = "files: s3+http://key:secret@" + s3.Start(t) + "/files/export?region=us-east-1"
			}
			u := startUsedServer(t, settings)
			export := func(more ...string) (r cli.Result, archive *zip.ReadCloser) {
				file := filepath.Join(t.TempDir(), "boss.zip")
				r = cli.Run(t, nil, slices.Concat([]string{"account", "export", "boss", "-o", file}, more, u.args)...)
				archive, err := zip.OpenReader(file)
				require.NoError(t, err, r.Stderr)
				t.Cleanup(func() { assert.NoError(t, archive.Close()) })
				return r, archive
			}
			r, archive := export()
			r.Printed(t)
			id, _, _ := strings.Cut(u.key, ".")
			content, err := fs.ReadFile(archive, "files/"+id+"-minutes.txt")
			require.NoError(t, err)
			assert.Equal(t, "agreed", string(content))

			r, _ = export("--files=none")
			assert.Equal(t, cli.ExitFailed, r.Code)
			assert.Contains(t, r.Stderr, "lacks 1 of the account's files")

			if kind == "folder" {
				require.NoError(t, os.Truncate(filepath.Join(u.data, filesFolder, id[:2], u.key), 2))
				r, _ = export()
				assert.Contains(t, r.Stderr, "lacks 1 of the account's files")
			}

			var elsewhere []string
			if kind == "S3" {
				elsewhere = []string{strings.NewReplacer("files: ", "--files=", "/export", "/other").Replace(settings)}
			}
			require.NoError(t, os.RemoveAll(filepath.Join(u.data, filesFolder, id[:2])))
			r, archive = export(elsewhere...)
			assert.Equal(t, cli.ExitFailed, r.Code)
			assert.Contains(t, r.Stderr, "lacks 1 of the account's files")
			content, err = fs.ReadFile(archive, "missing.json")
			require.NoError(t, err)
			assert.Contains(t, string(content), "minutes.txt")
		})
	}
}
