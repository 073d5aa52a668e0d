package cluster

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/program"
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

// networks counts the subnets that this process has tried.
var networks atomic.Int32

// isRoot reports whether nodes in namespaces can be killed and frozen: sudo does not relay those signals.
func isRoot() bool { return os.Getuid() == 0 }

// createNetwork creates a network that is removed with the test. It skips the test without root or sudo.
func createNetwork(t *testing.T, size int) *network {
	t.Helper()
	w := &network{size: size, command: []string{program.Find(t, "ip", "/usr/sbin/ip", "/sbin/ip")}}
	if !isRoot() {
		w.command = append([]string{"sudo", "-n"}, w.command...)
		if err := w.run("-Version"); err != nil {
			t.Skipf("requires root or sudo: %v", err)
		}
	}
	require.NoError(t, w.reserve())
	t.Cleanup(func() { w.remove(t) })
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

// reserve takes a subnet that no other test or process uses, by creating the bridge that is named after it.
func (w *network) reserve() (err error) {
	for range 256 {
		w.subnet = (os.Getpid() + int(networks.Add(1))) % 256
		w.name, w.gateway = fmt.Sprint("hubbub", w.subnet), fmt.Sprintf("10.78.%d.254", w.subnet)
		if err = w.run("link", "add", w.bridge("p"), "type", "bridge"); err == nil {
			break
		}
	}
	return err
}

// remove tears down the network; the veth pairs are deleted with their namespaces.
func (w *network) remove(t *testing.T) {
	t.Helper()
	for i := range w.size {
		w.ip(t, "netns", "delete", w.namespace(i))
	}
	w.ip(t, "link", "delete", w.bridge("n"))
	w.ip(t, "link", "delete", w.bridge("p"))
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

// isolate silently drops all traffic between the i-th node and its peers, until heal.
func (w *network) isolate(t *testing.T, i int) (heal func() error) {
	t.Helper()
	w.ip(t, "link", "set", w.veth("n", i), "nomaster")
	return func() error { return w.run("link", "set", w.veth("n", i), "master", w.bridge("n")) }
}

// cutLink silently drops the traffic between the i-th and the j-th node, until heal. Each sends the other's packets to a
// MAC address that no interface has.
func (w *network) cutLink(t *testing.T, i, j int) (heal func() error) {
	t.Helper()
	neighbor := func(action string, from, to int) error {
		return w.run("-n", w.namespace(from), "neighbor", action, w.clusterAddress(to), "dev", "to-n",
			"lladdr", "02:00:00:00:00:00")
	}
	require.NoError(t, errors.Join(neighbor("replace", i, j), neighbor("replace", j, i)))
	return func() error { return errors.Join(neighbor("delete", i, j), neighbor("delete", j, i)) }
}

func (w *network) ip(t *testing.T, args ...string) {
	t.Helper()
	require.NoError(t, w.run(args...))
}

func (w *network) run(args ...string) error {
	command := slices.Concat(w.command, args)
	if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("ip %v: %w: %s", args, err, out)
	}
	return nil
}
