package accountcommand

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
)

func TestCommandRunsOnceAndNotWhenAbandoned(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		var changed []string
		r := Runner{DB: db, Change: func(_ context.Context, user string, _ *accountdb.Role, _ *accountdb.State) error {
			changed = append(changed, user)
			return errors.New("refused")
		}}
		for user, age := range map[string]time.Duration{"fresh": 0, "restored": time.Hour} {
			queued := row{Command: Command{User: user}, At: time.Now().Add(-age).UnixMilli()}
			database.Exec(t, db, `INSERT INTO settings (name, value) VALUES ($1, $2)`, rowPrefix+user, queued.String())
			for range 2 { // as two nodes that have read the same row
				require.NoError(t, r.take(t.Context(), rowPrefix+user, queued))
			}
		}
		require.Equal(t, []string{"fresh"}, changed)
		rows, err := load(t.Context(), db)
		require.NoError(t, err)
		require.Len(t, rows, 1)
		require.Equal(t, "refused", rows[rowPrefix+"fresh"].Error)
	})
}
