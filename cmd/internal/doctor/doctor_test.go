package doctor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
)

func TestDiskThresholds(t *testing.T) {
	t.Parallel()
	for free, want := range map[uint64]string{fullDisk - 1: "error", lowDisk - 1: "warning", lowDisk: "ok"} {
		d := Doctor{
			Settings: new(settings.Server), Folder: t.TempDir(),
			Space: func(string) (uint64, uint64, error) { return free, 1 << 40, nil },
		}
		r := result{State: "ok"}
		require.NoError(t, d.checkDisk(t.Context(), &r))
		assert.Equal(t, want, r.State)
	}
}

func TestBackupIsOverdueAfterItsInterval(t *testing.T) {
	t.Parallel()
	d := Doctor{Settings: &settings.Server{Backups: settings.Backups{Interval: settings.Period(24 * time.Hour)}}}
	for age, want := range map[time.Duration]string{25 * time.Hour: "ok", 27 * time.Hour: "warning"} {
		r := result{State: "ok"}
		d.checkAge(&r, time.Now().Add(-age))
		assert.Equal(t, want, r.State)
	}
}
