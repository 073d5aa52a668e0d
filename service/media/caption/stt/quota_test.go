package stt

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
)

func TestQuotaChargesAllOrNothingAndRefills(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := newAudioQuota(Settings{Quota: 2 * time.Hour, UserQuota: time.Hour})
		charge := func(user, network string) error {
			_, err := q.charge(quota.Key{User: user, Network: netip.MustParsePrefix(network)}, time.Hour)
			return err
		}
		require.NoError(t, charge("ada", "192.0.2.1/32"))
		require.Equal(t, &QuotaError{quotaPeriod}, charge("ada", "192.0.2.2/32"))
		require.Equal(t, &QuotaError{quotaPeriod}, charge("bea", "192.0.2.1/32"))
		require.NoError(t, charge("bea", "192.0.2.2/32"), "the refusals have cost nothing")
		require.Equal(t, &QuotaError{quotaPeriod / 2}, charge("cem", "192.0.2.3/32"))
		time.Sleep(quotaPeriod / 2)
		require.NoError(t, charge("cem", "192.0.2.3/32"))
	})
}
