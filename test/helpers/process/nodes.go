package process

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"hubbub/test/helpers/loopback"
)

// All nodes use the same ports on different addresses.
const (
	httpPort = loopback.Port + iota
	adminPort
	gossipPort
	linkPort  // the one after gossipPort
	mediaPort // first of one port per media worker
)

// Node is one server.
type Node struct {
	*Process
	Name  string
	URL   string // of the web app
	Admin string // http:// and its admin address

	network *loopback.Network // that all nodes share
	// Restart runs a stopped server again, with the same name and addresses.
	Restart func() (*Process, error)
}

// Cluster is a minimal set of nodes for tests and benchmarks. Tests of clustering itself are in test/blackbox/cluster.
type Cluster []Node

// StartCluster starts nodes n1, n2 and so on, each on its own address, and waits until membership converges. start runs
// a server with the given flags plus its own, including --data. The caller must call Stop.
func StartCluster(
	ctx context.Context, count int, timeout time.Duration, start func(flags []string) (*Process, error),
) (c Cluster, err error) {
	network, err := loopback.Reserve()
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Stop())
		}
	}()
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	for i := range count {
		n := Node{Name: fmt.Sprint("n", i+1), network: network}
		ip := network.Host(i + 1)
		n.Admin = fmt.Sprintf("http://%s:%d", ip, adminPort)
		flags := []string{
			"--node=" + n.Name,
			fmt.Sprintf("--listen=%s:%d", ip, httpPort),
			fmt.Sprintf("--admin-listen=%s:%d", ip, adminPort),
			"--media-ip=" + ip, fmt.Sprint("--media-port=", mediaPort),
			fmt.Sprintf("--cluster-listen=%s:%d", ip, gossipPort),
			"--cluster-key=" + base64.StdEncoding.EncodeToString(key),
		}
		if i > 0 {
			flags = append(flags, fmt.Sprintf("--cluster-join=%s:%d", network.Host(1), gossipPort))
		}
		n.Restart = func() (*Process, error) {
			return start(append(flags, fmt.Sprintf("--cluster-join=%s:%d", network.Host(count), gossipPort)))
		}
		if n.Process, err = start(flags); err != nil {
			return c, err
		}
		c = append(c, n)
		if c[i].URL, err = n.Ready(timeout); err != nil {
			return c, err
		}
	}
	return c, c.awaitMembers(ctx, timeout)
}

// URLs returns the nodes' base URLs.
func (c Cluster) URLs() []string {
	all := make([]string, len(c))
	for i, n := range c {
		all[i] = n.URL
	}
	return all
}

// awaitMembers waits until every node sees all others as alive.
func (c Cluster) awaitMembers(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for _, n := range c {
		for {
			alive, err := n.alive(ctx)
			if alive == len(c) {
				break
			}
			select {
			case <-time.After(20 * time.Millisecond):
			case <-ctx.Done():
				return fmt.Errorf("%s sees %d of %d nodes: %w", n.URL, alive, len(c), errors.Join(err, ctx.Err()))
			}
		}
	}
	return nil
}

// alive returns the number of live members that this node sees, including itself.
func (n Node) alive(ctx context.Context) (int, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.Admin+"/debug/cluster", http.NoBody)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	var view struct {
		Members []struct {
			State string `json:"state"`
		} `json:"members"`
	}
	if err := json.NewDecoder(response.Body).Decode(&view); err != nil {
		return 0, fmt.Errorf("reading who is in the cluster: %w", err)
	}
	alive := 0
	for _, m := range view.Members {
		if m.State == "alive" {
			alive++
		}
	}
	return alive, nil
}

// Stop stops all nodes concurrently, so that none drains to another. It returns their [Process.Stop] errors.
func (c Cluster) Stop() error {
	problems := make([]error, len(c))
	var stopping sync.WaitGroup
	for i, n := range c {
		stopping.Go(func() { problems[i] = n.Stop() })
	}
	stopping.Wait()
	if len(c) > 0 {
		problems = append(problems, c[0].network.Close())
	}
	return errors.Join(problems...)
}
