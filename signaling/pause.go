package signaling

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/task"
)

const (
	// backlogTime is how long after a pause a node may still read what has waited in its sockets.
	backlogTime = 5 * time.Second
	// hangUpTime is how long net/http may take to notice that a connection was closed behind its request. The
	// machine may still be overloaded, and a longer delay is a pause itself.
	hangUpTime = node.ShortestPause
	// claimSkew is how much older than a pause a claim made during it may seem.
	claimSkew = 10 * time.Second
	// maxRecentClaims limits a response to the newest claims. The others arrive by broadcast.
	maxRecentClaims = 2000
)

// MediaIntake is where a node's media arrives.
type MediaIntake interface {
	// BeforeReceive makes f run before each packet from a client is handled. f may block.
	BeforeReceive(f func())
}

// confirm fails if the client has abandoned its connection during a pause of this node. Its requests would otherwise
// undo what it has done on another node since.
func (d *dispatcher) confirm() error {
	last := d.server.cfg.Nodes.LastPause()
	if last == d.confirmed {
		return nil
	}
	d.confirmed = last
	return d.conn.Confirm()
}

// confirmCall is confirm for an HTTP request whose body has been read. ctx ends with its connection.
func (s *Server) confirmCall(ctx context.Context) error {
	if time.Since(s.cfg.Nodes.LastPause().Ended) < backlogTime && task.Sleep(ctx, hangUpTime) != nil {
		return wire.Unavailable("the node was paused: try again")
	}
	return nil
}

// claimCatchUp makes a node that was paused fetch the claims that it has missed before it forwards anything. Its sockets
// hold what users have said since they entered voice on another node, which waited only for claimTimeout.
type claimCatchUp struct {
	start sync.Once
	mu    sync.Mutex                 // held while catching up
	done  atomic.Pointer[node.Pause] // the last pause that it has made up for
}

// watchPauses starts catching up, which only a cluster with exclusive sessions needs.
func (ss *Sessions) watchPauses() {
	if ss.nodes.IsStandalone() {
		return
	}
	ss.pauses.start.Do(func() {
		ss.pauses.done.Store(new(ss.nodes.LastPause()))
		ss.intake.BeforeReceive(ss.catchUp)
		ss.tasks.Loop(ss.ctx, func() { task.Every(ss.ctx, node.ShortestPause, ss.catchUp) })
	})
}

// catchUp applies the other nodes' recent claims, once after each pause.
func (ss *Sessions) catchUp() {
	w := &ss.pauses
	if ss.nodes.LastPause() == *w.done.Load() {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if last := ss.nodes.LastPause(); last != *w.done.Load() {
		ctx, cancel := context.WithTimeout(ss.ctx, claimTimeout)
		defer cancel()
		since := ss.clusterTime(last.Began).Add(-claimSkew).UnixMicro()
		for _, c := range slices.Concat(rpc.CallAll[[]claim](ctx, ss.nodes, kindRecentClaims, since)...) {
			ss.applyClaim(c)
		}
		w.done.Store(&last)
	}
}

func (ss *Sessions) handleRecentClaims(_ context.Context, _ node.Process, since int64) (recent []claim, _ error) {
	for _, client := range ss.hub.All() {
		if v := sessionOf(client.Seat).voice; v != nil {
			if c := v.learn(claim{}); c.Stamp > since {
				recent = append(recent, c)
			}
		}
	}
	slices.SortFunc(recent, func(a, b claim) int { return cmp.Compare(b.Stamp, a.Stamp) })
	return recent[:min(len(recent), maxRecentClaims)], nil
}
