package accountdb_test

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
)

var now = time.UnixMilli(1_800_000_000_000)

// tests each run against an empty database of every backend.
var tests = map[string]func(t *testing.T, s *accountdb.Store){
	"AccountsAreFoundByLoginInAnyCase":            testAccountsAreFoundByLoginInAnyCase,
	"NoLoginCanBeAnothersID":                      testNoLoginCanBeAnothersID,
	"AnAccountChanges":                            testAnAccountChanges,
	"TheLastOwnerStays":                           testTheLastOwnerStays,
	"ADeletedAccountLeavesNothingButAnID":         testADeletedAccountLeavesNothingButAnID,
	"PeopleAreFoundByTheBeginningOfNameOrLogin":   testPeopleAreFoundByTheBeginningOfNameOrLogin,
	"PeopleWhoCannotSignInAreFoundWithoutAccount": testPeopleWhoCannotSignInAreFoundWithoutAccount,
	"DevicesOfAnAccount":                          testDevicesOfAnAccount,
	"ALinkIsUsedAsOftenAsItMay":                   testALinkIsUsedAsOftenAsItMay,
	"ALinkIsNotUsedUpByWhatFails":                 testALinkIsNotUsedUpByWhatFails,
	"TheFirstOwnersLinkStaysTheSameUntilItIsUsed": testTheFirstOwnersLinkStaysTheSameUntilItIsUsed,
	"AResetGivesANewPasswordAndSignsOut":          testAResetGivesANewPasswordAndSignsOut,
	"PasskeysPicturesAndSettings":                 testPasskeysPicturesAndSettings,
}

func TestStore(t *testing.T) {
	t.Parallel()
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			database.Each(t, func(t *testing.T, db *storage.DB) { test(t, accountdb.New(db)) })
		})
	}
}

func create(t *testing.T, s *accountdb.Store, login string, role accountdb.Role) accountdb.Account {
	t.Helper()
	a, _, err := s.Create(t.Context(), accountdb.Account{
		User:     "id-" + strings.ToLower(login),
		Login:    login,
		Name:     "The " + login,
		Password: "hash",
		Role:     role,
		State:    accountdb.Active,
	}, "", now)
	require.NoError(t, err)
	return a
}

func testNoLoginCanBeAnothersID(t *testing.T, s *accountdb.Store) {
	ada, id := create(t, s, "ada", accountdb.Member), identity.NewID()
	for _, login := range []string{id, strings.ToUpper(id)} {
		_, _, err := s.Create(t.Context(), accountdb.Account{User: "ben", Login: login}, "", now)
		require.ErrorIs(t, err, accountdb.ErrLoginTaken)
		_, err = s.Change(t.Context(), ada.User, accountdb.Changes{Login: &login})
		require.ErrorIs(t, err, accountdb.ErrLoginTaken)
	}
	assert.Equal(t, id[1:], create(t, s, id[1:], accountdb.Member).Login)
}

func testAccountsAreFoundByLoginInAnyCase(t *testing.T, s *accountdb.Store) {
	ada := create(t, s, "Ada", accountdb.Member)
	for _, login := range []string{"ada", "ADA", "Ada"} {
		found, err := s.ByLogin(t.Context(), login)
		require.NoError(t, err)
		require.Equal(t, ada, found)
	}
	_, err := s.ByLogin(t.Context(), "bea")
	require.ErrorIs(t, err, accountdb.ErrNotFound)
	_, _, err = s.Create(t.Context(), accountdb.Account{User: "other", Login: "aDA", Name: "x"}, "", now)
	require.ErrorIs(t, err, accountdb.ErrLoginTaken)
	_, err = s.ByUser(t.Context(), "other")
	require.ErrorIs(t, err, accountdb.ErrNotFound, "a failed sign-up left data behind")
}

