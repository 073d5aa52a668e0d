package cluster

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/program"
)

// network gives each node a namespace with two interfaces: one bridged to clients and Redis, and one for cluster
// traffic that can be disconnected. It needs root, or sudo for `ip`.
type network struct {
	name    string // prefix of all created names
	subnet  int    // third byte of the addresses
	gateway string // host end of the client bridge
	size    int
	command []string // runs `ip` as root
}

// createNetwork creates a network that is removed with the test.
func createNetwork(t *testing.T, size int) *network {
	t.Helper()
	w := &network{name: fmt.Sprintf("hb%d", os.Getpid()), subnet: rand.N(256), size: size}
	w.gateway = fmt.Sprintf("10.78.%d.254", w.subnet)
	w.command = []string{program.Find(t, "ip", "/usr/sbin/ip", "/sbin/ip")}
	if os.Getuid() != 0 {
		w.command = append([]string{"sudo", "-n"}, w.command...)
	}
	t.Cleanup(func() { w.remove(t) })
	w.ip(t, "link", "add", w.bridge("p"), "type", "bridge")
	w.ip(t, "link", "add", w.bridge("n"), "type", "bridge")
	w.ip(t, "address", "add", w.gateway+"/24", "dev", w.bridge("p"))
	for _, kind := range []string{"p", "n"} {
		w.ip(t, "link", "set", w.bridge(kind), "up")
	}
	for i := range size {
		w.ip(t, "netns", "add", w.namespace(i))
		w.ip(t, "-n", w.namespace(i), "link", "set", "lo", "up")
		for kind, address := range map[string]string{"p": w.clientAddress(i), "n": w.clusterAddress(i)} {
			w.ip(t, "link", "add", w.veth(kind, i), "type", "veth", "peer", "name", "to-"+kind, "netns", w.namespace(i))
			w.ip(t, "-n", w.namespace(i), "address", "add", address+"/24", "dev", "to-"+kind)
			w.ip(t, "-n", w.namespace(i), "link", "set", "to-"+kind, "up")
			w.ip(t, "link", "set", w.veth(kind, i), "up")
			w.ip(t, "link", "set", w.veth(kind, i), "master", w.bridge(kind))
		}
	}
	return w
}

// remove tears down the network; the veth pairs are deleted with their namespaces.
func (w *network) remove(t *testing.T) {
	t.Helper()
	for i := range w.size {
		w.ip(t, "netns", "delete", w.namespace(i))
	}
	w.ip(t, "link", "delete", w.bridge("p"))
	w.ip(t, "link", "delete", w.bridge("n"))
}

// Names of interfaces have at most 15 characters.
func (w *network) bridge(kind string) string      { return w.name + kind }
func (w *network) veth(kind string, i int) string { return fmt.Sprintf("%s%s%d", w.name, kind, i) }
func (w *network) namespace(i int) string         { return fmt.Sprintf("%s-%d", w.name, i) }
func (w *network) clientAddress(i int) string     { return fmt.Sprintf("10.78.%d.%d", w.subnet, i+1) }
func (w *network) clusterAddress(i int) string    { return fmt.Sprintf("10.79.%d.%d", w.subnet, i+1) }

// attach puts the i-th node into its namespace.
func (w *network) attach(n *node, i int) {
	n.address, n.links = w.clientAddress(i), w.clusterAddress(i)
	n.wrap = slices.Concat(w.command, []string{"netns", "exec", w.namespace(i)})
}

// partition silently drops all traffic between the i-th node and its peers.
func (w *network) partition(t *testing.T, i int) {
	t.Helper()
	w.ip(t, "link", "set", w.veth("n", i), "nomaster")
}

// reconnectNode undoes partition.
func (w *network) reconnectNode(t *testing.T, i int) {
	t.Helper()
	w.ip(t, "link", "set", w.veth("n", i), "master", w.bridge("n"))
}

func (w *network) ip(t *testing.T, args ...string) {
	t.Helper()
	command := slices.Concat(w.command, args)
	out, err := exec.Command(command[0], command[1:]...).CombinedOutput()
	require.NoError(t, err, "ip %v (needs root or sudo): %s", args, out)
}
