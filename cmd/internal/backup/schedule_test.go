package backup

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	testdb "hubbub/test/database"
	"hubbub/test/logcapture"
)

const day = 24 * time.Hour

// fixture is a server with one upload. Virtual time starts on 2000-01-01.
type fixture struct {
	*testing.T
	Config

	db     *storage.DB
	upload string
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	data := t.TempDir()
	f := &fixture{T: t, Config: Config{
		Source: Source{
			Database: storage.Location{File: filepath.Join(data, database)},
			Files:    filepath.Join(data, "files"),
		},
		Folder:   t.TempDir(),
		Interval: day,
		Keep:     2,
		Log:      slog.New(slog.DiscardHandler),
	}}
	f.db, f.upload = testdb.Open(t, f.Database), blob.Path(f.Files, "abc.1")
	testdb.Exec(
		t,
		f.db,
		`INSERT INTO files (id, owner, holder, space, length, content, metadata, details) VALUES ('abc', 'ada', 'ada', 5, 5, 1, '', '{}')`,
	)
	require.NoError(t, os.MkdirAll(filepath.Dir(f.upload), 0o700))
	require.NoError(t, os.WriteFile(f.upload, []byte("hello"), 0o600))
	return f
}

// runFor runs a new schedule, as after a restart.
func (f *fixture) runFor(d time.Duration) *Schedule {
	s, err := NewSchedule(f.Config)
	require.NoError(f, err)
	ctx, cancel := context.WithTimeout(f.Context(), d)
	defer cancel()
	s.Run(ctx)
	return s
}

func (f *fixture) want(names ...string) {
	f.Helper()
	entries, err := os.ReadDir(f.Folder)
	require.NoError(f, err)
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	assert.Equal(f, names, got)
}

func TestRotationAndRestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		for _, name := range []string{"hubbub-20991231-000000", "photos"} {
			require.NoError(t, os.Mkdir(filepath.Join(f.Folder, name), 0o700))
		}
		f.runFor(2*day + time.Hour)
		f.want("hubbub-20000102-000000", "hubbub-20000103-000000", "hubbub-20991231-000000", "photos")
		s := f.runFor(day)
		f.want("hubbub-20000103-000000", "hubbub-20000104-000000", "hubbub-20991231-000000", "photos")
		assert.Equal(t, "hello", logcapture.File(t,
			blob.Path(filepath.Join(f.Folder, "hubbub-20000104-000000", database+FilesSuffix), "abc.1")))
		last, failure := s.Status()
		require.NoError(t, failure)
		assert.Equal(t, "hubbub-20000104-000000", last.UTC().Format(nameLayout))
	})
}

func TestFailedBackupReplacesNothing(t *testing.T) {
	t.Parallel()
	const good = "hubbub-20000101-000000"
	for name, c := range map[string]struct {
		damage func(*fixture)
		want   string
		left   []string
	}{
		"lost upload": {func(f *fixture) { require.NoError(f, os.Remove(f.upload)) }, "1 of 1 uploaded files", []string{good, incomplete}},
		"invalid row": {func(f *fixture) {
			testdb.Exec(f.T, f.db, `CREATE TABLE checked (n INTEGER); INSERT INTO checked VALUES (NULL); PRAGMA writable_schema = 1;
				UPDATE sqlite_schema SET sql = 'CREATE TABLE checked (n INTEGER NOT NULL)' WHERE name = 'checked'`)
		}, "NULL", []string{good}},
		"no schema": {func(f *fixture) { testdb.Exec(f.T, f.db, `DROP TABLE schema`) }, "not a Hubbub backup", []string{good}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t)
				f.Keep = 1
				f.runFor(time.Minute)
				c.damage(f)
				s := f.runFor(day + time.Hour)
				last, failure := s.Status()
				require.ErrorContains(t, failure, c.want)
				assert.Equal(t, good, last.Format(nameLayout))
				assert.Equal(t, 2, s.failures, "retried after an hour")
				f.want(c.left...)
			})
		})
	}
}
