package signaling

import (
	"cmp"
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
	// pauseCheckInterval is the interval at which a node notes that it runs.
	pauseCheckInterval = 100 * time.Millisecond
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

// pauseWatch makes a node that was paused fetch the claims that it has missed before it forwards anything. Its sockets
// hold what users have said since they entered voice on another node, which waited only for claimTimeout.
type pauseWatch struct {
	start sync.Once
	mu    sync.Mutex   // held while catching up
	ranAt atomic.Int64 // Unix microseconds: the monotonic clock may stand still in a suspended virtual machine
}

// watchPauses starts the watch, which only a cluster with exclusive sessions needs.
func (ss *Sessions) watchPauses() {
	if ss.nodes.IsStandalone() {
		return
	}
	w := &ss.pauses
	w.start.Do(func() {
		w.ranAt.Store(time.Now().UnixMicro())
		ss.intake.BeforeReceive(func() {
			if w.wasPaused() {
				ss.catchUp()
			}
		})
		ss.tasks.Loop(ss.ctx, func() { task.Every(ss.ctx, pauseCheckInterval, ss.catchUp) })
	})
}

func (w *pauseWatch) wasPaused() bool {
	return time.Now().UnixMicro()-w.ranAt.Load() > claimTimeout.Microseconds()
}

// catchUp notes that the node runs. After a pause, it first applies the other nodes' recent claims.
func (ss *Sessions) catchUp() {
	w := &ss.pauses
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	if w.wasPaused() {
		ctx, cancel := context.WithTimeout(ss.ctx, claimTimeout)
		defer cancel()
		since := w.ranAt.Load() - claimSkew.Microseconds()
		for _, c := range slices.Concat(rpc.CallAll[[]claim](ctx, ss.nodes, kindRecentClaims, since)...) {
			ss.applyClaim(c)
		}
		now = time.Now()
	}
	w.ranAt.Store(now.UnixMicro())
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
