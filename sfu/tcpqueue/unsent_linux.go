package tcpqueue

import (
	"net"

	"golang.org/x/sys/unix"
)

// maxUnsent is the TCP_NOTSENT_LOWAT value. Bytes in flight do not count, so it does not throttle fast connections with
// a long RTT.
const maxUnsent = 8 << 10

// limitUnsent keeps the backlog in user space, where packets can still be dropped.
func limitUnsent(conn Conn) {
	for {
		inner, ok := conn.(interface{ NetConn() net.Conn })
		if !ok {
			break
		}
		conn = inner.NetConn()
	}
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return // already closed; the first write reports it
	}
	_ = raw.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, maxUnsent)
	})
}
