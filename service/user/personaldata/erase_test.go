package personaldata

import (
	"context"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/userdata"
	"hubbub/test/testaccounts"
)

func TestDeletingOwnAccountRespondsBeforeDisconnect(t *testing.T) {
	t.Parallel()
	core := testaccounts.New(t)
	var steps []string
	s := New(Config{
		DB:       core.DB,
		Accounts: core,
		Providers: []userdata.Provider{{Erase: func(_ context.Context, user string) error {
			steps = append(steps, "erase "+user)
			return nil
		}}},
		Reauthenticate: func(context.Context, caller.Caller, *string) (string, error) { return "", nil },
		Deleted:        func(user string) { steps = append(steps, "report "+user) },
		Log:            slog.New(slog.DiscardHandler),
	})
	cont, err := s.deleteOwn(t.Context(), core.Ada, deleteParams{})
	require.NoError(t, err)
	core.RequireResponseBeforeSignOut(t, cont)
	require.Equal(t, []string{"erase ada", "report ada"}, steps)
}
