package check

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/signaling/client"
)

const (
	portTimeout = 3 * time.Second
	// maxProbes keeps the echo tests of one connection within its burst of requests.
	maxProbes = 32
)

// checkMediaPorts reports a firewall that passes only some of a node's media ports. An echo test uses just one.
func (r *run) checkMediaPorts(ctx context.Context, server client.EchoResult) {
	if len(server.Ports) < 2 {
		return
	}
	r.reportPorts("UDP", server.Ports, r.probeUDP(ctx, len(server.Ports)))
	r.reportPorts("TCP", server.Ports, probeTCP(ctx, server))
}

// openPorts says for each port that was tried whether it has responded.
type openPorts map[int]bool

// reportPorts says nothing if no port is open, which the echo test has reported.
func (r *run) reportPorts(protocol string, ports []int, tried openPorts) {
	var closed []string
	for _, port := range slices.Sorted(maps.Keys(tried)) {
		if !tried[port] {
			closed = append(closed, strconv.Itoa(port))
		}
	}
	switch {
	case len(closed) == len(tried):
	case len(closed) > 0:
		r.advise("media ports", "no response from "+protocol+" "+strings.Join(closed, ", "),
			"Each user is given one port, so some get no video. Open and forward "+portsOf(ports)+
				", for UDP and TCP.")
	case len(tried) < len(ports):
		r.found(
			"media ports",
			fmt.Sprintf("%s: %d of %d tried, and open. A busy server hands out only its least used ones",
				protocol, len(tried), len(ports)),
		)
	default:
		r.found("media ports", protocol+": "+portsOf(ports)+" are open")
	}
}

// probeUDP holds several echo tests at once. A UDP port responds only to its own clients, and the server gives each new
// one its least used port.
func (r *run) probeUDP(ctx context.Context, ports int) openPorts {
	engine, err := client.NewEngine(client.EngineConfig{})
	if err != nil {
		return nil
	}
	c, _, err := r.connect(ctx)
	if c != nil {
		defer c.Leave() //nolint:errcheck // the results stand
	}
	if err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	var opened []*client.Media
	defer func() {
		for _, media := range opened {
			_ = media.Close()
		}
	}()
	echoes := make(map[int]*client.Media)
	for range min(2*ports, maxProbes) {
		media, err := engine.NewMedia(client.MediaConfig{Slots: 1})
		if err != nil {
			break
		}
		opened = append(opened, media)
		server, err := media.Echo(ctx, c)
		port, hasPort := portIn(server.Answer)
		if err != nil || !hasPort {
			break
		}
		echoes[port] = media
		if len(echoes) == ports {
			break
		}
	}
	return connected(ctx, echoes)
}

// portIn returns the media port of an SDP answer.
func portIn(answer string) (port int, ok bool) {
	m := candidate.FindStringSubmatch(answer)
	if m == nil {
		return 0, false
	}
	port, err := strconv.Atoi(m[3])
	return port, err == nil
}

// connected waits for the echo test on each port to connect.
func connected(ctx context.Context, echoes map[int]*client.Media) openPorts {
	return tryAll(slices.Collect(maps.Keys(echoes)), func(port int) bool { return echoes[port].Connected(ctx) == nil })
}

// probeTCP connects to each port, at the addresses of the server's answer.
func probeTCP(ctx context.Context, server client.EchoResult) openPorts {
	var hosts []string
	for _, m := range candidate.FindAllStringSubmatch(server.Answer, -1) {
		hosts = append(hosts, m[2])
	}
	hosts = slices.Compact(slices.Sorted(slices.Values(hosts)))
	ctx, cancel := context.WithTimeout(ctx, portTimeout)
	defer cancel()
	return tryAll(server.Ports, func(port int) bool { return acceptsTCP(ctx, hosts, port) })
}

// tryAll tries the ports at the same time.
func tryAll(ports []int, responds func(port int) bool) openPorts {
	isOpen := make([]bool, len(ports))
	var probes sync.WaitGroup
	for i, port := range ports {
		probes.Go(func() { isOpen[i] = responds(port) })
	}
	probes.Wait()
	tried := make(openPorts)
	for i, port := range ports {
		tried[port] = isOpen[i]
	}
	return tried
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
