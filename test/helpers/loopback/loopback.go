// Package loopback reserves unique addresses in 127.0.0.0/8, all of which are local on Linux. A server there can use
// fixed ports, even across restarts, whereas a free port on 127.0.0.1 may be taken at any time.
package loopback

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// Port is the first port for servers on these addresses. It is below the ephemeral range.
const Port = 21_000

// guard is the port that is held to mark a reservation.
const guard = Port - 1

// Network is a set of addresses.
type Network struct {
	prefix string // 127.x.y.
	held   net.Listener
}

// Reserve reserves an unused address range until Close.
func Reserve() (*Network, error) {
	var taken error
	for range 100 {
		n := &Network{prefix: fmt.Sprintf("127.%d.%d.", 16+rand.IntN(200), rand.IntN(256))}
		var err error
		//nolint:noctx // does not block
		if n.held, err = net.Listen("tcp4", fmt.Sprintf("%s254:%d", n.prefix, guard)); err == nil {
			return n, nil
		}
		taken = errors.Join(taken, err)
	}
	return nil, fmt.Errorf("finding free loopback addresses: %w", taken)
}

// Host is the i-th address, from 1 to 253.
func (n *Network) Host(i int) string { return fmt.Sprint(n.prefix, i) }

// Close releases the reservation.
func (n *Network) Close() error { return n.held.Close() }

// Host reserves one address for the duration of the test.
func Host(t testing.TB) string {
	t.Helper()
	n, err := Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n.Host(1)
}
