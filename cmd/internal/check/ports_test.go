package check

import (
	"net"
	"net/netip"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
)

func TestPartlyOpenMediaPortsAreReported(t *testing.T) {
	t.Parallel()
	listen := func(host string) int {
		listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", host+":0")
		require.NoError(t, err)
		t.Cleanup(func() { assert.NoError(t, listener.Close()) })
		return int(netip.MustParseAddrPort(listener.Addr().String()).Port())
	}
	open, alsoOpen := listen("127.0.0.1"), listen("127.0.0.1")
	const closed = 0 // no listener can have it
	findings := func(ports ...int) (all []Finding) {
		r := &run{report: func(f Finding) { all = append(all, f) }}
		const answer = "a=candidate:1 1 udp 1 127.0.0.1 7880 typ host"
		r.reportPorts("TCP", ports, probeTCP(t.Context(), client.EchoResult{Answer: answer, Ports: ports}))
		return all
	}

	assert.Contains(t, findings(open, alsoOpen)[0].Detail, "are open")
	assert.Empty(t, findings(closed, closed), "the echo tests have reported that")
	partly := findings(open, closed)
	require.Len(t, partly, 1)
	assert.Equal(t, "no response from TCP "+strconv.Itoa(closed), partly[0].Detail)
}

func TestPortsThatWereNotTriedAreNotCalledOpen(t *testing.T) {
	t.Parallel()
	var found Finding
	r := &run{report: func(f Finding) { found = f }}
	r.reportPorts("UDP", []int{7880, 7881, 7882}, openPorts{7881: true})
	assert.Contains(t, found.Detail, "1 of 3 tried")
	r.reportPorts("UDP", []int{7880, 7881, 7882}, openPorts{7880: true, 7881: false})
	assert.Equal(t, "no response from UDP 7881", found.Detail)
}