func testAnAccountChanges(t *testing.T, s *accountdb.Store) {
	ada := create(t, s, "ada", accountdb.Member)
	create(t, s, "bea", accountdb.Member)
	changed, err := s.Change(t.Context(), ada.User, accountdb.Changes{
		Name:     new("艾达"),
		About:    new("hello"),
		Login:    new("Ada2"),
		Password: new("other"),
		Hue:      new(200),
		Role:     new(accountdb.Moderator),
	})
	require.NoError(t, err)
	require.Equal(t, "艾达", changed.Name)
	found, err := s.ByLogin(t.Context(), "ada2")
	require.NoError(t, err)
	require.Equal(t, changed, found)
	require.Equal(t, 200, *found.Hue)
	_, err = s.Change(t.Context(), ada.User, accountdb.Changes{Login: new("BEA")})
	require.ErrorIs(t, err, accountdb.ErrLoginTaken)
	_, err = s.Change(t.Context(), "nobody", accountdb.Changes{})
	require.ErrorIs(t, err, accountdb.ErrNotFound)
}

func testTheLastOwnerStays(t *testing.T, s *accountdb.Store) {
	ada, bea := create(t, s, "ada", accountdb.Owner), create(t, s, "bea", accountdb.Owner)
	stayed := make(chan string, 2)
	var changing sync.WaitGroup
	for _, user := range []string{ada.User, bea.User} { // concurrently
		changing.Go(func() {
			if _, err := s.Change(t.Context(), user, accountdb.Changes{Role: new(accountdb.Member)}); err != nil {
				stayed <- user
			}
		})
	}
	changing.Wait()
	require.Len(t, stayed, 1, "one of the two must remain")
	last := <-stayed
	_, err := s.Change(t.Context(), last, accountdb.Changes{State: new(accountdb.Disabled)})
	require.ErrorIs(t, err, accountdb.ErrLastOwner)
	require.ErrorIs(t, s.Delete(t.Context(), last), accountdb.ErrLastOwner)
}

func testADeletedAccountLeavesNothingButAnID(t *testing.T, s *accountdb.Store) {
	create(t, s, "ada", accountdb.Owner)
	bea := create(t, s, "bea", accountdb.Member)
	require.NoError(t, s.AddDevice(t.Context(), bea.User,
		accountdb.Device{ID: "d", Secret: accountdb.Hash("d"), CreatedAt: now, UsedAt: now}))
	require.NoError(t,
		s.AddPasskey(t.Context(), bea.User, accountdb.Passkey{ID: "k", Credential: []byte("{}"), CreatedAt: now}))
	require.NoError(t,
		s.SetAvatar(t.Context(), bea.User, "p", &accountdb.Avatar{Type: "image/png", Content: []byte{1}}))
	require.NoError(t, s.AddLink(t.Context(),
		accountdb.Link{ID: "l", Kind: accountdb.ResetLink, User: bea.User, CreatedAt: now}, "secret"))
	require.NoError(t, s.Delete(t.Context(), bea.User))
	_, _, err := s.Device(t.Context(), "d", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound)
	_, err = s.Avatar(t.Context(), "p")
	require.ErrorIs(t, err, accountdb.ErrNotFound)
	_, err = s.Link(t.Context(), "secret", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound)
	people, err := s.People(t.Context(), []string{bea.User})
	require.NoError(t, err)
	require.Equal(t, []accountdb.Person{{ID: bea.User}}, people)
	create(t, s, "bea", accountdb.Member) // the login is free again
}

func testPeopleAreFoundByTheBeginningOfNameOrLogin(t *testing.T, s *accountdb.Store) {
	for _, login := range []string{"Carl", "ada", "bea", "adam", "zoë"} {
		create(t, s, login, accountdb.Member)
	}
	_, err := s.Change(t.Context(), "id-bea", accountdb.Changes{Name: new("Adalbert_%"), State: new(accountdb.Waiting)})
	require.NoError(t, err)
	logins := func(q accountdb.Query) (found []string) {
		q.Limit = 3
		all, err := s.List(t.Context(), q)
		require.NoError(t, err)
		for _, a := range all {
			found = append(found, a.Login)
		}
		return found
	}
	require.Equal(t, []string{"ada", "adam", "bea"}, logins(accountdb.Query{}))
	require.Equal(t, []string{"Carl", "zoë"}, logins(accountdb.Query{After: "BEA"}))
	require.Equal(t, []string{"ada", "adam", "bea"}, logins(accountdb.Query{Search: "ADA"}))
	require.Equal(t, []string{"bea"}, logins(accountdb.Query{Search: "adalbert_%"}))
	require.Equal(t, []string{"bea"}, logins(accountdb.Query{State: accountdb.Waiting}))
	require.Equal(t, []string{"zoë"}, logins(accountdb.Query{Search: "ZO"}))
	require.Empty(t, logins(accountdb.Query{Search: "%"}))

	for user, name := range map[string]string{"id-ada": "王美丽", "id-adam": "山田 太郎", "id-carl": "김민수"} {
		_, err = s.Change(t.Context(), user, accountdb.Changes{Name: &name})
		require.NoError(t, err)
	}
	for search, want := range map[string][]string{
		"美丽": {"ada"}, "王 美": {"ada"}, "太郎": {"adam"}, "山田太": {"adam"}, "민수": {"Carl"}, "王%丽": nil, "王_丽": nil,
	} {
		require.Equal(t, want, logins(accountdb.Query{Search: search}), search)
	}
}

