package personaldata

import (
	"context"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/test/helpers/testaccounts"
)

// modulesWith returns one module for each provider.
func modulesWith(providers ...userdata.Provider) func() []module.Module {
	var all []module.Module
	for _, p := range providers {
		all = append(all, module.Module{UserData: []userdata.Provider{p}})
	}
	return func() []module.Module { return all }
}

func TestErasureFollowsStagesAndThenModules(t *testing.T) {
	t.Parallel()
	var steps []string
	step := func(name string, stage userdata.Stage) userdata.Provider {
		return userdata.Provider{Stage: stage, Erase: func(context.Context, string) error {
			steps = append(steps, name)
			return nil
		}}
	}
	s := New(Config{Modules: modulesWith(step("files", userdata.Referenced), step("rooms", userdata.Stored),
		userdata.Provider{Name: "only exported"}, step("posts", userdata.Stored), step("queues", userdata.Pending))})
	require.NoError(t, s.Erase(t.Context(), "ada"))
	require.Equal(t, []string{"queues", "rooms", "posts", "files"}, steps)
}

func TestDeletingOwnAccountRespondsBeforeDisconnect(t *testing.T) {
	t.Parallel()
	core := testaccounts.New(t)
	var steps []string
	s := New(Config{
		DB:       core.DB,
		Accounts: core,
		Modules: modulesWith(userdata.Provider{Erase: func(_ context.Context, user string) error {
			steps = append(steps, "erase "+user)
			return nil
		}}),
		Reauthenticate: func(context.Context, caller.Caller, *string) (string, error) { return "", nil },
		Deleted:        func(user string) { steps = append(steps, "report "+user) },
		Log:            slog.New(slog.DiscardHandler),
	})
	cont, err := s.deleteOwn(t.Context(), core.Ada, deleteParams{})
	require.NoError(t, err)
	core.RequireResponseBeforeSignOut(t, cont)
	require.Equal(t, []string{"erase ada", "report ada"}, steps)
}
