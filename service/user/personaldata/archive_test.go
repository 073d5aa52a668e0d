package personaldata

import (
	"archive/zip"
	"bytes"
	"context"
	"io"
	"io/fs"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/api/userdata"
)

func TestArchiveListsOmittedFiles(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	a := archive{zip: zip.NewWriter(&file), limit: 2}
	for _, id := range []string{"a", "gone", "c", "d"} {
		require.NoError(
			t,
			a.add(t.Context(), userdata.File{ID: id, Name: "x", Open: func(context.Context) (io.ReadCloser, error) {
				if id == "gone" {
					return nil, userdata.ErrGone
				}
				return io.NopCloser(strings.NewReader(id)), nil
			}}),
		)
	}
	require.NoError(t, a.close())
	r, err := zip.NewReader(bytes.NewReader(file.Bytes()), int64(file.Len()))
	require.NoError(t, err)
	require.Len(t, r.File, 2)
	content, err := fs.ReadFile(r, "files/a-x")
	require.NoError(t, err)
	require.Equal(t, "a", string(content))
	missing, err := fs.ReadFile(r, "missing.json")
	require.NoError(t, err)
	require.JSONEq(t, `[{"id":"gone","name":"x"},{"id":"c","name":"x"},{"id":"d","name":"x"}]`, string(missing))
}

func TestDownloadThatLacksFilesIsLogged(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	gone := userdata.File{Open: func(context.Context) (io.ReadCloser, error) { return nil, userdata.ErrGone }}
	s := &Service{cfg: Config{Log: slog.New(slog.NewTextHandler(&log, nil)), Modules: modulesWith(
		userdata.Provider{
			Export: func(context.Context, identity.Identity, func(any) error) error { return nil },
			Files: func(_ context.Context, _ identity.Identity, each func(userdata.File) error) error {
				return each(gone)
			},
		},
	)}}
	require.NoError(t, s.writeArchive(t.Context(), io.Discard, ownData{head: struct{}{}}, func() {}))
	require.Contains(t, log.String(), "missing=1")
}
