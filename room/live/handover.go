package live

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/task"
	"hubbub/room/replica"
	"hubbub/room/replication"
)

const (
	// drainTimeout is the longest that a participant's media keeps flowing through this node after the participant
	// moved to another.
	drainTimeout = 10 * time.Second
	// flushTimeout limits flushing the event sink before another node may own the room.
	flushTimeout = time.Second
	// offerTimeout is how long a paused owner repeats an offer whose outcome is unknown. A successor that is silent for
	// longer counts as partitioned. All steps together must stay below requestTimeout.
	offerTimeout = 3 * time.Second
	offerBackoff = 50 * time.Millisecond
	// maxHandovers limits the rooms that are paused at a time, so that none waits long behind the others.
	maxHandovers = 64
	handoverPoll = 2 * time.Millisecond
)

// HandOver transfers each locally owned room to another node, and asks to be replaced as a standby. A room stays here
// while no other node can take it. With unusedOnly, rooms with local participants wait, which spares this node
// following their next owner.
func (rs *Rooms) HandOver(ctx context.Context, unusedOnly bool) {
	var paused []*liveRoom
	awaitAtMost := func(limit int) bool {
		for {
			paused = slices.DeleteFunc(paused, func(r *liveRoom) bool { return !r.isHandingOver() })
			if len(paused) <= limit {
				return true
			}
			if task.Sleep(ctx, handoverPoll) != nil {
				return false
			}
		}
	}
	for _, r := range rs.all() {
		r.do(func() {
			if !unusedOnly || !r.isInUse() {
				r.step(replication.Drain{})
			}
		})
		paused = append(paused, r)
		if len(paused) >= maxHandovers && !awaitAtMost(maxHandovers/2) {
			return
		}
	}
	awaitAtMost(0)
}

func (r *liveRoom) isHandingOver() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.core().IsHandingOver()
}

// NeedNode reports whether a room still needs this node even without local clients, because it relays media, owns a room
// that a client may resume, or has what no other node has yet.
func (rs *Rooms) NeedNode() bool {
	rs.mu.Lock()
	needed := len(rs.flushing) > 0 || rs.unsavedRemnants.Load() > 0
	rs.mu.Unlock()
	for _, r := range rs.all() {
		r.read(func(*replica.Replica) {
			core := r.core()
			needed = needed || r.draining > 0 || r.relays.areClosing() || core.Owns() || core.IsStandby() ||
				core.HasUnsaved()
		})
	}
	return needed
}

// offer transfers the claim. A successor that does not respond may have accepted it all the same, and two owners would
// give different messages the same number. So the offer, which is idempotent, is repeated until its outcome is known.
func (r *liveRoom) offer(ctx context.Context, to node.Process) {
	rs := r.rooms
	// The next owner's events must be stored after this node's.
	flushing, flushed := context.WithTimeout(ctx, flushTimeout)
	rs.FlushEvents(flushing, r.name)
	flushed()
	ctx, cancel := context.WithTimeout(ctx, offerTimeout)
	defer cancel()
	for {
		_, err := rs.nodes.Directory.HandOver(ctx, r.name, to)
		if err == nil || errors.Is(err, cluster.ErrNotOwner) {
			return
		}
		refused := errors.Is(err, cluster.ErrNotMember) || errors.Is(err, cluster.ErrDirectoryFull)
		if _, alive := rs.nodes.Find(to); refused || !alive || task.Sleep(ctx, offerBackoff) != nil {
			rs.log.Warn("room handover failed", "room", r.name, "to", to.Name, "err", err)
			return
		}
	}
}
