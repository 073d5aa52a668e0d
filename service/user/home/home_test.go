package home

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/testaccounts"
)

func TestHomeDescribesOnlyWhatTheCallerHas(t *testing.T) {
	t.Parallel()
	core := testaccounts.New(t)
	s := New(Config{
		DB:          core.DB,
		Accounts:    core,
		Passkeys:    func(origin string) bool { return origin != "" },
		Provider:    func() *accounts.ProviderInfo { return nil },
		Waiting:     core.Waiting,
		MaxFileSize: func() int64 { return 0 },
	})
	guest := s.Home(t.Context(), identity.Identity{}, "")
	require.Equal(t, &accounts.Home{
		Registration: accounts.RegistrationInvite, RoomCreation: "members", Transcription: "all",
		RetentionDays: accountdb.Forever, LimitNewcomers: new(false),
	}, guest)
	ada := s.Home(t.Context(), core.Ada.Identity, "https://voice.example")
	require.True(t, ada.Passkeys)
	require.Equal(t, accountdb.Owner, ada.Account.Role)
}
