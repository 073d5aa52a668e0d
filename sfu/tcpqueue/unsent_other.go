//go:build !linux

package tcpqueue

// limitUnsent does nothing on this platform, so the kernel's send buffer adds to the delay.
func limitUnsent(Conn) {}
