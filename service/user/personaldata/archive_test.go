package personaldata

import (
	"archive/zip"
	"bytes"
	"context"
	"io"
	"io/fs"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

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
