package user

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestMethodsAcceptOnlyKnownUsers(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		ctx, mod := t.Context(), a.Member(t, "mod", testclient.Grants{"admin": true})
		team, err := mod.MakeGroup(ctx, "Team")
		require.NoError(t, err)
		b.Member(t, "offline", nil).MustLeave()
		guest := b.Guest(t, "Guest on the other node")
		for name, method := range map[string]func(user string) error{
			"timeout": func(user string) error { return mod.SetTimeout(ctx, user, time.Hour) },
			"block":   func(user string) error { return mod.Block(ctx, user) },
			"make_group": func(user string) error {
				_, err := mod.MakeGroup(ctx, "With "+user, user)
				return err
			},
			"change_group": func(user string) error {
				_, err := mod.ChangeGroup(ctx, team.ID, client.GroupChange{Add: []string{user}})
				return err
			},
		} {
			require.NoError(t, method("offline"), name)
			require.NoError(t, method(guest.User()), name)
			require.Equal(t, 404, client.Code(method("typo")), name)
		}
		groups, err := mod.Groups(ctx)
		require.NoError(t, err)
		require.Len(t, groups, 3, "a refused group is not created")

		// What is stored about a guest who has left can still be changed and undone.
		guest.MustLeave()
		time.Sleep(time.Minute)
		require.NoError(t, mod.SetTimeout(ctx, guest.User(), 2*time.Hour))
		listed, err := mod.Timeouts(ctx)
		require.NoError(t, err)
		require.Equal(t, guest.Hello.User, listed[0].User)
		require.NoError(t, mod.SetTimeout(ctx, guest.User(), 0))
		require.NoError(t, mod.Block(ctx, guest.User()))
		require.NoError(t, mod.Unblock(ctx, guest.User()))
		_, err = mod.ChangeGroup(ctx, team.ID, client.GroupChange{Remove: []string{guest.User()}})
		require.NoError(t, err)
	})
}
