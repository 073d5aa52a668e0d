package port

import (
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

// Replies come from the request's destination address, even if the route prefers another source, and with GSO.
func TestRepliesUseDestinationAddress(t *testing.T) {
	plan, err := PlanAddresses(nil, media.Addresses("127.0.0.1", "::1"))
	require.NoError(t, err)
	p, err := Open(
		Config{Addresses: plan, Counters: &metrics.Worker{}, Sender: idle{}, Logger: slog.New(slog.DiscardHandler)},
	)
	require.NoError(t, err)
	defer p.Close() //nolint:errcheck // the test is over
	for _, address := range []string{"127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.2", "::1"} {
		t.Run(address, func(t *testing.T) {
			at := netip.MustParseAddr(address)
			i := slices.IndexFunc(p.Readers, func(r *Reader) bool {
				return covers(r.Conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr(), at)
			})
			if i < 0 {
				t.Skip("IPv6 is not available")
			}
			reader := p.Readers[i]
			to := netip.AddrPortFrom(at, reader.Conn.LocalAddr().(*net.UDPAddr).AddrPort().Port())
			client := listenLocally(t, map[bool]string{false: "127.0.0.1", true: "::1"}[at.Is6()])
			_, err := client.WriteToUDPAddrPort([]byte("question"), to)
			require.NoError(t, err)
			n, err := reader.Wait()
			require.True(t, n == 1 && err == nil, "%d datagrams, %v", n, err)
			_, from := reader.incoming.datagram(0)
			reader.Conn.begin()
			for n := range 3 {
				_, err := reader.Origin(0).WriteToAddrPort(fmt.Appendf(nil, "answer %d", n), from)
				require.NoError(t, err)
			}
			reader.Conn.flush()
			b := make([]byte, 100)
			for n := range 3 {
				_ = client.SetReadDeadline(time.Now().Add(wait.Timeout))
				length, from, err := client.ReadFromUDPAddrPort(b)
				assert.True(t, err == nil && from == to && string(b[:length]) == fmt.Sprint("answer ", n),
					"%q from %v, %v; want response %d from %v", b[:length], from, err, n, to)
			}
		})
	}
	assert.Len(t, p.Readers[0].origins.known, 3, "known addresses")
}

// A machine may own whole subnets. Evicted addresses are learned again.
func TestOriginCacheIsBounded(t *testing.T) {
	var o origins
	conn := new(Conn)
	first := o.find(conn, netip.MustParseAddr("10.0.0.0"))
	for i := range 3 * maxOrigins {
		a := netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)})
		found := o.find(conn, a)
		require.True(t, found == o.find(conn, a) && found.(*Origin).address == a, "%v has %+v", a, found)
	}
	assert.True(t, len(o.known) == maxOrigins && o.find(conn, netip.MustParseAddr("10.0.0.0")) != first, "%d are known",
		len(o.known))
}
