package port

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/media"
)

func TestPlanAddresses(t *testing.T) {
	everywhere := media.Addresses("0.0.0.0", "::")
	local := media.Addresses("127.0.0.1", "::1", "192.168.1.5", "2001:db8::5", "fe80::1", "169.254.3.4")
	for _, c := range []struct {
		name            string
		wanted          []netip.Addr
		bind, advertise []netip.Addr
	}{
		{
			name:      "none: what is usable now, and may change",
			bind:      everywhere,
			advertise: media.Addresses("192.168.1.5", "2001:db8::5", "127.0.0.1"),
		},
		{
			name:      "local: bound, so that nodes can share ports",
			wanted:    media.Addresses("127.0.0.2"),
			bind:      media.Addresses("127.0.0.2"),
			advertise: media.Addresses("127.0.0.2"),
		},
		{
			name:      "not local: translated, so everything of the family is bound",
			wanted:    media.Addresses("203.0.113.7", "2001:db8::5", "192.168.1.5", "203.0.113.7"),
			bind:      media.Addresses("0.0.0.0", "2001:db8::5"),
			advertise: media.Addresses("203.0.113.7", "192.168.1.5", "2001:db8::5"),
		},
	} {
		plan, err := PlanAddresses(c.wanted, local)
		require.NoError(t, err)
		assert.True(t, slices.Equal(plan.bind, c.bind) && slices.Equal(plan.Advertise, c.advertise), "%s: %+v", c.name,
			plan)
		assert.False(t, c.wanted != nil && !slices.Equal(plan.WithWildcardBind().bind, everywhere),
			"%s, but moving: %+v", c.name, plan.WithWildcardBind())
	}
}
