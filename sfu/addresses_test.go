package sfu

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/media"
)

// The NAT address is advertised, but the socket binds the wildcard address, so a local client can use 127.0.0.1.
func TestNATAddress(t *testing.T) {
	s, r := newTestRoom(t, Config{MediaIPs: media.Addresses("203.0.113.7"), Workers: 1})
	advertised := s.workers[0].Port.Addresses()
	require.True(t, len(advertised) == 1 && advertised[0].Addr() == netip.MustParseAddr("203.0.113.7"), "advertised %v",
		advertised)
	for _, tcp := range []bool{false, true} {
		c := newTestClient(t, "anna", clientOptions{slots: 1, network: networkTypes(tcp)})
		c.translate = "127.0.0.1"
		c.join(s, r, Attachment{CSRC: 1})
	}
}

// After an address change, new clients get the new addresses and existing ones stay connected.
func TestAddressesChange(t *testing.T) {
	for _, transport := range []string{"lean", "pion"} {
		t.Run(transport, func(t *testing.T) {
			s, r := newTestRoom(
				t,
				Config{
					MediaIPs:         media.Addresses("127.0.0.1"),
					DynamicAddresses: true,
					Workers:          1,
					Transport:        transport,
				},
			)
			anna := newTestClient(t, "anna", clientOptions{slots: 1})
			anna.join(s, r, Attachment{CSRC: 1, Publishing: true})
			_, err := s.RefreshAddresses(media.Addresses("127.0.0.2"))
			require.NoError(t, err)
			notified := s.Addresses()
			require.True(t, len(notified) == 1 && notified[0].Addr() == netip.MustParseAddr("127.0.0.2"),
				"advertised %v", notified)
			for i, tcp := range []bool{false, true} {
				boris := newTestClient(t, "boris", clientOptions{slots: 1, network: networkTypes(tcp)})
				boris.join(s, r, Attachment{CSRC: uint32(2 + i), Publishing: true})
				stopAnna, stopBoris := anna.talk(), boris.talk()
				requireBothHear(t, anna, boris)
				stopAnna()
				stopBoris()
				require.NoError(t, boris.peer.Close())
			}
		})
	}
}

// An advertised address that the machine has lost is reported once.
func TestLostAddressesAreReported(t *testing.T) {
	s := newTestSFU(t, Config{MediaIPs: media.Addresses("127.0.0.1"), DynamicAddresses: true, Workers: 1})
	lost, translated := media.Addresses("198.51.100.1"), media.Addresses("203.0.113.7")
	s.local = append(s.local, lost...)
	for i, want := range []int{1, 0} {
		gone, err := s.RefreshAddresses(append(lost, translated...))
		assert.False(t, err != nil || len(gone) != want || want == 1 && gone[0] != lost[0], "lookup %d: %v, %v", i,
			gone, err)
	}
}

func TestLoopbackCandidatesOnlyForLocalClients(t *testing.T) {
	all := []netip.AddrPort{
		netip.MustParseAddrPort("192.0.2.1:1"),
		netip.MustParseAddrPort("127.0.0.1:1"),
		netip.MustParseAddrPort("[::1]:1"),
	}
	for _, c := range []struct {
		addresses []netip.AddrPort
		elsewhere bool
		want      int
	}{{all, false, 3}, {all, true, 1}, {all[1:], true, 2}, {nil, true, 0}} {
		assert.Len(t, candidates(c.addresses, c.elsewhere), c.want, "of %v for a client elsewhere=%v", c.addresses,
			c.elsewhere)
	}
}

func TestInternalAddressesAreWithheldOnlyFromTheInternet(t *testing.T) {
	internal := []netip.Prefix{netip.MustParsePrefix("172.16.0.0/12")}
	all := []netip.AddrPort{
		netip.MustParseAddrPort("192.0.2.1:1"),
		netip.MustParseAddrPort("192.168.1.2:1"),
		netip.MustParseAddrPort("172.17.0.2:1"),
	}
	for client, want := range map[string][]netip.AddrPort{
		"198.51.100.1": all[:2], "2001:db8::1": all[:2],
		"192.0.2.1": all, "192.168.1.3": all, "172.17.0.1": all, "100.64.0.1": all, "127.0.0.1": all, "unknown": all,
	} {
		from, _ := netip.ParseAddr(client)
		assert.Equal(t, want, withoutInternal(all, internal, from), client)
	}
	onlyIPv4 := []netip.AddrPort{netip.MustParseAddrPort("[2001:db8::2]:1"), all[2]}
	assert.Equal(t, onlyIPv4, withoutInternal(onlyIPv4, internal, netip.MustParseAddr("198.51.100.1")))

	internal = []netip.Prefix{netip.MustParsePrefix("127.0.0.2/32")}
	s := newTestSFU(t, Config{MediaIPs: media.Addresses("127.0.0.1", "127.0.0.2"), InternalNetworks: internal})
	offer := newTestClient(t, "anna", clientOptions{slots: 1}).offer(nil)
	peer, answer, err := s.NewPeer(t.Context(), Offer{SDP: offer, From: netip.MustParseAddr("198.51.100.1")})
	require.NoError(t, err)
	require.NoError(t, peer.Close())
	assert.Contains(t, answer, " 127.0.0.1 ")
	assert.NotContains(t, answer, " 127.0.0.2 ")
}

func TestTwoNodesShareAPort(t *testing.T) {
	one, other := media.Addresses(loopback.Host(t)), media.Addresses(loopback.Host(t))
	newTestSFU(t, Config{MediaIPs: one, MediaPort: loopback.Port, Workers: 1})
	second, r := newTestRoom(t, Config{MediaIPs: other, MediaPort: loopback.Port, Workers: 1})
	_, err := New(Config{MediaIPs: one, MediaPort: loopback.Port, Workers: 1})
	require.Error(t, err, "a port was bound twice")
	for _, tcp := range []bool{false, true} {
		newTestClient(t, "anna", clientOptions{slots: 1, network: networkTypes(tcp)}).join(second, r,
			Attachment{CSRC: 1})
	}
}

func TestInvalidConfigs(t *testing.T) {
	for _, cfg := range []Config{
		{MediaIPs: media.Addresses("0.0.0.0")}, {MediaIPs: media.Addresses("224.0.0.1")}, {MediaIPs: []netip.Addr{{}}},
		{Transport: "carrier pigeon"}, {Transport: "x"}, {Workers: -1}, {Slots: -1}, {MediaPort: 65535, Workers: 2},
		{MediaPort: -1},
	} {
		if s, err := New(cfg); err == nil {
			t.Errorf("%+v is accepted", cfg)
			_ = s.Close()
		}
	}
}
