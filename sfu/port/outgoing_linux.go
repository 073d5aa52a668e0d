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

const (
	// maxSegments and maxMessage are the kernel's limits for one GSO message, in datagrams and bytes (the maximum UDP
	// payload over IPv4).
	maxSegments = 64
	maxMessage  = 65507
	// firstMessage is the index at which a batch starts. The space before it is used to split a GSO message that the
	// kernel rejects.
	firstMessage = maxSegments - 1
)

// outgoingBatch collects datagrams and sends them with few system calls. It is not safe for concurrent use.
//
// Consecutive equal-sized datagrams to one address become one GSO message (UDP_SEGMENT in udp(7)), whose last segment
// may be smaller. The kernel then does the route lookup, which dominates the per-datagram cost, only once.
type outgoingBatch struct {
	multiMessage
	controls    []control // by message
	space       []byte    // the unused part of whole
	whole       []byte
	conn        syscall.RawConn
	write       func(descriptor uintptr) bool // bound once
	sent, count int
	v6          bool
	gso         bool // GSO is available

	// anySource is the control message that lets the kernel pick the source address. It is empty unless the socket is
	// bound to a wildcard.
	anySource []byte

	// The last message.
	srcControl []byte
	to         netip.AddrPort
	size       int // segment size; 0: no further datagram can be appended
}

// control holds one message's control messages, back to back: the source address (wildcard sockets only) and the GSO
// segment size (if segmented).
type control struct {
	_       pktinfo6 // space for the source address
	segment segmentSize
}

// segmentSize is the UDP_SEGMENT control message.
type segmentSize struct {
	unix.Cmsghdr
	size uint16
}

func newOutgoingBatch(conn *net.UDPConn) (*outgoingBatch, error) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil, fmt.Errorf("set up batch send: %w", err)
	}
	const room = firstMessage + outgoingSize
	b := &outgoingBatch{
		multiMessage: newMultiMessage(room),
		controls:     make([]control, room),
		whole:        make([]byte, outgoingSpace),
		conn:         raw,
	}
	bound := conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	if b.v6 = bound.Is6(); bound.IsUnspecified() {
		b.anySource = sourceControl(bound)
	}
	for i := range b.controls {
		segment := &b.controls[i].segment
		segment.Level, segment.Type = unix.IPPROTO_UDP, unix.UDP_SEGMENT
		segment.SetLen(unix.CmsgLen(int(unsafe.Sizeof(segment.size))))
		//nolint:gosec // required by the kernel ABI
		b.headers[i].Control = (*byte)(unsafe.Add(unsafe.Pointer(segment), -len(b.anySource)))
	}
	b.write = b.sendNow
	// Linux before 4.18 lacks the option and would send a message as one datagram.
	err = raw.Control(func(descriptor uintptr) {
		_, err := unix.GetsockoptInt(int(descriptor), unix.IPPROTO_UDP, unix.UDP_SEGMENT)
		b.gso = err == nil
	})
	if err != nil {
		return nil, fmt.Errorf("set up batch send: %w", err)
	}
	b.clear()
	return b, nil
}

func (b *outgoingBatch) clear() {
	b.sent, b.count, b.space, b.size = firstMessage, firstMessage, b.whole, 0
}

// add appends a datagram and reports whether the batch is now full. One of more than MaxDatagram bytes must be alone.
func (b *outgoingBatch) add(datagram, srcControl []byte, to netip.AddrPort) (full bool) {
	if len(srcControl) != len(b.anySource) {
		srcControl = b.anySource
	}
	n := copy(b.space, datagram)
	if !b.join(n, srcControl, to) {
		b.begin(n, srcControl, to)
	}
	b.space = b.space[n:]
	return b.count == len(b.headers) || len(b.space) < MaxDatagram
}

