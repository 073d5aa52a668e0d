package signaling

import (
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
)

func TestPastClaimsKeepTheNewestUntilItExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		past := newPastClaims(10)
		older, newer := claim{User: "ada", Stamp: 1, Room: "den"}, claim{User: "ada", Stamp: 2, Room: "games"}
		for _, c := range []claim{older, newer, older} {
			past.remember(c, quota.Key{})
		}
		require.Equal(t, newer, past.newest(older))
		require.Equal(t, 1, past.pool.Used())

		time.Sleep(claimRetention + time.Second)
		require.Equal(t, older, past.newest(older))
		require.Zero(t, past.pool.Used())
	})
}

func TestOneNetworkCannotDisplaceOthersPastClaims(t *testing.T) {
	past := newPastClaims(10)
	flooding := quota.Key{Network: netip.MustParsePrefix("192.0.2.1/32")}
	for i := range 100 {
		past.remember(claim{User: fmt.Sprint("guest-", i), Stamp: 1}, flooding)
	}
	require.Len(t, past.byUser, 5)

	c := claim{User: "ada", Stamp: 1, Room: "den"}
	past.remember(c, quota.Key{Network: netip.MustParsePrefix("192.0.2.2/32")})
	require.Equal(t, c, past.newest(claim{User: "ada"}))
}
