package backup

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/test/helpers/database"
)

// site is a server's data, with its database open.
type site struct {
	Server

	t  testing.TB
	db *storage.DB
}

// newSite takes a PostgreSQL URL and an S3 URL, each of which may be empty.
func newSite(t testing.TB, postgres, files string) *site {
	t.Helper()
	s := &site{t: t, Server: emptyServer(t, postgres, files)}
	if postgres == "" {
		require.NoError(t, os.WriteFile(s.Database.File, emptyDatabase(t), 0o600))
	}
	s.db = database.Open(t, s.Database)
	return s
}

func emptyServer(t testing.TB, postgres, files string) Server {
	t.Helper()
	s := Server{Data: t.TempDir(), Database: storage.Location{Postgres: postgres}}
	if postgres == "" {
		s.Database.File = filepath.Join(s.Data, databaseFile)
	}
	var err error
	s.Uploads, err = OpenUploads(files, s.Data)
	require.NoError(t, err)
	return s
}

func emptyDatabase(t testing.TB) []byte {
	t.Helper()
	content, err := database.EmptyFile()
	require.NoError(t, err)
	return content
}

// upload adds a file, and a thumbnail if there is a second content. It returns their keys.
func (s *site) upload(id string, contents ...string) (keys []string) {
	s.t.Helper()
	for i, content := range contents {
		keys = append(keys, fmt.Sprint(id, ".", i+1))
		write(s.t, s.Uploads.object(keys[i]), content)
	}
	database.Exec(s.t, s.db, `INSERT INTO files (id, owner, holder, space, length, content, preview, metadata, details)
		VALUES ($1, 'ada', 'ada', 0, 0, 1, $2, '', $3)`,
		id, 2*(len(contents)-1), fmt.Sprintf(`{"size":%d}`, len(contents[0])))
	return keys
}

// claim makes the site a server with an identity and data.
func (s *site) claim(key string) {
	s.t.Helper()
	database.Exec(s.t, s.db, `INSERT INTO settings (name, value) VALUES ('signing key', $1)`, key)
	database.Exec(s.t, s.db, `INSERT INTO posts (conversation, seq, change, id, sender, at, body, details, reactions)
		VALUES (1, 1, 1, 1, 1, 1, 'hello', '', '')`)
}

func write(t testing.TB, to object, content string) {
	t.Helper()
	if _, local := to.store.(folder); local { // in place, so that hard links see it
		require.NoError(t, os.MkdirAll(filepath.Dir(to.String()), 0o700))
		require.NoError(t, os.WriteFile(to.String(), []byte(content), 0o600))
		return
	}
	require.NoError(t, to.store.put(context.Background(), to.name, strings.NewReader(content), 0))
}

// read returns "(missing)" for an object that does not exist.
func read(t testing.TB, from object) string {
	t.Helper()
	content, err := from.store.open(context.Background(), from.name)
	if err != nil {
		require.ErrorIs(t, err, blob.ErrNotFound)
		return "(missing)"
	}
	all, err := io.ReadAll(content)
	require.NoError(t, err)
	require.NoError(t, content.Close())
	return string(all)
}

func restore(t testing.TB, to Server, location string) Restored {
	t.Helper()
	restored, err := restoreFrom(t.Context(), to, location, nil)
	require.NoError(t, err)
	return restored
}

func restoreFrom(ctx context.Context, to Server, location string, progress Progress) (Restored, error) {
	candidates, err := Find(ctx, location)
	if err != nil {
		return Restored{}, err
	}
	from, err := Choose(ctx, candidates, progress)
	if err != nil {
		return Restored{}, err
	}
	defer from.Close() //nolint:errcheck // temporary
	return to.Restore(ctx, from, progress)
}

func keysOf(problems []Problem) (keys []string) {
	for _, p := range problems {
		keys = append(keys, p.Key)
	}
	return keys
}

// requirePrivate checks the modes of everything in a folder.
func requirePrivate(t require.TestingT, root string) {
	require.NoError(t, filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
		if err == nil && path != root {
			require.Zero(t, info.Mode().Perm()&0o077, path)
		}
		return err
	}))
}