func testPeopleWhoCannotSignInAreFoundWithoutAccount(t *testing.T, s *accountdb.Store) {
	ada, bea := create(t, s, "ada", accountdb.Member), create(t, s, "bea", accountdb.Member)
	_, err := s.Change(t.Context(), bea.User, accountdb.Changes{State: new(accountdb.Disabled)})
	require.NoError(t, err)
	people, err := s.People(t.Context(), []string{bea.User, "nobody", ada.User})
	require.NoError(t, err)
	require.Len(t, people, 2)
	for _, p := range people {
		require.Equal(t, p.ID == ada.User, p.Account != nil)
		require.NotEmpty(t, p.Name)
	}
}

func testDevicesOfAnAccount(t *testing.T, s *accountdb.Store) {
	ada, bea := create(t, s, "ada", accountdb.Member), create(t, s, "bea", accountdb.Member)
	for i := range 60 {
		at := now.Add(time.Duration(i) * time.Second)
		id := string(rune('A' + i))
		require.NoError(t, s.AddDevice(t.Context(), ada.User,
			accountdb.Device{ID: id, Secret: accountdb.Hash(id), Label: id, CreatedAt: at, UsedAt: at}))
	}
	devices, err := s.Devices(t.Context(), ada.User, now)
	require.NoError(t, err)
	require.Len(t, devices, 50, "the oldest must be evicted")
	last := devices[0]
	require.Equal(t, string(rune('A'+59)), last.ID)

	of, device, err := s.Device(t.Context(), last.ID, now)
	require.NoError(t, err)
	require.Equal(t, ada.User, of.User)
	require.Equal(t, accountdb.Hash(last.ID), device.Secret)
	require.False(t, of.SeenAt.IsZero())

	require.NoError(t, s.RemoveDevice(t.Context(), bea.User, last.ID)) // another user's device
	later := now.Add(24 * time.Hour)
	require.NoError(t, s.TouchDevice(t.Context(), last.ID, later))
	_, device, err = s.Device(t.Context(), last.ID, later)
	require.NoError(t, err)
	require.Equal(t, later, device.UsedAt)
	_, _, err = s.Device(t.Context(), last.ID, later.Add(181*24*time.Hour))
	require.ErrorIs(t, err, accountdb.ErrNotFound, "unused for half a year")

	require.NoError(t, s.RemoveOtherDevices(t.Context(), ada.User, last.ID))
	devices, err = s.Devices(t.Context(), ada.User, later)
	require.NoError(t, err)
	require.Len(t, devices, 1)
	require.NoError(t, s.RemoveDevice(t.Context(), ada.User, last.ID))
	_, _, err = s.Device(t.Context(), last.ID, later)
	require.ErrorIs(t, err, accountdb.ErrNotFound)
}

func testALinkIsUsedAsOftenAsItMay(t *testing.T, s *accountdb.Store) {
	link := accountdb.Link{
		ID:        "l",
		Kind:      accountdb.InviteLink,
		Rooms:     []string{"tea", "茶"},
		Uses:      new(3),
		Expires:   now.Add(time.Hour),
		CreatedAt: now,
	}
	require.NoError(t, s.AddLink(t.Context(), link, "secret"))
	found, err := s.Link(t.Context(), "secret", now)
	require.NoError(t, err)
	require.Equal(t, link, found)
	_, err = s.Link(t.Context(), "secret", now.Add(time.Hour))
	require.ErrorIs(t, err, accountdb.ErrNotFound)

	var made atomic.Int32
	var signingUp sync.WaitGroup
	for i := range 8 { // concurrently
		signingUp.Go(func() {
			name := string(rune('a' + i))
			a, rooms, err := s.Create(
				t.Context(),
				accountdb.Account{
					User:  name,
					Login: name,
					Name:  name,
					Role:  accountdb.Member,
					State: accountdb.Waiting,
				},
				"secret",
				now,
			)
			if err == nil {
				made.Add(1)
				assert.True(t, a.State == accountdb.Waiting && len(rooms) == 2, "the account is %+v, the rooms %v", a,
					rooms)
			}
		})
	}
	signingUp.Wait()
	require.Equal(t, int32(3), made.Load())
	left, err := s.Links(t.Context(), now)
	require.NoError(t, err)
	require.Empty(t, left)
}

