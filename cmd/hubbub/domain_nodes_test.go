package main

import (
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/acme"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/redis"
)

// balancer is a round-robin TCP load balancer that skips nodes that are not listening yet.
type balancer struct {
	net.Listener
	nodes []string
	next  atomic.Uint64
	open  sync.WaitGroup
}

func (b *balancer) serve() {
	for {
		conn, err := b.Accept()
		if err != nil {
			return
		}
		index := int(b.next.Add(1))
		b.open.Go(func() {
			defer conn.Close() //nolint:errcheck // it is over
			to, err := net.Dial("tcp", b.nodes[index%len(b.nodes)])
			if err != nil {
				to, err = net.Dial("tcp", b.nodes[(index+1)%len(b.nodes)])
			}
			if err != nil {
				return
			}
			var back sync.WaitGroup
			back.Go(func() { _, _ = io.Copy(conn, to); _ = conn.Close() })
			_, _ = io.Copy(to, conn)
			_ = to.Close()
			back.Wait()
		})
	}
}

// TestNodesShareDomainCertificate balances all connections, including TURN, across two nodes.
func TestNodesShareDomainCertificate(t *testing.T) {
	t.Parallel()
	const port, gossip = loopback.Port, loopback.Port + 1
	name := loopback.Host(t) // as good as a domain name, and found by every client here
	front, err := net.Listen("tcp", fmt.Sprintf("%s:%d", name, port))
	require.NoError(t, err)
	nodes := []string{loopback.Host(t), loopback.Host(t)}
	b := &balancer{Listener: front}
	for _, ip := range nodes {
		b.nodes = append(b.nodes, fmt.Sprintf("%s:%d", ip, port))
	}
	b.open.Go(b.serve)
	t.Cleanup(func() { _ = front.Close() })
	authority, err := acme.Start(net.ParseIP(name), port)
	require.NoError(t, err)
	t.Cleanup(func() { _ = authority.Close() })

	shared := redis.Start(t).URL()
	before, after := aClusterKey, base64.StdEncoding.EncodeToString([]byte(cli.Secret))
	// In the second run, a cluster key rotation has reached only one node.
	serials := make(map[string]bool)
	var links []string
	for _, keys := range [][2]string{{before, before}, {before + "," + after, after + "," + before}} {
		var servers []*cli.Server
		for i, ip := range nodes {
			env := append(trusting(t, authority.Server), "XDG_DATA_HOME="+t.TempDir())
			servers = append(servers, cli.LaunchServer(
				t,
				env,
				"--domain="+name,
				"--listen="+b.nodes[i],
				"--redirect-listen=",
				"--acme-directory="+authority.Directory,
				"--media-ip="+ip,
				"--node=node-"+ip,
				"--redis="+shared,
				"--cluster-key="+keys[i],
				"--data=memory",
				"--drain-timeout=1s",
				fmt.Sprintf("--cluster-listen=%s:%d", ip, gossip),
				fmt.Sprintf("--cluster-join=%s:%d,%s:%d", nodes[0],
					gossip, nodes[1], gossip),
			))
		}
		for _, s := range servers {
			links = append(links, s.Invitation())
		}
		for _, address := range b.nodes {
			conn, err := tls.Dial("tcp", address, authority.Trusting(name))
			require.NoError(t, err)
			serials[conn.ConnectionState().PeerCertificates[0].SerialNumber.String()] = true
			require.NoError(t, conn.Close())
		}
		require.Len(t, serials, 1, "the nodes share one certificate")

		// Relayed echo and invitations work on whichever nodes a client reaches.
		for _, link := range links {
			require.Contains(t, cli.Run(t, trusting(t, authority.Root), "check", link).Printed(t), "ok  TURN")
			b.next.Add(1)
		}
		for _, s := range servers {
			require.Zero(t, s.Signal(syscall.SIGTERM))
		}
	}
}
