package backup

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage/blob"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

// scheduled is a server with one upload. Virtual time starts on 2000-01-01.
type scheduled struct {
	*site
	Config

	folder string
}

func newScheduled(t *testing.T) *scheduled {
	t.Helper()
	f := &scheduled{site: newSite(t, "", ""), folder: t.TempDir()}
	f.Config = Config{
		Server: func() (Server, error) { return f.site.Server, nil }, Repository: &Repository{folder{root: f.folder}},
		Times: Times{Interval: day}, Keep: 2, Log: slog.New(slog.DiscardHandler),
	}
	f.upload("abc", "hello")
	return f
}

// runFor runs a new schedule, as after a restart.
func (f *scheduled) runFor(d time.Duration) *Schedule {
	s := NewSchedule(f.Config)
	ctx, cancel := context.WithTimeout(f.t.Context(), d)
	defer cancel()
	s.Run(ctx)
	return s
}

func (f *scheduled) want(names ...string) {
	f.t.Helper()
	entries, err := os.ReadDir(f.folder)
	require.NoError(f.t, err)
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	assert.Equal(f.t, names, got)
}

func (f *scheduled) copyIn(name string) string {
	return blob.Path(filepath.Join(f.folder, name, databaseFile+FilesSuffix), "abc.1")
}

func TestRotationAndRestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newScheduled(t)
		for _, name := range []string{"hubbub-20991231-000000", "photos"} {
			write(t, object{f.Repository.store, name + "/" + databaseFile}, "")
		}
		f.runFor(2*day + time.Hour)
		f.want("hubbub-20000102-000000", "hubbub-20000103-000000", "hubbub-20991231-000000", "photos")
		s := f.runFor(day)
		f.want("hubbub-20000103-000000", "hubbub-20000104-000000", "hubbub-20991231-000000", "photos")
		assert.Equal(t, "hello", logcapture.File(t, f.copyIn("hubbub-20000104-000000")))
		last, failure := s.Status()
		require.NoError(t, failure)
		assert.Equal(t, "hubbub-20000104-000000", last.UTC().Format(nameLayout))
	})
}

func TestFailedBackupReplacesNothing(t *testing.T) {
	t.Parallel()
	const good = "hubbub-20000101-000000"
	for want, damage := range map[string]string{
		"NULL": `CREATE TABLE checked (n INTEGER); INSERT INTO checked VALUES (NULL); PRAGMA writable_schema = 1;
			UPDATE sqlite_schema SET sql = 'CREATE TABLE checked (n INTEGER NOT NULL)' WHERE name = 'checked'`,
		"not a Hubbub backup": `DROP TABLE schema`,
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				f := newScheduled(t)
				f.Keep = 1
				f.runFor(time.Minute)
				database.Exec(t, f.db, damage)
				s := f.runFor(day + time.Hour)
				last, failure := s.Status()
				require.ErrorContains(t, failure, want)
				assert.Equal(t, good, last.Format(nameLayout))
				assert.Equal(t, 2, s.failures, "retried after an hour")
				f.want(good)
			})
		})
	}
}

func TestLostUploadsDoNotStopBackups(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newScheduled(t)
		f.Keep = 1
		f.runFor(time.Minute)
		f.upload("new", "never backed up")
		write(t, f.Uploads.object("abc.1"), "")
		require.NoError(t, os.Remove(f.Uploads.object("new.1").String()))
		f.runFor(2 * day)
		f.want("hubbub-20000103-000000")
		assert.Equal(t, "hello", logcapture.File(t, f.copyIn("hubbub-20000103-000000")))
		s := f.runFor(time.Minute)
		assert.Equal(t, Health{1, 1, 0, "new.1: missing; abc.1: has 0 bytes instead of 5"}, s.State().Health)
		_, failure := s.Status()
		require.ErrorContains(t, failure, "new.1")
	})
}

// unreachable is a store that is down until a time.
type unreachable struct {
	store

	until time.Time
}

func (u unreachable) stat(ctx context.Context, name string) (size int64, tag string, err error) {
	if time.Now().Before(u.until) {
		return 0, "", blob.ErrUnavailable
	}
	return u.store.stat(ctx, name)
}

func TestBackupDuringOutageIsRetriedAndRotatesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newScheduled(t)
		f.runFor(day + time.Minute)
		f.Uploads.store = unreachable{f.Uploads.store, time.Now().Add(day + 2*time.Hour + 30*time.Minute)}
		write(t, f.Uploads.object("abc.1"), "hello") // only a plain folder is sharded
		f.upload("new", "late")
		s := f.runFor(day + 3*time.Hour + time.Minute)
		_, failure := s.Status()
		require.NoError(t, failure)
		assert.Equal(t, 3, s.failures)
		f.want("hubbub-20000102-000000", "hubbub-20000103-030000")
	})
}

func TestNewServerDoesNotRotateOutLostOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newScheduled(t)
		f.Keep = 1
		f.claim("lost")
		f.runFor(time.Minute)
		f.site = newSite(t, "", "")
		f.runFor(2*day + time.Hour)
		f.want("hubbub-20000101-000000", "hubbub-20000103-000100")
		candidates, err := Find(t.Context(), f.folder)
		require.NoError(t, err)
		assert.Equal(t, "hubbub-20000101-000000", candidates[0].Name())
	})
}

func TestOneNodeMakesEachBackup(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newScheduled(t)
		f.Shared, f.Interval, f.Keep = f.db, 5*time.Minute, 10
		_, err := changeShared(t.Context(), f.db, statePrefix+f.folder, func(r *record) {
			r.Lease = time.Now().Add(leaseTime) // of a node that has died
		})
		require.NoError(t, err)
		nodes := make([]*Schedule, 3)
		var running sync.WaitGroup
		for i := range nodes {
			running.Go(func() { nodes[i] = f.runFor(8 * time.Minute) })
		}
		running.Wait()
		f.want("hubbub-20000101-000200", "hubbub-20000101-000700")
		for _, node := range nodes {
			assert.Equal(t, "hubbub-20000101-000700", node.State().Last.Format(nameLayout))
		}
	})
}

func TestTimeOfDay(t *testing.T) {
	t.Parallel()
	berlin, err := time.LoadLocation("Europe/Berlin")
	require.NoError(t, err)
	const layout = "2006-01-02 15:04 MST"
	for _, c := range []struct {
		interval   time.Duration
		last, want string
	}{
		{day, "2027-01-05 02:30 CET", "2027-01-06 02:30 CET"},
		{day, "2027-01-05 01:00 CET", "2027-01-05 02:30 CET"},
		{day, "2027-01-05 14:00 CET", "2027-01-06 02:30 CET"},   // after a late one
		{day, "2027-03-27 02:30 CET", "2027-03-28 03:30 CEST"},  // there is no 02:30
		{day, "2027-03-28 03:30 CEST", "2027-03-29 02:30 CEST"}, // and only one backup
		{day, "2027-10-30 02:30 CEST", "2027-10-31 02:30 CET"},  // there are two
		{day, "2027-10-31 02:30 CET", "2027-11-01 02:30 CET"},
		{7 * day, "2027-03-25 09:00 CET", "2027-04-01 02:30 CEST"},
		{6 * time.Hour, "2027-01-05 21:00 CET", "2027-01-06 02:30 CET"},
		{6 * time.Hour, "2027-01-05 02:30 CET", "2027-01-05 08:30 CET"},
	} {
		last, err := time.ParseInLocation(layout, c.last, berlin)
		require.NoError(t, err)
		assert.Equal(t, c.want, Times{c.interval, berlin, 150 * time.Minute}.After(last).Format(layout), c.last)
	}
}
