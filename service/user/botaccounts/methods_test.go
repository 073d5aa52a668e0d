package botaccounts

import (
	"log/slog"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/testaccounts"
)

func TestBotTokenAuthenticatesButCannotCreateBots(t *testing.T) {
	t.Parallel()
	ctx, core := t.Context(), testaccounts.New(t)
	s := New(
		Config{DB: core.DB, Accounts: core, Created: func(accountdb.Account) {}, Log: slog.New(slog.DiscardHandler)},
	)
	cont, err := s.createBot(ctx, core.Ada, makeBotParams{Name: "Clock"})
	require.NoError(t, err)
	result, err := cont()
	require.NoError(t, err)
	bot, err := core.Authenticate(ctx, result.(madeBotResult).Token, netip.Prefix{})
	require.NoError(t, err)
	require.True(t, bot.Bot)
	_, err = s.store.Change(ctx, bot.User.ID, accountdb.Changes{Role: new(accountdb.Moderator)})
	require.NoError(t, err)
	cont, err = s.createBot(ctx, caller.Caller{Identity: bot, Guard: core.Ada.Guard}, makeBotParams{Name: "Another"})
	require.NoError(t, err)
	_, err = cont()
	require.ErrorContains(t, err, "may manage bots")
}
