package quota

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// network returns the i-th test network.
func network(i int) netip.Prefix {
	return Network(netip.AddrFrom4([4]byte{203, 0, byte(i >> 8), byte(i)}))
}

func TestNetwork(t *testing.T) {
	for address, want := range map[string]string{
		"203.0.113.7":          "203.0.113.7/32",
		"::ffff:203.0.113.7":   "203.0.113.7/32",
		"2001:db8:1:2:3:4:5:6": "2001:db8:1:2::/64",
		"2001:db8:1:2:ffff::":  "2001:db8:1:2::/64",
		"fe80::1%eth0":         "fe80::/64",
	} {
		assert.Equal(t, want, Network(netip.MustParseAddr(address)).String(), address)
	}
	assert.False(t, Network(netip.Addr{}).IsValid(), "an invalid address has a network")
}

// acquireAll acquires permits one by one, for the keys from next, until it fails.
func acquireAll(p *Pool, next func(i int) Key) (taken int) {
	for p.Acquire(next(taken), 1) {
		taken++
	}
	return taken
}

func TestPoolLimitsKeyToHalf(t *testing.T) {
	for name, c := range map[string]struct {
		next func(i int) Key
		want int // permits of 100
	}{
		"one network":                 {func(i int) Key { return Key{Network: network(0), User: fmt.Sprint(i)} }, 50},
		"one user with many networks": {func(i int) Key { return Key{Network: network(i), User: "mallory"} }, 50},
		"keys without a quota":        {func(int) Key { return Key{} }, 100},
	} {
		p := NewPool(100)
		assert.Equal(t, c.want, acquireAll(p, c.next), name)
		assert.Equal(t, c.want < 100, p.Acquire(Key{Network: network(200)}, 1), "another network after %s", name)
	}
}

func TestPoolAccounting(t *testing.T) {
	type part struct {
		key    Key
		amount int
	}
	rapid.Check(t, func(t *rapid.T) {
		capacity := rapid.IntRange(1, 200).Draw(t, "capacity")
		p := NewPool(capacity)
		var parts []part
		total := 0
		t.Repeat(map[string]func(*rapid.T){
			"take": func(t *rapid.T) {
				h := Key{User: rapid.SampledFrom([]string{"", "a", "b", "c"}).Draw(t, "user")}
				if n := rapid.ByteMax(3).Draw(t, "network"); n > 0 {
					h.Network = Network(netip.AddrFrom4([4]byte{10, 0, 0, n}))
				}
				amount := rapid.IntRange(1, 20).Draw(t, "amount")
				if p.Acquire(h, amount) {
					parts = append(parts, part{h, amount})
					total += amount
				}
			},
			"give": func(t *rapid.T) {
				if len(parts) == 0 {
					return
				}
				i := rapid.IntRange(0, len(parts)-1).Draw(t, "part")
				p.Release(parts[i].key, parts[i].amount)
				total -= parts[i].amount
				parts = append(parts[:i], parts[i+1:]...)
			},
			"": func(t *rapid.T) {
				require.True(t, p.Used() == total && total <= capacity, "%d of %d are used, want %d", p.Used(),
					capacity, total)
				require.False(t, len(parts) == 0 && len(p.networks)+len(p.users) > 0,
					"keys without usage are retained: %v, %v", p.networks, p.users)
			},
		})
	})
}
