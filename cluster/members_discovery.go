package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/memberlist"
	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"
)

const (
	discoveryInterval   = 2 * time.Second
	lostRetention       = 24 * time.Hour // after which a lost node is forgotten
	maxConcurrentPings  = 8              // concurrent pings
	maxJoinsPerRound    = 3              // push/pulls in one round
	maxSilentJoins      = 3              // concurrent attempts to join nodes that responded to no ping
	joinWarningInterval = 30 * time.Second
	// loneTimeout is how long a node looks for the others before it serves alone.
	loneTimeout = 15 * time.Second
	// listenTimeout limits finding out whether a seed accepts connections.
	listenTimeout = time.Second

	publishInterval = 5 * time.Second
	updateTimeout   = 500 * time.Millisecond
)

// discover keeps trying to join other nodes: the seeds while this node is alone, and lost nodes afterwards. memberlist
// forgets dead nodes, so a partition would otherwise never heal.
func (m *Members) discover(list *memberlist.Memberlist) {
	warning := rate.Sometimes{Interval: joinWarningInterval}
	ticker := time.NewTicker(discoveryInterval)
	defer ticker.Stop()
	var silent errgroup.Group // joins of nodes that responded to no ping
	silent.SetLimit(maxSilentJoins)
	defer func() { _ = silent.Wait() }() // none fails
	wasOutnumbered := false
	for began := time.Now(); ; {
		if err := m.discoverOnce(list, &silent); err != nil && m.ctx.Err() == nil {
			warning.Do(func() { m.log.Warn("failed to join cluster", "err", err) })
		}
		switch {
		case m.hasJoined.Load():
		case m.Ready():
			// It serves alone, and yields only to a majority: one node with a wrong key must not stop it. Seeds that
			// have just started get a round to admit it.
			isOutnumbered := m.listeningSeeds() > 1
			m.refused.Store(isOutnumbered && wasOutnumbered)
			wasOutnumbered = isOutnumbered
			if m.IsRefused() {
				warning.Do(func() { m.log.Warn("the other nodes refuse this one: check its cluster key and name") })
			}
		default:
			m.refused.Store(m.listeningSeeds() > 0)
			if !m.IsRefused() && !m.Ready() && time.Since(began) >= loneTimeout {
				m.log.Warn("no other node is running: serving alone until one responds")
				m.setReady()
			}
		}
		select {
		case <-ticker.C:
		case <-m.ctx.Done():
			return
		}
	}
}

// discoverOnce tries each node to join once. It returns an error when this node is still alone and
// could not join any.
func (m *Members) discoverOnce(list *memberlist.Memberlist, silent *errgroup.Group) error {
	targets, err := m.configured()
	if !m.Ready() && len(targets) == 0 && err == nil {
		m.setReady() // only this node itself was configured
	}
	if m.Ready() {
		m.rejoinLost(list, targets, silent)
		return nil
	}
	for _, target := range targets {
		if _, joinErr := list.Join([]string{target.String()}); joinErr == nil && m.Ready() {
			return nil
		} else if joinErr != nil {
			err = errors.Join(err, joinErr)
		}
	}
	return err
}

// listeningSeeds counts the seeds that accept connections. That tells a cluster that refuses this node, for its key, name
// or release, from one that is gone.
func (m *Members) listeningSeeds() (count int) {
	seeds, _ := m.configured() // a name without an address is no running node
	slices.SortFunc(seeds, netip.AddrPort.Compare)
	for _, seed := range slices.Compact(seeds) {
		conn, err := m.transport.DialAddressTimeout(memberlist.Address{Addr: seed.String()}, listenTimeout)
		if err == nil {
			_ = conn.Close()
			count++
		}
	}
	return count
}

// configured resolves MembersConfig.Join, excluding this node.
func (m *Members) configured() ([]netip.AddrPort, error) {
	ctx, cancel := context.WithTimeout(m.ctx, streamTimeout)
	defer cancel()
	var (
		found []netip.AddrPort
		errs  error
	)
	for _, target := range m.cfg.Join {
		addresses, err := resolve(ctx, target)
		if err != nil {
			errs = errors.Join(errs, fmt.Errorf("resolve node %q: %w", target, err))
		}
		found = append(found, addresses...)
	}
	self := m.Self().Addr
	return slices.DeleteFunc(found, func(a netip.AddrPort) bool { return a == self }), errs
}

