package auditdb

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
)

func TestPruneErasesLoginsOfDeletedAccounts(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		ada := accountdb.Account{
			User: "ada", Login: "ada", Name: "Ada", Role: accountdb.Member, State: accountdb.Active,
		}
		_, _, err := accountdb.New(db).Create(t.Context(), ada, "", time.Now())
		require.NoError(t, err)
		for _, user := range []string{"ada", "gone"} {
			require.NoError(t, Add(t.Context(), db, Event{
				At: time.Now(), Class: User, Action: "account.login_changed", Actor: user,
				Details: map[string]any{"login": user},
			}))
		}
		_, err = Prune(t.Context(), db, time.Unix(0, 0), 10)
		require.NoError(t, err)
		entries, err := List(t.Context(), db, Query{Limit: 10})
		require.NoError(t, err)
		require.Empty(t, entries[0].Details)
		require.Equal(t, map[string]any{"login": "ada"}, entries[1].Details)
	})
}
