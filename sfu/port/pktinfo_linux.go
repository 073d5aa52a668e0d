package port

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"unsafe"

	"golang.org/x/sys/unix"
)

// pktinfo4 and pktinfo6 are the control messages that carry a datagram's local address (IP_PKTINFO in ip(7),
// IPV6_PKTINFO in ipv6(7)). Buffers for either have the size of the larger.
type pktinfo4 struct {
	unix.Cmsghdr
	unix.Inet4Pktinfo
}

type pktinfo6 struct {
	unix.Cmsghdr
	unix.Inet6Pktinfo
}

// enablePktinfo makes the kernel report each datagram's destination address, so that replies can be sent from it. A
// wildcard socket would otherwise reply from the address the routing table picks, and clients reject non-symmetric
// responses (RFC 8445, section 7.2.5.2.1).
func enablePktinfo(conn *net.UDPConn, v6 bool) error {
	raw, err := conn.SyscallConn()
	if err != nil {
		return fmt.Errorf("enable packet info: %w", err)
	}
	level, option := unix.IPPROTO_IP, unix.IP_PKTINFO
	if v6 {
		level, option = unix.IPPROTO_IPV6, unix.IPV6_RECVPKTINFO
	}
	var sockErr error
	err = raw.Control(func(descriptor uintptr) { sockErr = unix.SetsockoptInt(int(descriptor), level, option, 1) })
	if err := errors.Join(err, sockErr); err != nil {
		return fmt.Errorf("enable packet info: %w", err)
	}
	return nil
}

// address returns the datagram's destination address.
func (a *pktinfo6) address() netip.Addr {
	if a.Level == unix.IPPROTO_IP {
		//nolint:gosec // the level identifies the layout
		return netip.AddrFrom4((*pktinfo4)(unsafe.Pointer(a)).Spec_dst)
	}
	return netip.AddrFrom16(a.Addr)
}

// sourceControl returns the control message that sets a datagram's source address. The kernel chooses the interface.
func sourceControl(from netip.Addr) []byte {
	if from.Is4() {
		m := new(pktinfo4)
		m.Level, m.Type, m.Spec_dst = unix.IPPROTO_IP, unix.IP_PKTINFO, from.As4()
		m.SetLen(unix.CmsgLen(unix.SizeofInet4Pktinfo))
		//nolint:gosec // the kernel ABI needs raw bytes
		return unsafe.Slice((*byte)(unsafe.Pointer(m)), unsafe.Sizeof(*m))
	}
	m := new(pktinfo6)
	m.Level, m.Type, m.Addr = unix.IPPROTO_IPV6, unix.IPV6_PKTINFO, from.As16()
	m.SetLen(unix.CmsgLen(unix.SizeofInet6Pktinfo))
	return unsafe.Slice((*byte)(unsafe.Pointer(m)), unsafe.Sizeof(*m)) //nolint:gosec // as above
}