func testALinkIsNotUsedUpByWhatFails(t *testing.T, s *accountdb.Store) {
	create(t, s, "ada", accountdb.Member)
	require.NoError(t, s.AddLink(t.Context(),
		accountdb.Link{ID: "l", Kind: accountdb.InviteLink, Uses: new(1), CreatedAt: now}, "secret"))
	_, _, err := s.Create(t.Context(), accountdb.Account{User: "x", Login: "ADA", Name: "x"}, "secret", now)
	require.ErrorIs(t, err, accountdb.ErrLoginTaken)
	_, err = s.Reset(t.Context(), "secret", "hash", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound, "an invitation cannot reset a password")
	_, err = s.Link(t.Context(), "secret", now)
	require.NoError(t, err)
}

func testTheFirstOwnersLinkStaysTheSameUntilItIsUsed(t *testing.T, s *accountdb.Store) {
	for range 2 {
		secret, err := s.FirstOwner(t.Context(), "first", now)
		require.NoError(t, err)
		require.Equal(t, "first", secret)
		secret, err = s.FirstOwner(t.Context(), "second", now)
		require.NoError(t, err)
		require.Equal(t, "first", secret)
	}
	_, _, err := s.Create(t.Context(), accountdb.Account{User: "x", Login: "x", Name: "x"}, "second", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound)
	a, _, err := s.Create(t.Context(),
		accountdb.Account{User: "ada", Login: "ada", Name: "Ada", Role: accountdb.Member}, "first", now)
	require.NoError(t, err)
	require.Equal(t, accountdb.Owner, a.Role)
	secret, err := s.FirstOwner(t.Context(), "third", now)
	require.NoError(t, err)
	require.Empty(t, secret)
	_, _, err = s.Create(t.Context(), accountdb.Account{User: "x", Login: "x", Name: "x"}, "first", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound)
}

func testAResetGivesANewPasswordAndSignsOut(t *testing.T, s *accountdb.Store) {
	ada := create(t, s, "ada", accountdb.Member)
	require.NoError(t, s.AddDevice(t.Context(), ada.User,
		accountdb.Device{ID: "d", Secret: accountdb.Hash("d"), CreatedAt: now, UsedAt: now}))
	for _, secret := range []string{"older", "newer"} {
		require.NoError(t, s.AddLink(t.Context(), accountdb.Link{
			ID: secret, Kind: accountdb.ResetLink, User: ada.User, Uses: new(1), CreatedAt: now,
		}, secret))
	}
	_, err := s.Reset(t.Context(), "older", "x", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound)
	_, _, err = s.Create(t.Context(), accountdb.Account{User: "x", Login: "x", Name: "x"}, "newer", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound, "a reset link cannot create an account")
	a, err := s.Reset(t.Context(), "newer", "x", now)
	require.NoError(t, err)
	require.Equal(t, ada.User, a.User)
	_, _, err = s.Device(t.Context(), "d", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound)
	a, err = s.ByUser(t.Context(), ada.User)
	require.NoError(t, err)
	require.Equal(t, "x", a.Password)
	_, err = s.Reset(t.Context(), "newer", "y", now)
	require.ErrorIs(t, err, accountdb.ErrNotFound, "the link is used up")

	// The old password was verified just before the reset.
	device := accountdb.Device{ID: "d", Secret: []byte("d"), CreatedAt: now, UsedAt: now, Password: ada.Password}
	require.ErrorIs(t, s.AddDevice(t.Context(), ada.User, device), accountdb.ErrPasswordChanged)
	_, err = s.Change(t.Context(), ada.User, accountdb.Changes{Password: new("stolen"), VerifiedHash: &ada.Password})
	require.ErrorIs(t, err, accountdb.ErrPasswordChanged)
	device.Password = "x"
	require.NoError(t, s.AddDevice(t.Context(), ada.User, device))
}

