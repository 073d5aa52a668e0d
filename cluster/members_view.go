package cluster

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"

	"hubbub/cluster/node"
)

// maxMembers limits both the known members and the remembered lost nodes.
const maxMembers = 512

// view is an immutable set of live nodes.
type view struct {
	self    node.Member
	nodes   map[string]node.Member // by name, with this node
	sorted  []node.Member          // by name
	changed chan struct{}          // closed when there is a newer view
}

func newView(self node.Member, others map[string]node.Member) *view {
	v := &view{self: self, nodes: make(map[string]node.Member, len(others)+1), changed: make(chan struct{})}
	maps.Copy(v.nodes, others)
	v.nodes[self.Name] = self
	v.sorted = slices.SortedFunc(maps.Values(v.nodes),
		func(a, b node.Member) int { return strings.Compare(a.Name, b.Name) })
	return v
}

// alive reports whether a process is a member.
func (v *view) alive(p node.Process) bool {
	n, ok := v.nodes[p.Name]
	return ok && n.Process == p
}

// lostMember is a former member that may return after a restart or a partition.
type lostMember struct {
	addr  netip.AddrPort
	since time.Time
}

// change replaces the current view by an edited copy.
func (m *Members) change(edit func(nodes map[string]node.Member)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	old := m.current.Load()
	nodes := maps.Clone(old.nodes)
	edit(nodes)
	m.current.Store(newView(nodes[old.self.Name], nodes))
	close(old.changed)
}

func (m *Members) changeSelf(edit func(*node.Member)) {
	m.change(func(nodes map[string]node.Member) {
		self := nodes[m.cfg.Name]
		edit(&self)
		nodes[m.cfg.Name] = self
	})
}

// await reports whether a process is a member. If the process is not known yet, await waits for it
// until ctx ends.
func (m *Members) await(ctx context.Context, p node.Process) bool {
	for {
		v := m.current.Load()
		if v.alive(p) {
			return true
		}
		m.mu.Lock()
		_, lost := m.lost[p]
		m.mu.Unlock()
		if lost {
			return false
		}
		select {
		case <-v.changed:
		case <-ctx.Done():
			return false
		}
	}
}

// notifyChanges logs membership changes and calls OnChange, starting from the view prev.
func (m *Members) notifyChanges(prev *view) {
	for {
		now := m.current.Load()
		for _, event := range changes(prev, now) {
			switch event.Kind {
			case MemberJoined:
				m.log.Info("node joined", "node", event.Node.Name, "boot", event.Node.Boot, "addr", event.Node.Addr)
			case MemberLeft:
				m.log.Info("node left", "node", event.Node.Name, "boot", event.Node.Boot)
			case MemberUpdated:
				m.log.Debug("node changed", "node", event.Node.Name, "draining", event.Node.Draining,
					"load", event.Node.Load)
			}
			if m.cfg.OnChange != nil {
				m.cfg.OnChange(event)
			}
		}
		prev = now
		select {
		case <-now.changed:
		case <-m.ctx.Done():
			return
		}
	}
}

// changes returns the events of the other nodes between two views. Nodes that left come first.
func changes(old, now *view) []MemberEvent {
	var left, rest []MemberEvent
	for _, n := range old.sorted {
		if n.Name != old.self.Name && !now.alive(n.Process) {
			left = append(left, MemberEvent{MemberLeft, n})
		}
	}
	for _, n := range now.sorted {
		switch before := old.nodes[n.Name]; {
		case n.Name == now.self.Name || n == before:
		case before.Boot != n.Boot:
			rest = append(rest, MemberEvent{MemberJoined, n})
		default:
			rest = append(rest, MemberEvent{MemberUpdated, n})
		}
	}
	return append(left, rest...)
}

