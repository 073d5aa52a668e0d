package accountdb_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
)

const issuer = "https://auth.example/"

// managedAccount creates the account "mira" with the identity "i", as a provider sign-in does.
func managedAccount(t *testing.T, s *accountdb.Store) accountdb.OIDCSubject {
	t.Helper()
	who := accountdb.OIDCSubject{Issuer: issuer, Subject: "7"}
	a := accountdb.Account{User: "mira", Login: "mira", Name: "Mira", Role: accountdb.Member, State: accountdb.Active}
	_, _, err := s.CreateWithIdentity(t.Context(), a,
		accountdb.Identity{ID: "i", OIDCSubject: who, CreatedAt: now, UsedAt: now}, "", now)
	require.NoError(t, err)
	return who
}

func TestLeaseIsExclusiveUntilNextSignIn(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx, key := accountdb.New(db), t.Context(), accountdb.SessionKey{Identity: "i"}
		managedAccount(t, s)
		at := now
		lease := func(id string) (accountdb.Lease, error) {
			return s.LeaseSession(ctx, issuer, key, id, at, at.Add(time.Minute))
		}
		save := func(token []byte, signedIn time.Time) {
			require.NoError(t, s.SaveSession(ctx,
				accountdb.Session{SessionKey: key, Token: token, ConfirmedAt: signedIn, DueAt: now}))
		}
		save([]byte("first"), now)
		crashed, err := lease("a")
		require.NoError(t, err)
		_, err = lease("b")
		require.ErrorIs(t, err, accountdb.ErrNotFound)
		crashed.Token = []byte("rotated")
		require.NoError(t, s.RotateToken(ctx, crashed))

		save([]byte("first"), now)      // the browser repeats the callback
		save(nil, now.Add(time.Second)) // a sign-in without a token
		at = at.Add(time.Minute)
		stale, err := lease("b")
		require.NoError(t, err)
		require.Equal(t, "rotated", string(stale.Token))

		save([]byte("second"), at)
		require.NoError(t, s.RotateToken(ctx, stale))
		require.NoError(t, s.ReleaseSession(ctx, stale))
		_, err = s.EndSession(ctx, stale, accountdb.Revoked)
		require.NoError(t, err)
		current, err := lease("c")
		require.NoError(t, err)
		require.Equal(t, "second", string(current.Token))

		for i := range 20 {
			key.SID = strconv.Itoa(i)
			save(nil, at)
		}
		due, err := s.DueSessions(ctx, issuer, at.Add(time.Hour), 100)
		require.NoError(t, err)
		require.LessOrEqual(t, len(due), 11, "sessions without devices are bounded")
	})
}

func TestSessionIsInUseUntilItsSignInHasAddedADevice(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, key := accountdb.New(db), accountdb.SessionKey{Identity: "i"}
		managedAccount(t, s)
		require.NoError(t, s.SaveSession(t.Context(),
			accountdb.Session{SessionKey: key, Token: []byte("t"), ConfirmedAt: now, DueAt: now}))
		inUse := func(after time.Duration) bool {
			l, err := s.LeaseSession(t.Context(), issuer, key, "a", now.Add(after), now.Add(after))
			require.NoError(t, err)
			return l.InUse
		}
		require.True(t, inUse(time.Second))
		require.False(t, inUse(time.Hour))
	})
}

func TestManagedAccountRequiresProviderSession(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx := accountdb.New(db), t.Context()
		who, configured := managedAccount(t, s), "https://auth.example"
		add := func(id string, by accountdb.OIDCSubject, managedBy string) error {
			return s.AddDevice(
				ctx,
				"mira",
				accountdb.Device{
					ID:        id,
					Secret:    []byte(id),
					CreatedAt: now,
					UsedAt:    now,
					OIDC:      by,
					ManagedBy: managedBy,
				},
			)
		}
		require.ErrorIs(t, add("password", accountdb.OIDCSubject{}, configured), accountdb.ErrNoSession)

		// A device from an earlier release gets a session without a token.
		who.Session = "old"
		require.NoError(t, add("old", who, ""))
		require.NoError(t, s.ReconcileSessions(ctx, configured,
			accountdb.Schedule{WithToken: time.Hour, WithoutToken: 24 * time.Hour}, time.Hour, now))
		require.NoError(t, add("password", accountdb.OIDCSubject{}, configured))
		for after, want := range map[time.Duration]int{23*time.Hour - time.Second: 0, 24 * time.Hour: 1} {
			due, err := s.DueSessions(ctx, configured, now.Add(after), 10)
			require.NoError(t, err)
			require.Len(t, due, want)
		}

		// It ends together with the last session that has a token.
		key := accountdb.SessionKey{Identity: "i", SID: "new"}
		require.NoError(t,
			s.SaveSession(ctx, accountdb.Session{SessionKey: key, Token: []byte("t"), ConfirmedAt: now, DueAt: now}))
		l, err := s.LeaseSession(ctx, configured, key, "a", now, now.Add(time.Minute))
		require.NoError(t, err)
		require.True(t, l.InUse)
		ended, err := s.EndSession(ctx, l, accountdb.Revoked)
		require.NoError(t, err)
		require.ElementsMatch(t,
			[]accountdb.SignedOut{{User: "mira", Device: "old"}, {User: "mira", Device: "password"}}, ended)

		require.NoError(t, s.Recover(ctx, configured, "mira", now, now.Add(time.Hour)))
		m, err := s.Management(ctx, configured, "mira")
		require.NoError(t, err)
		require.Equal(t, accountdb.Management{Managed: true, Recovering: true}, m)
		require.NoError(t, add("reset", accountdb.OIDCSubject{}, configured))
		ended, err = s.EndSessionsOf(ctx, accountdb.OIDCSubject{Issuer: issuer, Subject: "7"})
		require.NoError(t, err)
		require.Equal(t, []accountdb.SignedOut{{User: "mira", Device: "reset"}}, ended)

		require.NoError(t, s.Recover(ctx, configured, "mira", now, now))
		require.NoError(t, s.Delete(ctx, "mira"))
		var left int
		database.Scan(t, db, &left, `SELECT count(*) FROM provider_sessions`)
		require.Zero(t, left)
	})
}
