package reportdb

import (
	"math"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestQuotaAndRetention(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, now := New(db), time.Now()
		add := func(target int) (int64, error) {
			r := Report{At: now.UnixMilli(), Reporter: User{ID: "ada"}, Target: User{ID: strconv.Itoa(target)}}
			id, _, err := s.Add(t.Context(), r, "192.0.2.1/32")
			return id, err
		}
		for target := range MaxOpenPerUser {
			_, err := add(target)
			require.NoError(t, err)
		}
		_, err := add(MaxOpenPerUser)
		require.ErrorIs(t, err, ErrQuota)
		first, err := add(0)
		require.NoError(t, err, "a duplicate needs no quota")
		require.NoError(t, s.Resolve(t.Context(), Report{ID: first, Outcome: "dismissed", ResolvedAt: now.UnixMilli()}))
		second, err := add(0)
		require.NoError(t, err)
		require.NotEqual(t, first, second)

		for _, step := range []struct{ days, open, resolved int }{{29, MaxOpenPerUser, 1}, {31, MaxOpenPerUser, 0}, {91, 0, 0}} {
			require.NoError(t, s.Sweep(t.Context(), now.AddDate(0, 0, step.days)))
			resolved, open, err := s.List(
				t.Context(),
				Query{Viewer: "mod", Resolved: true, Before: math.MaxInt64, Limit: 10},
			)
			require.NoError(t, err)
			require.Equal(t, []int{step.open, step.resolved}, []int{open, len(resolved)}, step.days)
		}
	})
}

func TestErasureByAnEarlierReleaseReachesReports(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Postgres: database.PostgresURL(t)})
	s, ben, dee := New(db), User{ID: "ben", Name: "Ben"}, User{ID: "dee", Name: "Dee"}
	for _, r := range []Report{{Reporter: ben, Target: dee}, {Reporter: dee, Target: ben, Reason: "private"}} {
		_, _, err := s.Add(t.Context(), r, "192.0.2.1/32")
		require.NoError(t, err)
	}
	database.Exec(t, db, `INSERT INTO people (id, name, guest, seen_at) VALUES ('dee', 'Dee', 0, 1)`)
	database.Exec(t, db, `UPDATE people SET name = '', guest = 1, seen_at = 0`)
	var left string
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
		return q.QueryRowContext(t.Context(),
			`SELECT string_agg(target || reporter || reporter_name || reason || network, ',') FROM reports`).Scan(&left)
	}))
	require.Equal(t, "ben", left)
}