// NotifyJoin implements memberlist.EventDelegate. Like NotifyUpdate and NotifyLeave, it runs under memberlist's lock.
func (e gossipEvents) NotifyJoin(n *memberlist.Node) {
	joined, err := decodeNode(n)
	if err != nil || joined.Name == e.m.cfg.Name {
		return // NotifyAlive has refused it
	}
	e.m.change(func(nodes map[string]node.Member) {
		if before, ok := nodes[joined.Name]; ok && before.Boot != joined.Boot {
			e.m.rememberLost(before)
		}
		nodes[joined.Name] = joined
	})
}

// NotifyUpdate implements memberlist.EventDelegate. The node may have restarted.
func (e gossipEvents) NotifyUpdate(n *memberlist.Node) { e.NotifyJoin(n) }

// NotifyLeave implements memberlist.EventDelegate.
func (e gossipEvents) NotifyLeave(n *memberlist.Node) {
	if n.Name == e.m.cfg.Name {
		return
	}
	e.m.change(func(nodes map[string]node.Member) {
		if before, ok := nodes[n.Name]; ok {
			e.m.rememberLost(before)
			delete(nodes, n.Name)
		}
	})
}

// NotifyMerge implements memberlist.MergeDelegate. It keeps a starting node out of a cluster that has its name already.
func (e gossipEvents) NotifyMerge(peers []*memberlist.Node) error {
	self := e.m.Self()
	for _, peer := range peers {
		isRunning := peer.State == memberlist.StateAlive || peer.State == memberlist.StateSuspect
		isNamesake := peer.Name == self.Name && peer.Address() != self.Addr.String()
		if isRunning && isNamesake && !e.m.Ready() {
			return fmt.Errorf("duplicate node name %q: the node at %s has it; set another --node",
				self.Name, peer.Address())
		}
	}
	return nil
}

// NotifyAlive implements memberlist.AliveDelegate. It refuses nodes with invalid metadata, those that are too old, more
// than maxMembers nodes, and gossip about this node's earlier process until this one has started.
func (e gossipEvents) NotifyAlive(n *memberlist.Node) error {
	member, err := decodeNode(n)
	if err != nil {
		return err
	}
	// memberlist reads packets before it announces this node. If it refutes a predecessor in between, it takes its own
	// announcement for outdated, and stays dead for good (Create, setAlive and aliveNode in memberlist).
	if self := e.m.Self(); member.Name == self.Name && member.Boot != self.Boot && e.m.started.Load() == nil {
		return errNotStarted
	}
	if member.Capability < node.Oldest {
		e.m.tooOld.Do(func() {
			e.m.log.Error("refusing a node that is more than one release older: upgrade it",
				"node", member.Name, "version", member.Version)
		})
		return fmt.Errorf("node %s is too old", member.Name)
	}
	if v := e.m.current.Load(); len(v.nodes) >= maxMembers {
		if _, ok := v.nodes[n.Name]; !ok {
			return fmt.Errorf("more than %d nodes", maxMembers)
		}
	}
	return nil
}

// NotifyConflict implements memberlist.ConflictDelegate.
func (e gossipEvents) NotifyConflict(existing, other *memberlist.Node) {
	e.m.conflict.Do(func() {
		e.m.log.Warn("duplicate node name", "node", existing.Name, "addr", existing.Address(), "other", other.Address())
	})
}

// rememberLost remembers a node that is gone, so that discover looks for it. m.mu is held.
func (m *Members) rememberLost(n node.Member) {
	if len(m.lost) >= maxMembers {
		oldest := slices.MinFunc(slices.Collect(maps.Keys(m.lost)), func(a, b node.Process) int {
			return m.lost[a].since.Compare(m.lost[b].since)
		})
		delete(m.lost, oldest)
	}
	m.lost[n.Process] = lostMember{addr: n.Addr, since: time.Now()}
}

// lostWithin returns the processes that were lost within limit. Unlike OnChange, it never lags behind Others.
func (m *Members) lostWithin(limit time.Duration) (processes []node.Process) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for p, gone := range m.lost {
		if time.Since(gone.since) <= limit {
			processes = append(processes, p)
		}
	}
	return processes
}
