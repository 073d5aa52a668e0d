package invitecodes_test

import (
	"context"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/user/invitecodes"
	"hubbub/test/helpers/database"
)

var (
	network = netip.MustParsePrefix("192.0.2.1/32")
	oldKey  = identity.APIKey{ID: "web", Secret: strings.Repeat("a", 32)}
	newKey  = identity.APIKey{ID: "web", Secret: strings.Repeat("b", 32)}
)

func open(t *testing.T, db *storage.DB, tokens *identity.Tokens) *invitecodes.Codes {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	tasks := task.NewGroup(task.NewGuard(log, prometheus.NewCounter(prometheus.CounterOpts{Name: "panics"})))
	t.Cleanup(tasks.Wait)
	return invitecodes.New(t.Context(), invitecodes.Config{DB: db, Tokens: tokens, Tasks: tasks, Log: log})
}

func invite(t *testing.T, tokens *identity.Tokens, codes *invitecodes.Codes, serverKey []byte) (token, code string) {
	t.Helper()
	claims := identity.InvitationTo("tea", time.Now())
	claims.By.User = "ada"
	token, err := tokens.Invite(claims, time.Now().Add(time.Hour), serverKey)
	require.NoError(t, err)
	content, _ := tokens.InvitedTo(token, serverKey)
	return token, codes.Shorten(t.Context(), token, content, 3_600_000, network)
}

func TestCodeNeedsTheKeyThatSignedItsInvitation(t *testing.T) {
	database.Each(t, func(t *testing.T, db *storage.DB) {
		tokens := identity.New([]identity.APIKey{oldKey}, false, nil)
		codes := open(t, db, tokens)
		invite(t, tokens, codes, nil)
		token, code := invite(t, tokens, codes, nil)
		require.True(t, identity.IsInviteCode(code))
		var stored string
		database.Scan(t, db, &stored, `SELECT id || unsigned || invitation FROM invite_codes WHERE seq = 2`)
		require.NotContains(t, stored, code)
		require.NotContains(t, stored, token[strings.LastIndex(token, ".")+1:])

		tokens.Accept([]identity.APIKey{newKey, oldKey}, nil)
		expanded, err := open(t, db, tokens).Expand(t.Context(), code, network, nil)
		require.NoError(t, err)
		newest, ttl, err := codes.Newest(t.Context(), "ada", "tea", nil)
		require.NoError(t, err)
		require.Equal(t, []any{token, token, 3_600_000}, []any{expanded, newest, ttl})

		tokens.Accept([]identity.APIKey{newKey}, nil)
		_, err = codes.Expand(t.Context(), code, network, nil)
		require.Equal(t, 401, objects.ErrorOf(err).Code)
	})
}

func TestCodeOfAServerWithoutAPIKeys(t *testing.T) {
	tokens, serverKey := identity.New(nil, true, nil), []byte(oldKey.Secret)
	codes := open(t, database.Open(t, storage.Location{Memory: true}), tokens)
	token, code := invite(t, tokens, codes, serverKey)
	expanded, err := codes.Expand(t.Context(), code, network, serverKey)
	require.NoError(t, err)
	require.Equal(t, token, expanded)
	_, err = codes.Expand(t.Context(), code, network, nil)
	require.Equal(t, 503, objects.ErrorOf(err).Code, "the key is not loaded yet")
}

func TestGuessingIsRateLimitedPerNetwork(t *testing.T) {
	tokens := identity.New([]identity.APIKey{oldKey}, false, nil)
	codes := open(t, database.Open(t, storage.Location{Memory: true}), tokens)
	// Without the database, guesses are much faster than the limit refills.
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	guess := func(from netip.Prefix) int {
		_, err := codes.Expand(ended, "bcdefhijkmnBCDEFHIJKLMN", from, nil)
		return objects.ErrorOf(err).Code
	}
	for tries := 0; guess(network) != 429; tries++ {
		require.Less(t, tries, 10_000)
	}
	require.NotEqual(t, 429, guess(netip.MustParsePrefix("192.0.2.2/32")))
}
