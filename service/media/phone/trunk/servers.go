package trunk

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/internal/task"
)

const (
	maxServers = 256
	// addressGrace is how long an address stays permitted after its TTL, or after its last use.
	addressGrace = time.Minute
	// lookUpRetry is the longest pause after a failed lookup.
	lookUpRetry = 10 * time.Second
)

// servers tracks the addresses of the trunk's host, and how they have responded. It is safe for concurrent use.
type servers struct {
	now func() time.Time
	// refreshed is signaled after each successful lookup.
	refreshed chan struct{}

	resolving sync.Mutex
	resolver  resolver

	mu           sync.Mutex
	listed       []target // by DNS
	states       map[netip.AddrPort]*serverState
	allowedUntil map[netip.Addr]time.Time
	registrar    netip.AddrPort // where we are registered
	lastObserved netip.AddrPort
}

type serverState struct {
	// Until demotedUntil, the server is tried only after the others.
	demotedUntil time.Time
	// retryAt is when a Retry-After ends. It is kept by method, so that refused calls do not cost the registration.
	retryAt map[sip.RequestMethod]time.Time
	// observed is our address as this server sees it.
	observed netip.AddrPort
}

func newServers(r resolver, now func() time.Time) *servers {
	return &servers{
		now: now, refreshed: make(chan struct{}, 1), resolver: r,
		states: make(map[netip.AddrPort]*serverState), allowedUntil: make(map[netip.Addr]time.Time),
	}
}

// refresh looks the host up, and returns when to do so again. After an error the earlier addresses stay.
func (s *servers) refresh(ctx context.Context) (time.Duration, error) {
	s.resolving.Lock()
	defer s.resolving.Unlock()
	listed, ttl, err := s.resolver.lookUp(ctx)
	if err != nil {
		return min(ttl, lookUpRetry), err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now, until := s.now(), s.now().Add(ttl+addressGrace)
	s.listed = listed
	for _, t := range listed {
		if s.states[t.address] == nil {
			s.states[t.address] = &serverState{retryAt: make(map[sip.RequestMethod]time.Time)}
		}
		if until.After(s.allowedUntil[t.address.Addr()]) {
			s.allowedUntil[t.address.Addr()] = until
		}
	}
	maps.DeleteFunc(s.allowedUntil, func(_ netip.Addr, until time.Time) bool { return now.After(until) })
	maps.DeleteFunc(s.states, func(server netip.AddrPort, _ *serverState) bool {
		return s.allowedUntil[server.Addr()].IsZero() || len(s.states) > 2*maxServers && !s.listsLocked(server)
	})
	task.Wake(s.refreshed)
	return ttl, nil
}

// retain keeps an address of the trunk permitted for a time, even if DNS drops it. Other addresses are ignored.
func (s *servers) retain(address netip.Addr, d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if until, known := s.allowedUntil[address]; known && s.now().Add(d).After(until) {
		s.allowedUntil[address] = s.now().Add(d)
	}
}

// has reports whether an address is one of the trunk's.
func (s *servers) has(address netip.Addr) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, known := s.allowedUntil[address]
	return known
}

// listensAt reports whether the trunk is known to listen at an address and port.
func (s *servers) listensAt(server netip.AddrPort) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.states[server] != nil
}

// lists reports whether the last lookup has returned a server.
func (s *servers) lists(server netip.AddrPort) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.listsLocked(server)
}

func (s *servers) listsLocked(server netip.AddrPort) bool {
	return slices.ContainsFunc(s.listed, func(t target) bool { return t.address == server })
}

// candidates returns at least one server for a new INVITE or REGISTER, the best first.
func (s *servers) candidates(ctx context.Context, method sip.RequestMethod) ([]netip.AddrPort, error) {
	s.mu.Lock()
	unresolved := len(s.listed) == 0
	s.mu.Unlock()
	if unresolved {
		if _, err := s.refresh(ctx); err != nil {
			return nil, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	demotion := func(t target) time.Duration { return max(s.states[t.address].demotedUntil.Sub(now), 0) }
	elsewhere := func(t target) int { return map[bool]int{true: 1}[t.address != s.registrar] }
	sorted := slices.SortedStableFunc(slices.Values(s.listed), func(a, b target) int {
		first, second := cmp.Compare(a.priority, b.priority), elsewhere(a)-elsewhere(b)
		if method == sip.INVITE { // many trunks take calls only at the server that has the registration
			first, second = second, first
		}
		return cmp.Or(cmp.Compare(demotion(a), demotion(b)), first, second)
	})
	var usable []netip.AddrPort
	for _, t := range sorted {
		if !s.states[t.address].retryAt[method].After(now) {
			usable = append(usable, t.address)
		}
	}
	if len(usable) == 0 {
		return nil, fmt.Errorf("the trunk has asked to wait (Retry-After): %s left",
			s.waitLocked(method).Round(time.Second))
	}
	return usable, nil
}

// wait returns how long it takes until some server's Retry-After for a method has passed.
func (s *servers) wait(method sip.RequestMethod) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.waitLocked(method)
}

func (s *servers) waitLocked(method sip.RequestMethod) (shortest time.Duration) {
	for i, t := range s.listed {
		if left := max(s.states[t.address].retryAt[method].Sub(s.now()), 0); i == 0 || left < shortest {
			shortest = left
		}
	}
	return shortest
}

// update changes the state of a server, if it is known.
func (s *servers) update(server netip.AddrPort, change func(*serverState)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if state := s.states[server]; state != nil {
		change(state)
	}
}

// setRegistrar notes where we are registered. Zero means nowhere.
func (s *servers) setRegistrar(server netip.AddrPort) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.registrar = server
}

// observe notes our address as a server sees it.
func (s *servers) observe(server, ours netip.AddrPort) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lastObserved = ours; s.states[server] != nil {
		s.states[server].observed = ours
	}
}

// observedBy returns our address as a server sees it, or else as another one does. It is zero if none has said so.
func (s *servers) observedBy(server netip.AddrPort) netip.AddrPort {
	s.mu.Lock()
	defer s.mu.Unlock()
	if state := s.states[server]; state != nil && state.observed.IsValid() {
		return state.observed
	}
	if s.lastObserved.Addr().Is4() != server.Addr().Is4() {
		return netip.AddrPort{}
	}
	return s.lastObserved
}

// followDNS keeps the trunk's addresses current until ctx ends.
func (a *Agent) followDNS(ctx context.Context) {
	for failing := false; ; {
		ttl, err := a.refreshServers(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			a.cfg.Log.Warn("failed to look up the SIP trunk, keeping any earlier addresses", "err", err)
		}
		if failing = err != nil; task.Sleep(ctx, ttl) != nil {
			return
		}
	}
}

// refreshServers is like servers.refresh, and keeps the addresses that running calls use.
func (a *Agent) refreshServers(ctx context.Context) (time.Duration, error) {
	a.mu.Lock()
	calls := slices.Collect(maps.Values(a.calls))
	a.mu.Unlock()
	for _, c := range calls {
		a.servers.retain(c.dialog.nextHop().address.Addr(), addressGrace)
		a.servers.retain(c.Line.Status().Remote.Addr(), addressGrace)
	}
	return a.servers.refresh(ctx)
}