// join appends the next n bytes to the last message as a segment, if possible.
func (b *outgoingBatch) join(n int, srcControl []byte, to netip.AddrPort) bool {
	//nolint:gosec // pointer comparison only
	if n == 0 || n > b.size || to != b.to || unsafe.SliceData(srcControl) != unsafe.SliceData(b.srcControl) {
		return false
	}
	i := b.count - 1
	length := int(b.vectors[i].Len)
	if length+n > maxMessage || length == maxSegments*b.size {
		return false
	}
	b.vectors[i].SetLen(length + n)
	b.controls[i].segment.size = uint16(b.size)
	b.headers[i].SetControllen(len(srcControl) + unix.CmsgSpace(int(unsafe.Sizeof(b.controls[i].segment.size))))
	if n < b.size {
		b.size = 0
	}
	return true
}

// begin starts a new message with the next n bytes.
func (b *outgoingBatch) begin(n int, srcControl []byte, to netip.AddrPort) {
	i := b.count
	if n > 0 {
		b.vectors[i].Base = &b.space[0]
	}
	b.vectors[i].SetLen(n)
	b.setSource(i, srcControl)
	name := &b.names[i]
	if b.v6 {
		zone, _ := strconv.ParseUint(to.Addr().Zone(), 10, 32)
		*name = unix.RawSockaddrInet6{Family: unix.AF_INET6, Addr: to.Addr().As16(), Scope_id: uint32(zone)}
		b.headers[i].Namelen = unix.SizeofSockaddrInet6
	} else {
		v4 := (*unix.RawSockaddrInet4)(unsafe.Pointer(name)) //nolint:gosec // the family identifies the layout
		v4.Family, v4.Addr = unix.AF_INET, to.Addr().As4()
		b.headers[i].Namelen = unix.SizeofSockaddrInet4
	}
	binary.BigEndian.PutUint16((*[2]byte)(unsafe.Pointer(&name.Port))[:], to.Port()) //nolint:gosec // in network order
	b.count++
	if b.gso {
		b.srcControl, b.to, b.size = srcControl, to, n
	}
}

// setSource sets the source address of the i-th message and marks it unsegmented.
func (b *outgoingBatch) setSource(i int, srcControl []byte) {
	//nolint:gosec // newOutgoingBatch has left room for it
	copy(unsafe.Slice(b.headers[i].Control, len(srcControl)), srcControl)
	b.headers[i].SetControllen(len(srcControl))
}

// send sends and resets the batch, skipping datagrams that fail.
func (b *outgoingBatch) send() {
	if b.count > firstMessage {
		_ = b.conn.Write(b.write)
	}
	b.clear()
}

// sendNow is the non-blocking write callback. If it returns false, the runtime calls it again once the socket is
// writable.
func (b *outgoingBatch) sendNow(descriptor uintptr) bool {
	for b.sent < b.count {
		n, errno := b.call(unix.SYS_SENDMMSG, descriptor, b.sent, b.count)
		switch {
		case errno == 0:
			b.sent += n
		case errno == syscall.EAGAIN:
			return false
		case int(b.headers[b.sent].Controllen) > len(b.anySource):
			b.splitRejected(errno)
		default:
			b.sent++
		}
	}
	return true
}

// splitRejected splits the GSO message that the kernel rejected into single datagrams. The cause is usually specific to
// one destination, such as a path MTU that requires fragmentation.
func (b *outgoingBatch) splitRejected(errno syscall.Errno) {
	if errno == syscall.EIO || errno == syscall.EOPNOTSUPP {
		b.gso = false // the NIC does not support GSO
	}
	last := b.sent
	size := int(b.controls[last].segment.size)
	srcControl := unsafe.Slice(b.headers[last].Control, len(b.anySource)) //nolint:gosec // written by setSource
	//nolint:gosec // written by begin and join
	datagrams := unsafe.Slice(b.vectors[last].Base, int(b.vectors[last].Len))
	b.sent -= (len(datagrams)+size-1)/size - 1
	for i := b.sent; i <= last; i++ {
		n := min(size, len(datagrams))
		b.vectors[i].Base = &datagrams[0]
		b.vectors[i].SetLen(n)
		b.names[i], b.headers[i].Namelen = b.names[last], b.headers[last].Namelen
		b.setSource(i, srcControl)
		datagrams = datagrams[n:]
	}
}
