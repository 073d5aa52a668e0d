package sfu

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// nat simulates a home router's NAT for one client.
type nat struct {
	t       *testing.T
	server  *net.UDPAddr
	inside  *net.UDPConn // the client sends here
	client  atomic.Pointer[netip.AddrPort]
	current atomic.Pointer[natMapping]
	done    sync.WaitGroup
}

// natMapping is one address under which the server sees the client.
type natMapping struct {
	*net.UDPConn
	received atomic.Int64 // from the server
	marked   atomic.Bool  // a natMark has come
}

// natMark is a sentinel datagram that shows all earlier ones have been counted.
const natMark = "all before this"

func newNAT(t *testing.T, server netip.AddrPort) *nat {
	t.Helper()
	inside, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	n := &nat{t: t, server: net.UDPAddrFromAddrPort(server), inside: inside}
	t.Cleanup(n.done.Wait)
	t.Cleanup(func() { _ = inside.Close() })
	n.rebind()
	n.done.Go(n.out)
	return n
}

// rebind changes the client's address and returns the previous one.
func (n *nat) rebind() (before *natMapping) {
	n.t.Helper()
	conn, err := net.DialUDP("udp4", nil, n.server)
	require.NoError(n.t, err)
	n.t.Cleanup(func() { _ = conn.Close() })
	m := &natMapping{UDPConn: conn}
	n.done.Go(func() { n.in(m) })
	return n.current.Swap(m)
}

func (n *nat) out() {
	buffer := make([]byte, 1500)
	for {
		length, from, err := n.inside.ReadFromUDPAddrPort(buffer)
		if err != nil {
			return
		}
		n.client.Store(&from)
		_, _ = n.current.Load().Write(buffer[:length])
	}
}

func (n *nat) in(m *natMapping) {
	buffer := make([]byte, 1500)
	for {
		length, err := m.Read(buffer)
		if err != nil {
			return
		}
		if string(buffer[:length]) == natMark {
			m.marked.Store(true)
			continue
		}
		m.received.Add(1)
		if client := n.client.Load(); client != nil && m == n.current.Load() {
			_, _ = n.inside.WriteToUDPAddrPort(buffer[:length], *client)
		}
	}
}

// After NAT rebinding, media recovers within seconds and stops going to the old address. pion clients are unaware of
// the new path and do not nominate it.
func TestNATRebinding(t *testing.T) {
	for _, speaks := range []bool{true, false} {
		t.Run(fmt.Sprint("speaks=", speaks), func(t *testing.T) {
			t.Parallel()
			s, r := newTestRoom(t, Config{Workers: 1, Transport: "lean"})
			boris := newTestClient(t, "boris", clientOptions{slots: 1})
			boris.join(s, r, Attachment{CSRC: 2, Publishing: true})
			t.Cleanup(boris.talk())
			router := newNAT(t, s.workers[0].Port.Addresses()[0])
			anna := newTestClient(t, "anna", clientOptions{slots: 1, network: networkTypes(false)})
			anna.port = strconv.Itoa(router.inside.LocalAddr().(*net.UDPAddr).Port)
			anna.join(s, r, Attachment{CSRC: 1, Publishing: true})
			if speaks {
				t.Cleanup(anna.talk())
			}
			wait.Until(t, "anna receives audio", func() bool { return anna.hears("boris") })

			before := router.rebind()
			// There are fewer responses to connectivity checks.
			wait.Until(t, "audio goes to anna's new address",
				func() bool { return router.current.Load().received.Load() > 20 })
			anna.forget()
			boris.forget()
			wait.Until(t, "anna receives audio there", func() bool { return anna.hears("boris") })
			if speaks {
				wait.Until(t, "anna's audio is forwarded from there", func() bool { return boris.hears("anna") })
			}
			mark := func() {
				t.Helper()
				before.marked.Store(false)
				_, _ = s.workers[0].Port.Readers[0].Conn.WriteToAddrPort([]byte(natMark),
					before.LocalAddr().(*net.UDPAddr).AddrPort())
				wait.Until(t, "all packets to the old address are counted", before.marked.Load)
			}
			mark()
			received := before.received.Load()
			anna.forget()
			wait.Until(t, "anna still receives audio", func() bool { return len(anna.received()) > 50 })
			mark()
			assert.LessOrEqual(t, before.received.Load()-received, int64(10),
				"more than connectivity checks went to the old address")
		})
	}
}
