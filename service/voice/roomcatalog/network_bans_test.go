package roomcatalog

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/service/voice/roomcatalog/roomdb"
)

func TestHasBannedSinceIgnoresOlderBans(t *testing.T) {
	t.Parallel()
	network, at := netip.MustParsePrefix("198.51.100.7/32"), time.UnixMilli(1e12)
	var r Catalog
	r.current.Store(&catalog{byKey: map[int64]*entry{1: {people: map[string]roomdb.Decision{
		"val": {Role: roleBanned, Network: network.String(), At: at},
		"kim": {Role: roleBanned, At: at},
	}}}})
	assert.True(t, r.HasBannedSince(network, at.Add(-time.Hour)))
	assert.False(t, r.HasBannedSince(network, at.Add(time.Hour)))
	assert.False(t, r.HasBannedSince(netip.Prefix{}, at.Add(-time.Hour)), "an unknown address")
}
