package sfu

import (
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/wait"
)

// Reading continues after socket errors, since every client on the port depends on it.
func TestSocketErrorsAreRetried(t *testing.T) {
	t.Parallel()
	var log logcapture.Text
	s, r := newTestRoom(t, Config{Workers: 1, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	anna, boris := talkingPair(t, s, r)
	socket := s.workers[0].Port.Readers[0].Conn
	raw, err := socket.SyscallConn()
	require.NoError(t, err)
	// With this option the kernel reports refused datagrams to the socket.
	require.NoError(t,
		raw.Control(func(fd uintptr) { err = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_RECVERR, 1) }))
	require.NoError(t, err)
	// A socket connected elsewhere refuses our datagrams while keeping its port reserved.
	loopback := net.IPv4(127, 0, 0, 1)
	other, err := net.ListenUDP("udp4", &net.UDPAddr{IP: loopback})
	require.NoError(t, err)
	defer other.Close() //nolint:errcheck // nothing is sent
	refusing, err := net.DialUDP("udp4", &net.UDPAddr{IP: loopback}, other.LocalAddr().(*net.UDPAddr))
	require.NoError(t, err)
	defer refusing.Close() //nolint:errcheck // nothing is sent
	address := refusing.LocalAddr().(*net.UDPAddr).AddrPort()
	errors := &s.workers[0].Counters.SocketErrors
	wait.Until(t, "reading has failed a few times", func() bool {
		_, _ = socket.WriteToAddrPort([]byte("nobody is there"), address) // may fail because of the previous datagram
		return errors.Load() > 3
	})
	requireBothHear(t, anna, boris)
	assert.Equal(t, 1, strings.Count(log.String(), "media socket read failed"), "logged once")
}
