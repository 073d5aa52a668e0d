package retention

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
)

func TestSweepIsClaimedOncePerPeriod(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		for _, step := range []struct {
			stored string
			want   int
		}{{"", -1}, {"30", 30}, {"30", -1}, {"7", 7}, {"0", -1}, {"7", 7}, {"6m", -1}} {
			setting := map[accountdb.Setting]string{accountdb.RetentionDays: step.stored}
			require.NoError(t, accountdb.New(db).Set(t.Context(), setting))
			days, err := claim(t.Context(), db)
			require.NoError(t, err)
			require.Equal(t, step.want, days, "with %q", step.stored)
		}
	})
}