func resolve(ctx context.Context, hostport string) ([]netip.AddrPort, error) {
	host, service, err := net.SplitHostPort(hostport)
	if err != nil {
		return nil, err
	}
	port, err := strconv.ParseUint(service, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("port %q: %w", service, err)
	}
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil, err
	}
	addresses := make([]netip.AddrPort, len(ips))
	for i, ip := range ips {
		addresses[i] = netip.AddrPortFrom(ip.Unmap(), uint16(port))
	}
	return addresses, nil
}

// rejoinLost runs a push/pull with lost nodes that respond again or have rejoined. It tries the others in the background,
// because a ping also fails if the round trip exceeds probeTimeout (Memberlist.Ping in memberlist's state.go), and a join
// of a dead node takes up to streamTimeout.
func (m *Members) rejoinLost(list *memberlist.Memberlist, configured []netip.AddrPort, silent *errgroup.Group) {
	var (
		absent   []netip.AddrPort
		returned []netip.AddrPort
		v        = m.current.Load()
		now      = time.Now()
	)
	here := make(map[netip.AddrPort]bool, len(v.sorted))
	for _, n := range v.sorted {
		here[n.Addr] = true
	}
	for _, addr := range configured {
		if !here[addr] {
			absent = append(absent, addr)
		}
	}
	m.mu.Lock()
	for p, gone := range m.lost {
		switch n, ok := v.nodes[p.Name]; {
		case now.Sub(gone.since) > lostRetention, ok && n.Boot != p.Boot && n.Addr == gone.addr:
			delete(m.lost, p)
		case ok && n.Boot == p.Boot:
			returned = append(returned, n.Addr)
		case !here[gone.addr] && !slices.Contains(absent, gone.addr):
			absent = append(absent, gone.addr)
		}
	}
	m.mu.Unlock()

	rand.Shuffle(len(absent), func(i, j int) { absent[i], absent[j] = absent[j], absent[i] })
	found := slices.Concat(returned, m.pingAll(list, absent))
	for _, addr := range absent {
		if !slices.Contains(found, addr) {
			silent.TryGo(func() error {
				m.rejoin(list, addr)
				return nil
			})
		}
	}
	rand.Shuffle(len(found), func(i, j int) { found[i], found[j] = found[j], found[i] })
	for _, addr := range found[:min(len(found), maxJoinsPerRound)] {
		m.rejoin(list, addr)
	}
}

// rejoin runs a push/pull with the node at an address.
func (m *Members) rejoin(list *memberlist.Memberlist, addr netip.AddrPort) {
	if _, err := list.Join([]string{addr.String()}); err != nil {
		m.log.Debug("failed to rejoin node", "addr", addr, "err", err)
		return
	}
	m.forgetLost(addr)
}

// pingAll returns the addresses that respond to a ping. Pings run concurrently, since each failure takes the whole
// timeout.
func (m *Members) pingAll(list *memberlist.Memberlist, addresses []netip.AddrPort) []netip.AddrPort {
	answered := make([]bool, len(addresses))
	var pings errgroup.Group
	pings.SetLimit(maxConcurrentPings)
	for i, addr := range addresses {
		pings.Go(func() error {
			if m.ctx.Err() == nil {
				_, err := list.Ping("", net.UDPAddrFromAddrPort(addr))
				answered[i] = err == nil
			}
			return nil
		})
	}
	_ = pings.Wait() // none fails
	var found []netip.AddrPort
	for i, addr := range addresses {
		if answered[i] {
			found = append(found, addr)
		}
	}
	return found
}

// forgetLost forgets that the node at an address was lost, if it is alive again.
func (m *Members) forgetLost(addr netip.AddrPort) {
	v := m.current.Load()
	m.mu.Lock()
	defer m.mu.Unlock()
	for p, gone := range m.lost {
		if gone.addr == addr && v.alive(p) {
			delete(m.lost, p)
		}
	}
}

// publishChanges gossips this node's metadata: immediately when it starts draining, and periodically for load.
func (m *Members) publishChanges(list *memberlist.Memberlist) {
	ticker := time.NewTicker(publishInterval)
	defer ticker.Stop()
	for {
		select {
		case <-m.publish:
		case <-ticker.C:
		case <-m.ctx.Done():
			return
		}
		self := m.Self()
		if self == m.published {
			continue
		}
		m.published = self
		if err := list.UpdateNode(updateTimeout); err != nil {
			m.log.Debug("node metadata update timed out", "err", err)
		}
	}
}
