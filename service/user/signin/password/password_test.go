package password_test

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/service/user/signin/password"
)

func TestHashMatchesOnlyItsPassword(t *testing.T) {
	t.Parallel()
	h := password.NewHasher(password.Cost{})
	hash, err := h.Hash(t.Context(), quota.Key{}, "caf\u00e9 au lait")
	require.NoError(t, err)
	require.True(t, strings.HasPrefix(hash, "$argon2id$v=19$m=19456,t=2,p=1$"), hash)
	other, err := h.Hash(t.Context(), quota.Key{}, "caf\u00e9 au lait")
	require.NoError(t, err)
	require.NotEqual(t, hash, other, "the salt is the same")
	for tried, right := range map[string]bool{"caf\u00e9 au lait": true, "cafe\u0301 au lait": true, "cafe au lait": false, "": false} {
		matches, err := h.Matches(t.Context(), quota.Key{}, tried, hash)
		require.NoError(t, err)
		require.Equal(t, right, matches, "%q", tried)
	}
	matches, err := h.Matches(t.Context(), quota.Key{}, "", "")
	require.NoError(t, err)
	require.False(t, matches, "an unknown user has no password")
	_, err = h.Matches(t.Context(), quota.Key{}, "", "plain")
	require.Error(t, err)
}

func TestBackoffIsPerLoginAndAddress(t *testing.T) {
	t.Parallel()
	a, now := password.NewAttempts(), time.Unix(1_800_000_000, 0)
	here, there := netip.MustParsePrefix("203.0.113.1/32"), netip.MustParsePrefix("203.0.113.2/32")
	for range 5 {
		require.Zero(t, a.Begin(now, "ada", here))
	}
	require.Equal(t, time.Second, a.Begin(now, "ada", here))
	require.Zero(t, a.Begin(now, "ada", there))
	require.Zero(t, a.Begin(now, "bea", here))
	var waited time.Duration
	for range 20 { // retry as early as allowed
		wait := a.Begin(now, "ada", here)
		now, waited = now.Add(wait), waited+wait
		require.LessOrEqual(t, wait, 15*time.Minute)
	}
	require.Greater(t, waited, 15*time.Minute)
	a.Succeeded("ada", here)
	require.Zero(t, a.Begin(now, "ada", here))
	for range 30 { // without client addresses, an attacker can cause only a short lockout
		now = now.Add(a.Begin(now, "ada", netip.Prefix{}))
	}
	require.LessOrEqual(t, a.Begin(now, "ada", netip.Prefix{}), 5*time.Second)
}

func TestHasherIsolatesFloodingNetwork(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { // virtual time, so the rate limit does not refill
		h := password.NewHasher(password.Cost{})
		gone, leave := context.WithCancel(t.Context())
		leave() // skips the actual hashing
		var refused int
		for range 200 {
			_, err := h.Hash(gone, quota.Key{Network: netip.MustParsePrefix("203.0.113.66/32")}, "a")
			if !errors.Is(err, context.Canceled) {
				refused++
			}
		}
		require.Greater(t, refused, 140)
		_, err := h.Hash(t.Context(), quota.Key{Network: netip.MustParsePrefix("203.0.113.1/32")}, "a")
		require.NoError(t, err)
	})
}
