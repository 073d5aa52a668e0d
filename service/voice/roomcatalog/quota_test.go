package roomcatalog

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// makeAll adds rooms to a catalog until the creators' quota is exhausted.
func makeAll(r *Editor, n *catalogBuilder, maker func(i int) quota.Key) (made int) {
	for {
		h := maker(made)
		if !r.hasQuota(h, 1000, func(*entry) int { return 1 }) {
			return made
		}
		made++
		key := int64(len(n.byKey) + 1)
		n.setRoom(roomdb.Room{Key: key, Name: fmt.Sprint("room", key), Maker: h.User, Network: h.Network.String()})
	}
}

func TestRoomQuotaPerNetworkAndUser(t *testing.T) {
	t.Parallel()
	r := &Editor{Decisions: &Decisions{Catalog: new(Catalog)}}
	all := newCatalogBuilder(emptyCatalog(nil, true))
	r.current.Store(&all.catalog)
	greedy := netip.MustParsePrefix("203.0.113.7/32")
	require.Equal(t, 500,
		makeAll(r, all, func(i int) quota.Key { return quota.Key{Network: greedy, User: fmt.Sprint("user", i)} }))
	require.Equal(t, 250, makeAll(r, all, func(i int) quota.Key {
		return quota.Key{Network: quota.Network(netip.AddrFrom4([4]byte{198, 51, 100, byte(i)})), User: "mallory"}
	}), "one user with many addresses")
	require.True(t, r.hasQuota(quota.Key{Network: netip.MustParsePrefix("203.0.113.8/32"), User: "ana"}, 1000,
		func(*entry) int { return 1 }))
}
