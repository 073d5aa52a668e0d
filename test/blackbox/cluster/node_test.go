package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/process"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// All nodes use the same ports, below the ephemeral range, on different addresses.
const (
	httpPort   = 21080
	adminPort  = 21081
	mediaPort  = 21100
	gossipPort = 21200
)

// grace is long enough for clients to resume on a busy machine.
const grace = 20 * time.Second

// unsavedAtExit is what a node logs if it stops with state that it could not replicate.
const unsavedAtExit = "stopping with room messages or restrictions that no other node has"

// node is one `hubbub serve`, which may be killed and started again under the same name and
// addresses.
type node struct {
	*process.Process
	name    string
	binary  string   // empty: of this checkout
	address string   // for clients
	links   string   // for peers; differs only with network namespaces
	wrap    []string // command prefix that enters its namespace
	args    []string // what all nodes of the cluster share
}

func (n *node) httpAddress() string { return fmt.Sprintf("%s:%d", n.address, httpPort) }
func (n *node) endpoint() testclient.Endpoint {
	return testclient.Endpoint{URL: "http://" + n.httpAddress()}
}
func (n *node) admin() string  { return fmt.Sprintf("http://%s:%d", n.address, adminPort) }
func (n *node) gossip() string { return net.JoinHostPort(n.links, strconv.Itoa(gossipPort)) }

// start runs the node, without waiting for it.
func (n *node) start() error {
	command := slices.Concat(n.wrap, []string{
		cmp.Or(n.binary, serverBinary), "serve", "--data=memory",
		"--node", n.name,
		"--listen", n.httpAddress(),
		"--admin-listen", fmt.Sprintf("%s:%d", n.address, adminPort),
		"--media-ip", n.address, "--media-port", strconv.Itoa(mediaPort), "--lanes", "2",
		"--grace", grace.String(), "--limits", "off",
	}, n.args)
	var err error
	n.Process, err = process.Start(process.Config{Command: command})
	return err
}

// running reports whether the process is running.
func (n *node) running() bool { return n.Process != nil && !wait.IsClosed(n.Ended()) }

// terminate starts draining the node.
func (n *node) terminate() error { return n.Signal(syscall.SIGTERM) }

// drain drains the node and waits for a clean exit.
func (n *node) drain(t *testing.T) {
	t.Helper()
	require.NoError(t, n.terminate())
	require.NoError(t, n.Wait(2*wait.Timeout)) // draining may take a minute
}

// get sends a request to the node's admin address and returns the status and body.
func (n *node) get(path string) (status int, body []byte, err error) {
	resp, err := (&http.Client{Timeout: wait.Timeout}).Get(n.admin() + path)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = resp.Body.Close() }()
	body, err = io.ReadAll(resp.Body)
	return resp.StatusCode, body, err
}

// ready reports whether the readiness check passes.
func (n *node) ready() bool {
	status, _, err := n.get("/readyz")
	return err == nil && status == http.StatusOK
}

// view is /debug/cluster: the service as this node sees it.
type view struct {
	Members []struct{ Name, State string }
	Rooms   map[string]claim
}

type claim struct {
	Owner string
	Epoch int
}

// view takes seconds while the node has a peer that is alive but does not respond, since it queries them all.
func (n *node) view() (v view, err error) {
	_, body, err := n.get("/debug/cluster")
	if err == nil {
		err = json.Unmarshal(body, &v)
	}
	return v, err
}

// alive returns the sorted names of the members that this node sees as alive.
func (v view) alive() []string {
	var names []string
	for _, m := range v.Members {
		if m.State == "alive" {
			names = append(names, m.Name)
		}
	}
	slices.Sort(names)
	return names
}

// isAlone reports whether the node sees no other member as alive.
func (n *node) isAlone() bool {
	v, err := n.view()
	return err == nil && len(v.alive()) == 1
}

// finish waits for a terminating node and reports its errors.
func (n *node) finish() error {
	if n.Process == nil {
		return nil
	}
	var problem error
	if n.running() {
		if problem = n.Wait(wait.Timeout); problem != nil {
			problem = errors.Join(fmt.Errorf("node %s", n.name), problem, n.Kill())
		}
	}
	return errors.Join(problem, n.CheckLog())
}
