package blackbox

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestMediaPortIgnoresRandomDatagrams(t *testing.T) {
	t.Parallel()
	s := start(t) // own server, so that the flood affects no other test
	const room = "datagrams"
	a, b := s.Guest(t, "Ada").WithSlots(room, 2), s.Guest(t, "Bea").WithSlots(room, 2)
	wantMutualAudio(a, b)

	firstOfA, firstOfB := a.Voice.Count()+1, b.Voice.Count()+1
	tick := time.NewTicker(testclient.FrameTime)
	defer tick.Stop()
	attack := hostileDatagrams()
	for n := range 100 {
		// Before each frame, send as many datagrams as fit the smallest kernel buffer and wait until the server has
		// read them, since kernel drops are not the server's fault.
		for i := range 10 {
			sendDatagram(t, s.MediaPorts, attack[(10*n+i)%len(attack)]())
		}
		holdIdleConnection(t, s.MediaPorts[n%mediaWorkers], n)
		a.Voice.Send(testclient.Loud, true)
		b.Voice.Send(testclient.Loud, true)
		<-tick.C
		wait.Until(t, "every frame is received", func() bool {
			return len(a.AudioSink.HeardFrom(b.Voice, firstOfB)) == n+1 &&
				len(b.AudioSink.HeardFrom(a.Voice, firstOfA)) == n+1
		})
	}
	wantMutualAudio(a, b)
	for _, heard := range a.AudioSink.From(0) {
		require.True(t, heard.Of(b.Voice), "received audio that no participant sent")
	}
	// New clients can still join.
	c := s.Guest(t, "Cem").WithSlots(room, 2)
	a.WantHears(c)
}

// hostileDatagrams generate invalid input for the media ports.
func hostileDatagrams() []func() []byte {
	random := func(n int) []byte {
		b := make([]byte, n)
		_, _ = rand.Read(b) // never fails
		return b
	}
	with := func(head []byte, n int) []byte { return append(head, random(n)...) }
	stun := make([]byte, 20)
	binary.BigEndian.PutUint16(stun, 1)
	binary.BigEndian.PutUint32(stun[4:], 0x2112A442)
	return []func() []byte{
		func() []byte { return nil },
		func() []byte { return random(1) },
		func() []byte { return random(100) },
		func() []byte { return random(60_000) },
		func() []byte { return stun }, // a binding request without integrity
		func() []byte { return with([]byte{0, 1, 0xff, 0xff, 0x21, 0x12, 0xa4, 0x42}, 60) },      // lies about its length
		func() []byte { return with([]byte{22, 0xfe, 0xfd, 0, 0, 0, 0, 0, 0, 0, 0, 0, 80}, 80) }, // DTLS handshake
		func() []byte { return with([]byte{23, 0xfe, 0xfd, 0, 1, 0, 0, 0, 0, 0, 0, 0, 80}, 80) },
		func() []byte { return with([]byte{0x80, 111}, 90) }, // RTP
		func() []byte { return with([]byte{0x9f, 111}, 12) }, // truncated RTP
		func() []byte { return with([]byte{0x81, 201}, 30) }, // RTCP
	}
}

// sendDatagram sends a datagram to each media worker from a new port.
func sendDatagram(t *testing.T, ports []int, datagram []byte) {
	t.Helper()
	for _, port := range ports {
		conn, err := net.DialUDP("udp4", nil, &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
		require.NoError(t, err)
		_, _ = conn.Write(datagram) // a rejection is as good as a drop
		_ = conn.Close()
	}
}

// holdIdleConnection holds the n-th idle connection to an ICE-TCP port open.
func holdIdleConnection(t *testing.T, port, n int) {
	conn, err := net.Dial("tcp4", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		return // refused: a defence too
	}
	t.Cleanup(func() { _ = conn.Close() })
	// The second is a frame of 65,535 bytes that never comes (RFC 4571).
	_, _ = io.WriteString(conn, []string{"GET / HTTP/1.1\r\n\r\n", "\xff\xff\x00", ""}[n%3])
}
