package settings

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRetentionIsUnambiguous(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]time.Duration{
		"90d": 90 * day, "2w": 14 * day, "1y": year, "2 Years": 2 * year, "30 days": 30 * day, "12h": 12 * time.Hour,
		"90m": 90 * time.Minute, "25m": 25 * time.Minute, "6m0s": 6 * time.Minute,
		"1440m": day, "2160h0m0s": 90 * day, "0": 0, "0m": 0, "off": 0, "forever": time.Duration(Forever),
	} {
		var got Retention
		require.NoError(t, got.UnmarshalText([]byte(text)), text)
		assert.Equal(t, want, time.Duration(got), text)
	}
	for text, says := range map[string]string{
		"6m": "write 183d", "12m": "write 365d", "6M": "write 183d", "6mo": "write 183d", "1 month": "write 31d",
		"24m": "for minutes, 24m0s",
		"90":  "expected a duration", "-1d": "expected a duration", "300y": "too long", "99999999999999999999d": "too long",
	} {
		assert.ErrorContains(t, new(Retention).UnmarshalText([]byte(text)), says, text)
	}
}
