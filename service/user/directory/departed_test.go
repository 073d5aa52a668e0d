package directory

import (
	"net/netip"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
)

func TestDepartedGuestsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var guests departures
		networkOf := func(i int) netip.Prefix {
			return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)}), 32)
		}
		ada := identity.User{ID: identity.NewID(), Name: "Ada"}
		guests.add(ada, true, networkOf(0))
		for i := range maxDeparted {
			guests.add(identity.User{ID: strconv.Itoa(i)}, true, networkOf(1))
		}
		known, _ := guests.find(ada.ID)
		require.Equal(t, Connection{Name: "Ada", Network: "10.0.0.0/32"}, known, "one network has evicted another")

		for i := range maxDeparted {
			guests.add(identity.User{ID: strconv.Itoa(i)}, true, networkOf(i+2))
		}
		require.Len(t, guests.all, maxDeparted)
		guests.add(ada, true, networkOf(0))
		time.Sleep(departedFor + time.Second)
		_, found := guests.find(ada.ID)
		require.False(t, found)
	})
}
