package identity_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
)

func TestGuestTokenUsesInvitationKeys(t *testing.T) {
	t.Parallel()
	one, two := identity.APIKey{ID: "one", Secret: strings.Repeat("1", 32)},
		identity.APIKey{ID: "two", Secret: strings.Repeat("2", 32)}
	own, cluster := []byte("the server's own"), []byte("the cluster's")
	for name, c := range map[string]struct {
		signs, reads       *identity.Tokens
		signsWith, readsBy []byte // the server's own key
		good               bool
	}{
		"own key, after a restart":             {identity.New(nil, true, nil), identity.New(nil, true, nil), own, own, true},
		"another server":                       {identity.New(nil, true, nil), identity.New(nil, true, nil), own, []byte("another"), false},
		"in memory":                            {identity.New(nil, true, nil), identity.New(nil, true, nil), nil, nil, false},
		"in memory, on another node":           {identity.New(nil, true, [][]byte{cluster}), identity.New(nil, true, [][]byte{cluster}), nil, nil, true},
		"API keys, the first retired":          {identity.New([]identity.APIKey{one}, true, nil), identity.New([]identity.APIKey{two, one}, true, nil), own, own, true},
		"new API keys":                         {identity.New(nil, true, nil), identity.New([]identity.APIKey{one}, true, nil), own, own, false},
		"no API keys":                          {identity.New([]identity.APIKey{one}, true, nil), identity.New([]identity.APIKey{two}, true, nil), own, own, false},
		"own key in addition to the cluster's": {identity.New(nil, true, [][]byte{cluster}), identity.New(nil, true, [][]byte{cluster}), nil, own, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			earlier, err := c.signs.Guest("Ada")
			require.NoError(t, err)
			proof, err := c.signs.SignGuest(earlier, c.signsWith)
			require.NoError(t, err)
			newcomer, err := c.reads.Guest("Ada L.")
			require.NoError(t, err)
			same, good := c.reads.RestoreGuest(newcomer, proof, c.readsBy)
			require.Equal(t, c.good, good)
			want := newcomer
			if c.good {
				want.User.ID, want.Since = earlier.User.ID, earlier.Since
			}
			require.Equal(t, want, same)
			_, err = c.reads.ByToken(proof, "Ada")
			require.Error(t, err, "a guest token is not an access token")
		})
	}
}

func TestGuestTokenExpiresAfterADay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		accounts := identity.New(nil, true, nil)
		guest, err := accounts.Guest("Ada")
		require.NoError(t, err)
		proof, err := accounts.SignGuest(guest, nil)
		require.NoError(t, err)
		time.Sleep(24*time.Hour - 2*time.Second)
		_, good := accounts.RestoreGuest(guest, proof, nil)
		require.True(t, good)
		time.Sleep(3 * time.Second)
		_, good = accounts.RestoreGuest(guest, proof, nil)
		require.False(t, good)
		resume, err := accounts.SignResume(identity.Resume{Identity: guest, ID: "session"})
		require.NoError(t, err)
		_, good = accounts.RestoreGuest(guest, resume, nil)
		require.False(t, good, "a resume token is not a guest token")
	})
}
