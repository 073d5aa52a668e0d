package port

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
	"pgregory.net/rapid"

	"hubbub/test/helpers/wait"
)

// mailbox is a receiving socket.
type mailbox struct {
	*net.UDPConn
	address netip.AddrPort
	want    [][]byte
}

func listenLocally(t testing.TB, address string) *net.UDPConn {
	t.Helper()
	network := "udp4" // "udp" would take all of IPv6 for all of IPv4
	if strings.Contains(address, ":") {
		network = "udp6"
	}
	conn, err := net.ListenUDP(network, &net.UDPAddr{IP: net.ParseIP(address)})
	if err != nil {
		t.Skip("address not available on this host: ", err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func newMailboxes(t *testing.T, address string) (boxes [3]*mailbox) {
	t.Helper()
	for i := range boxes {
		conn := listenLocally(t, address)
		_ = conn.SetReadBuffer(receiveBuffer)
		boxes[i] = &mailbox{UDPConn: conn, address: conn.LocalAddr().(*net.UDPAddr).AddrPort()}
	}
	return boxes
}

// send sends a datagram of the given size with unique content.
func (m *mailbox) send(t rapid.TB, from *Conn, size, number int) {
	datagram := bytes.Repeat([]byte{byte(number)}, size)
	_, err := from.WriteToAddrPort(datagram, m.address)
	require.NoError(t, err)
	m.want = append(m.want, datagram)
}

// check fails unless exactly the sent datagrams arrived, in order.
func (m *mailbox) check(t rapid.TB) {
	buffer := make([]byte, maxMessage)
	for i, want := range m.want {
		require.NoError(t, m.SetReadDeadline(time.Now().Add(wait.Timeout)))
		n, err := m.Read(buffer)
		require.NoError(t, err, "datagram %d of %d", i, len(m.want))
		require.True(t, bytes.Equal(buffer[:n], want), "datagram %d of %d has %d bytes of %x, want %d of %x", i,
			len(m.want), n, buffer[:min(n, 1)], len(want), want[:min(len(want), 1)])
	}
	m.want = nil
}

// withEachSocket runs a test with sockets bound to one address and with wildcard sockets given a source address.
func withEachSocket(t *testing.T, test func(t *testing.T, conn *Conn, boxes [3]*mailbox)) {
	for bound, address := range map[string]string{"127.0.0.1": "127.0.0.1", "::1": "::1", "0.0.0.0": "127.0.0.1", "::": "::1"} {
		t.Run(bound, func(t *testing.T) {
			conn, err := newBatchingConn(listenLocally(t, bound))
			require.NoError(t, err)
			test(t, conn, newMailboxes(t, address))
		})
	}
}

// Batches arrive intact whether the kernel accepts GSO or rejects it, as on a socket without checksums.
func TestBatchesArriveIntact(t *testing.T) {
	withEachSocket(t, func(t *testing.T, conn *Conn, boxes [3]*mailbox) {
		arrive := func(t *rapid.T) {
			conn.begin()
			number := 0
			for range rapid.IntRange(1, 10).Draw(t, "runs") {
				box := boxes[rapid.IntRange(0, len(boxes)-1).Draw(t, "to")]
				size := rapid.SampledFrom([]int{0, 1, 100, 100, 220, MaxDatagram}).Draw(t, "size")
				for range rapid.IntRange(1, 8).Draw(t, "datagrams") {
					number++
					box.send(t, conn, size, number)
				}
			}
			conn.flush()
			for _, box := range boxes {
				box.check(t)
			}
		}
		t.Run("taken", rapid.MakeCheck(arrive))
		doWithoutChecksums(t, conn.UDPConn, boxes[:])
		t.Run("refused", rapid.MakeCheck(arrive))
	})
}

// Datagrams sent outside a batch are not delayed.
func TestUnbatchedDatagramsAreSentImmediately(t *testing.T) {
	withEachSocket(t, func(t *testing.T, conn *Conn, boxes [3]*mailbox) {
		box := boxes[0]
		for number := range 3 {
			for _, size := range []int{100, 100, 0, MaxDatagram, MaxDatagram + 1} {
				box.send(t, conn, size, number)
				box.check(t)
			}
			conn.begin()
			box.send(t, conn, 100, number)
			conn.flush()
			box.check(t)
		}
	})
}

func doWithoutChecksums(t *testing.T, from *net.UDPConn, to []*mailbox) {
	t.Helper()
	if from.LocalAddr().(*net.UDPAddr).IP.To4() != nil {
		setOption(t, from, unix.SOL_SOCKET, unix.SO_NO_CHECK)
		return
	}
	setOption(t, from, unix.IPPROTO_UDP, unix.UDP_NO_CHECK6_TX)
	for _, box := range to {
		setOption(t, box.UDPConn, unix.IPPROTO_UDP, unix.UDP_NO_CHECK6_RX)
	}
}

func setOption(t *testing.T, conn *net.UDPConn, level, option int) {
	t.Helper()
	raw, err := conn.SyscallConn()
	require.NoError(t, err)
	var refused error
	err = raw.Control(func(descriptor uintptr) { refused = unix.SetsockoptInt(int(descriptor), level, option, 1) })
	require.NoError(t, errors.Join(err, refused))
}

func TestEqualSizedDatagramsUseGSO(t *testing.T) {
	withEachSocket(t, func(t *testing.T, conn *Conn, boxes [3]*mailbox) {
		if !conn.batch.gso {
			t.Skip("the kernel does not support GSO")
		}
		type run struct{ to, size, datagrams int }
		for _, test := range []struct {
			name     string
			runs     []run
			messages int
		}{
			{"one size", []run{{0, 100, 3}}, 1},
			{"a smaller one ends it", []run{{0, 100, 3}, {0, 99, 2}}, 2},
			{"a larger one", []run{{0, 100, 3}, {0, 101, 2}}, 2},
			{"another address", []run{{0, 100, 3}, {1, 100, 1}, {0, 100, 1}}, 3},
			{"empty ones", []run{{0, 0, 3}}, 3},
			{"as many as the kernel takes", []run{{0, 10, maxSegments}}, 1},
			{"one more", []run{{0, 10, maxSegments + 1}}, 2},
			{"as many bytes as a message has", []run{{0, MaxDatagram, maxMessage / MaxDatagram}}, 1},
			{"more", []run{{0, MaxDatagram, maxMessage/MaxDatagram + 1}}, 2},
		} {
			conn.begin()
			for i, run := range test.runs {
				for range run.datagrams {
					boxes[run.to].send(t, conn, run.size, i)
				}
			}
			assert.Equal(t, test.messages, conn.batch.count-firstMessage, "messages of %s", test.name)
			conn.flush()
			for _, box := range boxes {
				box.check(t)
			}
		}
	})
}

// If the NIC rejects GSO, datagrams are sent individually and GSO is not retried.
func TestFallbackWithoutGSO(t *testing.T) {
	conn, err := newBatchingConn(listenLocally(t, "127.0.0.1"))
	require.NoError(t, err)
	boxes := newMailboxes(t, "127.0.0.1")
	b := conn.batch
	for round, messages := range []int{1, 5} {
		if round == 0 && !b.gso {
			t.Skip("the kernel does not support GSO")
		}
		conn.begin()
		for i := range 4 {
			boxes[0].send(t, conn, 100, i)
		}
		boxes[0].send(t, conn, 50, 4)
		assert.Equal(t, messages, b.count-firstMessage, "messages of round %d", round)
		if round == 0 {
			b.splitRejected(syscall.EIO)
			assert.Equal(t, 5, b.count-b.sent, "messages after GSO was refused")
		}
		conn.flush()
		boxes[0].check(t)
	}
}

// BenchmarkBatch measures the cost per datagram of sending several, like a video frame, to each of 50 addresses.
func BenchmarkBatch(b *testing.B) {
	const receivers, datagrams, size = 50, 10, 1200
	for _, segmenting := range []bool{false, true} {
		b.Run(fmt.Sprintf("segments=%t", segmenting), func(b *testing.B) {
			conn, err := newBatchingConn(listenLocally(b, "127.0.0.1"))
			require.NoError(b, err)
			conn.batch.gso = conn.batch.gso && segmenting
			var boxes []*net.UDPConn
			var addresses []netip.AddrPort
			for range receivers {
				box := listenLocally(b, "127.0.0.1")
				boxes, addresses = append(boxes, box), append(addresses, box.LocalAddr().(*net.UDPAddr).AddrPort())
			}
			datagram := make([]byte, size)
			b.ReportAllocs()
			for b.Loop() {
				conn.begin()
				for _, to := range addresses {
					for range datagrams {
						_, _ = conn.WriteToAddrPort(datagram, to)
					}
				}
				conn.flush()
				b.StopTimer()
				for _, box := range boxes {
					for range datagrams {
						_, err := box.Read(datagram)
						require.NoError(b, err)
					}
				}
				b.StartTimer()
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*receivers*datagrams), "ns/datagram")
		})
	}
}
