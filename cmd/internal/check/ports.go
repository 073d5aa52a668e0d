package check

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/signaling/client"
)

const portTimeout = 3 * time.Second

// checkMediaPorts reports a firewall that passes only some of a node's media ports. An echo test uses just one.
func (r *run) checkMediaPorts(ctx context.Context, server client.EchoResult) {
	if len(server.Ports) < 2 {
		return
	}
	var hosts []string
	for _, m := range candidate.FindAllStringSubmatch(server.Answer, -1) {
		hosts = append(hosts, m[2])
	}
	closed := closedPorts(ctx, slices.Compact(slices.Sorted(slices.Values(hosts))), server.Ports)
	if len(closed) > 0 && len(closed) < len(server.Ports) {
		r.advise("media ports", "no response from TCP "+strings.Join(closed, ", "),
			"Each user is given one port, so some get no video. Open and forward "+portsOf(server.Ports)+
				", for UDP and TCP.")
	}
}

// closedPorts returns the ports that accept a TCP connection at none of the hosts.
func closedPorts(ctx context.Context, hosts []string, ports []int) (closed []string) {
	ctx, cancel := context.WithTimeout(ctx, portTimeout)
	defer cancel()
	isOpen := make([]bool, len(ports))
	var probes sync.WaitGroup
	for i, port := range ports {
		probes.Go(func() { isOpen[i] = acceptsTCP(ctx, hosts, port) })
	}
	probes.Wait()
	for i, port := range ports {
		if !isOpen[i] {
			closed = append(closed, strconv.Itoa(port))
		}
	}
	return closed
}

// acceptsTCP tries all hosts at once, since a private address may never respond.
func acceptsTCP(ctx context.Context, hosts []string, port int) bool {
	undecided, decide := context.WithCancel(ctx)
	defer decide()
	var accepted atomic.Bool
	var attempts sync.WaitGroup
	for _, host := range hosts {
		attempts.Go(func() {
			conn, err := new(net.Dialer).DialContext(undecided, "tcp", net.JoinHostPort(host, strconv.Itoa(port)))
			if err == nil {
				_ = conn.Close()
				accepted.Store(true)
				decide()
			}
		})
	}
	attempts.Wait()
	return accepted.Load()
}
