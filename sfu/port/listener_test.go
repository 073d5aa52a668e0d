package port

import (
	"bytes"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
)

// An IPv6 prefix has the same TCP connection limit as one IPv4 address.
func TestTCPConnectionLimitPerNetwork(t *testing.T) {
	l := newLimitListener(nil, &metrics.Worker{})
	address := func(network, host byte) netip.Addr {
		return netip.AddrFrom16([16]byte{0x20, 0x01, 0x0d, 0xb8, 7: network, 14: 1, 15: host})
	}
	for i := range maxTCPConnsPerNetwork {
		require.True(t, l.acquire(address(1, byte(i))), "connection %d was refused", i+1)
	}
	assert.False(t, l.acquire(netip.MustParseAddr("2001:db8:0:1:ffff::1")),
		"a connection over the network's limit was accepted")
	assert.True(t, l.acquire(address(2, 0)), "a connection of another network was refused")
	for i := range maxTCPConnsPerNetwork {
		l.release(address(1, byte(i)))
	}
	l.release(address(2, 0))
	assert.True(t, l.total == 0 && len(l.from) == 0, "left: %d connections, %v", l.total, l.from)
}

func TestFraming(t *testing.T) {
	stream := framed(
		framed(framed(nil, []byte("one")), make([]byte, MaxDatagram+1)),
		[]byte("two"),
	) // without the one that is too long
	r := bytes.NewReader(stream)
	buffer := make([]byte, MaxDatagram)
	for _, want := range []string{"one", "two"} {
		got, err := readFramed(r, buffer)
		assert.True(t, err == nil && string(got) == want, "read %q, %v; want %q", got, err, want)
	}
	for name, bad := range map[string][]byte{"nothing": nil, "half a length": {0}, "half a packet": {0, 3, 'x'}, "half of one that is too long": {255, 255, 0}} {
		got, err := readFramed(bytes.NewReader(bad), buffer)
		assert.Error(t, err, "%s is read as %q", name, got)
	}
}
