//go:build linux

package floor

import (
	"bytes"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

func keys(fill byte) Keys {
	return Keys{Key: bytes.Repeat([]byte{fill}, 16), Salt: bytes.Repeat([]byte{fill + 1}, 12)}
}

func listen(t *testing.T) (*net.UDPConn, netip.AddrPort) {
	t.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn, conn.LocalAddr().(*net.UDPAddr).AddrPort()
}

func TestServeForwardsToListenersWithTheirOwnKeys(t *testing.T) {
	conn, address := listen(t)
	sockets := make([]*net.UDPConn, 4)
	peers := make([]Peer, len(sockets))
	for i := range peers {
		sockets[i], peers[i].Address = listen(t)
		peers[i].Sends, peers[i].Receives = keys(byte(10*i+1)), keys(byte(10*i+5))
	}
	peers[0].Listeners = []int{1, 2} // not 3
	peers[3].Listeners = []int{1}
	served := make(chan error, 1)
	go func() { served <- Serve(conn, peers) }()

	speak := func(from int, ssrc uint32, payload string) {
		t.Helper()
		out, err := peers[from].Sends.Context()
		require.NoError(t, err)
		plain, err := (&rtp.Packet{
			Header: rtp.Header{Version: 2, PayloadType: 111, SequenceNumber: 7, SSRC: ssrc}, Payload: []byte(payload),
		}).Marshal()
		require.NoError(t, err)
		sealed, err := out.EncryptRTP(nil, plain, nil)
		require.NoError(t, err)
		_, err = sockets[from].WriteToUDPAddrPort(sealed, address)
		require.NoError(t, err)
	}
	hear := func(at int, want ...string) {
		t.Helper()
		in, err := peers[at].Receives.Context()
		require.NoError(t, err)
		buffer := make([]byte, datagram)
		for _, text := range want {
			require.NoError(t, sockets[at].SetReadDeadline(time.Now().Add(wait.Timeout)))
			n, err := sockets[at].Read(buffer)
			require.NoError(t, err, "peer %d", at)
			var packet rtp.Packet
			plain, err := in.DecryptRTP(nil, buffer[:n], nil)
			if err == nil {
				err = packet.Unmarshal(plain)
			}
			assert.True(t, err == nil && string(packet.Payload) == text, "peer %d received %q (%v), want %q", at,
				packet.Payload, err, text)
		}
	}
	outsider, _ := listen(t)
	_, err := outsider.WriteToUDPAddrPort([]byte("nobody's"), address)
	require.NoError(t, err)
	_, err = sockets[0].WriteToUDPAddrPort([]byte("not to be decrypted"), address)
	require.NoError(t, err)
	speak(0, 100, "from the first")
	hear(2, "from the first")
	speak(3, 103, "from the last")
	hear(1, "from the first", "from the last")

	require.NoError(t, conn.Close())
	require.NoError(t, wait.Receive(t, "Serve returns after its socket closes", served))
}
