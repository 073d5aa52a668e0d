package phone

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/task"
)

const (
	// kindCandidate is the RPC that asks a node whether it can use the trunk, and whether it does.
	kindCandidate    = "phone_candidate"
	electionInterval = 2 * time.Second
	// electionTimeout counts a silent node as gone, sooner than gossip would. If it was only slow, two nodes are
	// registered until the next election, which does no harm.
	electionTimeout = time.Second
)

// leadership says whether this node registers at the trunk and places the calls.
type leadership struct {
	leading atomic.Bool
	stop    context.CancelFunc // ends the election; nil without a trunk
}

func (l *leadership) resign() {
	if l.stop != nil {
		l.stop()
	}
}

// candidate is a node's response to kindCandidate.
type candidate struct {
	Process  node.Process `json:"process"`
	Eligible bool         `json:"eligible"`
	Leading  bool         `json:"leading"`
}

func (s *Service) serveCandidate(context.Context, node.Process, struct{}) (candidate, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	eligible := !s.draining && s.cfg.Agent.Trunk().Host != ""
	return candidate{Process: s.cfg.Nodes.Self(), Eligible: eligible, Leading: eligible && s.leader.leading.Load()}, nil
}

// shouldLead keeps a leader in place. Without one, or among several, the first by name wins.
func shouldLead(self candidate, others []candidate) bool {
	return !slices.ContainsFunc(others, func(other candidate) bool {
		if other.Leading != self.Leading {
			return other.Leading
		}
		return other.Eligible && other.Process.Compare(self.Process) < 0
	})
}

func (s *Service) startElection() {
	ctx, stop := context.WithCancel(s.ctx)
	s.leader.stop = stop
	s.leader.leading.Store(s.cfg.Nodes.IsStandalone())
	s.running.Add(1)
	s.cfg.Tasks.Go(func() {
		defer s.running.Done()
		s.cfg.Nodes.AwaitReady(ctx)
		for ctx.Err() == nil {
			if s.isElected(ctx) {
				s.lead(ctx)
			}
			_ = task.Sleep(ctx, electionInterval) // the loop checks ctx
		}
	})
}

func (s *Service) isElected(ctx context.Context) bool {
	if s.cfg.Nodes.IsStandalone() {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	self := candidate{Process: s.cfg.Nodes.Self(), Leading: s.leader.leading.Load()}
	return shouldLead(self, rpc.CallAll[candidate](ctx, s.cfg.Nodes, kindCandidate, struct{}{}))
}

// lead returns when this node has lost an election or ctx has ended.
func (s *Service) lead(ctx context.Context) {
	s.leader.leading.Store(true)
	defer s.leader.leading.Store(false)
	ctx, cancel := context.WithCancel(ctx)
	var registering sync.WaitGroup
	defer registering.Wait()
	defer cancel()
	if s.cfg.Agent.Trunk().Registers() {
		registering.Add(1)
		s.cfg.Tasks.Go(func() {
			defer registering.Done()
			defer cancel() // after a panic, the next term registers again
			s.cfg.Agent.Register(ctx)
		})
	}
	for task.Sleep(ctx, electionInterval) == nil {
		if !s.isElected(ctx) {
			return
		}
	}
}
