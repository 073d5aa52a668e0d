package backup

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/database"
)

// restoreElsewhere restores the newest backup to an empty machine that has the same --backups.
func (f *scheduled) restoreElsewhere() *scheduled {
	other := &scheduled{site: &site{t: f.t, Server: emptyServer(f.t, "", "")}, Config: f.Config, folder: f.folder}
	restore(f.t, other.site.Server, f.folder)
	other.db = database.Open(f.t, other.Database)
	other.Config.Server = func() (Server, error) { return other.site.Server, nil }
	return other
}

func TestDrillAndProductionKeepEachOthersBackups(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		production := newScheduled(t)
		production.claim("key")
		production.runFor(day + time.Minute)
		drill := production.restoreElsewhere()
		drill.Keep, drill.Interval = 1, time.Hour
		drill.runFor(3 * time.Hour)
		production.want("hubbub-20000101-000000", "hubbub-20000102-000000", "hubbub-20000102-030000")

		candidates, err := Find(t.Context(), production.folder)
		require.NoError(t, err)
		assert.Equal(t, candidates[:1], production.Others(t.Context(), candidates), "a restore passes over the drill's")

		production.runFor(day)
		production.want("hubbub-20000102-000000", "hubbub-20000102-030000", "hubbub-20000103-000000")
	})
}

func TestBackupsOfLostInstanceAreRotatedOutEventually(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		lost := newScheduled(t)
		lost.claim("key")
		lost.Keep, lost.Interval = 1, instanceLostAfter*2/3
		lost.runFor(time.Minute)
		recovered := lost.restoreElsewhere()
		time.Sleep(lost.Interval) // virtual
		recovered.runFor(time.Minute)
		lost.want("hubbub-20000101-000000", "hubbub-20000121-000100")
		time.Sleep(lost.Interval)
		recovered.runFor(time.Minute)
		lost.want("hubbub-20000210-000200")
	})
}

func TestRestoreInPlaceKeepsTheInstance(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newScheduled(t)
		f.claim("key")
		f.Keep = 1
		f.runFor(time.Minute)
		require.NoError(t, f.db.Close())
		restore(t, f.site.Server, f.folder)
		f.runFor(day)
		f.want("hubbub-20000102-000000")
	})
}
