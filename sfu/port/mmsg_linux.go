package port

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// multiMessage holds the arguments of recvmmsg(2) and sendmmsg(2). golang.org/x/net offers these calls too, but
// allocates an address per received datagram.
//
// The calls never block, so they bypass the scheduler (syscall.RawSyscall6). Otherwise each would wake the runtime's
// sysmon thread, which took a sixth of all CPU time at low packet rates.
type multiMessage struct {
	headers []mmsghdr
	vectors []unix.Iovec
	names   []unix.RawSockaddrInet6 // large enough for both families
}

// mmsghdr is the C struct of that name.
type mmsghdr struct {
	unix.Msghdr
	length uint32
}

// newMultiMessage allocates headers and addresses for size datagrams. The caller sets the data buffers.
func newMultiMessage(size int) multiMessage {
	m := multiMessage{
		headers: make([]mmsghdr, size),
		vectors: make([]unix.Iovec, size),
		names:   make([]unix.RawSockaddrInet6, size),
	}
	for i := range m.headers {
		m.headers[i].Iov = &m.vectors[i]
		m.headers[i].SetIovlen(1)
		m.headers[i].Name = (*byte)(unsafe.Pointer(&m.names[i])) //nolint:gosec // required by the kernel ABI
		m.headers[i].Namelen = unix.SizeofSockaddrInet6
	}
	return m
}

// call makes either system call for the datagrams [first, end), retrying on EINTR.
func (m *multiMessage) call(trap, descriptor uintptr, first, end int) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall6(trap, descriptor,
			//nolint:gosec // required by the kernel ABI
			uintptr(unsafe.Pointer(&m.headers[first])), uintptr(end-first), unix.MSG_DONTWAIT, 0, 0)
		if errno != syscall.EINTR {
			return int(n), errno
		}
	}
}

// incomingBatch reads all pending datagrams of a socket in one call. It is not safe for concurrent use.
type incomingBatch struct {
	multiMessage
	buffers  [incomingSize][incomingBuffer]byte
	pktinfos []pktinfo6 // nil unless bound to a wildcard address
	conn     syscall.RawConn
	read     func(descriptor uintptr) bool // receiveNow, bound once to avoid allocations
	count    int
	errno    syscall.Errno
}

func newIncomingBatch(conn *net.UDPConn) (*incomingBatch, error) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil, fmt.Errorf("set up batch receive: %w", err)
	}
	b := &incomingBatch{multiMessage: newMultiMessage(incomingSize), conn: raw}
	b.read = b.receiveNow
	for i := range b.buffers {
		b.vectors[i].Base = &b.buffers[i][0]
		b.vectors[i].SetLen(incomingBuffer)
	}
	if conn.LocalAddr().(*net.UDPAddr).IP.IsUnspecified() {
		b.pktinfos = make([]pktinfo6, incomingSize)
		for i := range b.pktinfos {
			b.headers[i].Control = (*byte)(unsafe.Pointer(&b.pktinfos[i])) //nolint:gosec // required by the kernel ABI
			b.headers[i].SetControllen(int(unsafe.Sizeof(b.pktinfos[i])))
		}
	}
	return b, nil
}

// receive blocks until datagrams arrive and returns their number, at least one unless it fails.
func (b *incomingBatch) receive() (int, error) {
	if err := b.conn.Read(b.read); err != nil {
		return 0, err
	}
	if b.errno != 0 {
		return 0, fmt.Errorf("recvmmsg: %w", b.errno)
	}
	return b.count, nil
}

// receiveNow is the non-blocking read callback. If it returns false, the runtime calls it again once the socket is
// readable.
func (b *incomingBatch) receiveNow(descriptor uintptr) bool {
	for i := range b.count { // reset the headers the last call overwrote
		b.headers[i].Namelen = unix.SizeofSockaddrInet6
		if b.pktinfos != nil {
			b.headers[i].SetControllen(int(unsafe.Sizeof(b.pktinfos[i])))
		}
	}
	b.count, b.errno = b.call(unix.SYS_RECVMMSG, descriptor, 0, incomingSize)
	if b.errno != 0 {
		b.count = 0
	}
	return b.errno != syscall.EAGAIN
}

// datagram returns the i-th datagram and its source address, valid until the next receive.
func (b *incomingBatch) datagram(i int) ([]byte, netip.AddrPort) {
	name := &b.names[i]
	port := binary.BigEndian.Uint16((*[2]byte)(unsafe.Pointer(&name.Port))[:]) //nolint:gosec // in network order
	var from netip.Addr
	if name.Family == unix.AF_INET {
		//nolint:gosec // the family identifies the layout
		from = netip.AddrFrom4((*unix.RawSockaddrInet4)(unsafe.Pointer(name)).Addr)
	} else {
		from = netip.AddrFrom16(name.Addr).Unmap()
		if name.Scope_id != 0 {
			from = from.WithZone(strconv.FormatUint(uint64(name.Scope_id), 10))
		}
	}
	return b.buffers[i][:b.headers[i].length], netip.AddrPortFrom(from, port)
}

// localAddr returns the destination address of the i-th datagram, or the zero Addr unless the socket is bound to a
// wildcard.
func (b *incomingBatch) localAddr(i int) netip.Addr {
	if b.pktinfos == nil || b.headers[i].Controllen == 0 {
		return netip.Addr{}
	}
	return b.pktinfos[i].address()
}