func testPasskeysPicturesAndSettings(t *testing.T, s *accountdb.Store) {
	ada := create(t, s, "ada", accountdb.Member)
	key := accountdb.Passkey{ID: "k", Label: "phone", Credential: []byte(`{"a":1}`), CreatedAt: now}
	require.NoError(t, s.AddPasskey(t.Context(), ada.User, key))
	require.ErrorIs(t, s.AddPasskey(t.Context(), ada.User, key), accountdb.ErrPasskeyExists)
	require.NoError(t, s.TouchPasskey(t.Context(), "k", []byte(`{"a":2}`), now))
	keys, err := s.Passkeys(t.Context(), ada.User)
	require.NoError(t, err)
	key.Credential, key.UsedAt = []byte(`{"a":2}`), now
	require.Equal(t, []accountdb.Passkey{key}, keys)
	require.NoError(t, s.RemovePasskey(t.Context(), ada.User, "k"))
	keys, err = s.Passkeys(t.Context(), ada.User)
	require.NoError(t, err)
	require.Empty(t, keys)

	picture := accountdb.Avatar{Type: "image/png", Content: []byte{0, 1, 255}}
	require.NoError(t, s.SetAvatar(t.Context(), ada.User, "one", &picture))
	require.NoError(t, s.SetAvatar(t.Context(), ada.User, "two", &picture))
	kept, err := s.Avatar(t.Context(), "two")
	require.NoError(t, err)
	require.Equal(t, picture, kept)
	_, err = s.Avatar(t.Context(), "one")
	require.ErrorIs(t, err, accountdb.ErrNotFound)
	require.NoError(t, s.SetAvatar(t.Context(), ada.User, "", nil))
	a, err := s.ByUser(t.Context(), ada.User)
	require.NoError(t, err)
	require.Empty(t, a.Avatar)

	first, err := s.SetOnce(t.Context(), accountdb.SigningKey, "a")
	require.NoError(t, err)
	second, err := s.SetOnce(t.Context(), accountdb.SigningKey, "b")
	require.NoError(t, err)
	require.Equal(t, []string{"a", "a"}, []string{first, second})
	require.NoError(t, s.Set(t.Context(),
		map[accountdb.Setting]string{accountdb.ServerName: "Tea", accountdb.Registration: "open"}))
	settings, err := s.Settings(t.Context())
	require.NoError(t, err)
	require.Equal(
		t,
		map[accountdb.Setting]string{
			accountdb.ServerName:   "Tea",
			accountdb.Registration: "open",
			accountdb.SigningKey:   "a",
		},
		settings,
	)
}

// Under PostgreSQL, a transaction sees concurrent commits.
func TestChangePreservesConcurrentWrite(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Postgres: database.PostgresURL(t)})
	s := accountdb.New(db)
	create(t, s, "boss", accountdb.Owner)
	ada := create(t, s, "ada", accountdb.Member)
	change := func(statement string, args ...any) func(storage.Querier) error {
		return func(q storage.Querier) error {
			_, err := q.ExecContext(t.Context(), statement, args...)
			return err
		}
	}
	about := "likes tea"
	database.Overlap(t, db, change(`UPDATE accounts SET password = 'reset' WHERE login = 'ada'`), func() error {
		_, err := s.Change(t.Context(), ada.User, accountdb.Changes{About: &about})
		return err
	})
	now, err := s.ByUser(t.Context(), ada.User)
	require.NoError(t, err)
	require.Equal(t, "reset", now.Password)
	require.Equal(t, about, now.About)

	database.Overlap(t, db, func(q storage.Querier) error {
		if err := change(`UPDATE accounts SET picture = 'new' WHERE login = 'ada'`)(q); err != nil {
			return err
		}
		return change(
			`INSERT INTO pictures (id, person, type, content) SELECT 'new', person, 'image/png', '' FROM accounts WHERE login = 'ada'`,
		)(
			q,
		)
	}, func() error { return s.SetAvatar(t.Context(), ada.User, "", nil) })
	_, err = s.Avatar(t.Context(), "new")
	require.ErrorIs(t, err, accountdb.ErrNotFound)
}
