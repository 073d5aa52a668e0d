package live

import (
	"cmp"
	"context"
	"time"

	"hubbub/cluster/node"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/replica"
)

// EventSink receives the events of the rooms that this node owns, so that exactly one node reports each. OnEvents and
// OnOwnership run under the room lock and must not block.
type EventSink interface {
	// OnEvents receives committed events and messages. automatic marks a bot's messages.
	OnEvents(room string, at time.Time, events []room.Event, messages []room.Message, automatic bool)
	// OnOwnership receives the roster after a failover or a partition merge. The previous owner may have died before
	// reporting everything.
	OnOwnership(room string, at time.Time, roster []room.Participant)
	// Flush waits until everything received for a room is stored, or ctx ends.
	Flush(ctx context.Context, room string)
}

// emit passes an outcome to the event sink if this node owns the room. The room must be locked.
func (r *liveRoom) emit(o replica.Outcome) {
	if r.rooms.cfg.EventSink == nil || !r.core().Owns() {
		return
	}
	messages := o.Messages
	if r.replica.Room().Encrypted() {
		messages = nil // ciphertext is of no use outside the room
	}
	r.rooms.cfg.EventSink.OnEvents(r.name, time.UnixMilli(o.Entry.Time), o.Events, messages, o.Entry.Command.Automatic)
	if o.Entry.Command.Kind == replica.Adopt {
		r.emitRoster()
	}
}

// emitRoster passes the roster of a locally owned room to the event sink.
func (r *liveRoom) emitRoster() {
	if r.rooms.cfg.EventSink != nil {
		r.rooms.cfg.EventSink.OnOwnership(r.name, time.Now(), r.replica.Room().Participants())
	}
}

// commitPollInterval is how often FlushEvents checks for uncommitted entries.
const commitPollInterval = 2 * time.Millisecond

// FlushEvents waits until the local event sink has stored all of a room's events so far, or ctx ends. If another node
// owns the room, it returns that node, whose sink has the rest.
func (rs *Rooms) FlushEvents(ctx context.Context, name string) (owner node.Process, remote bool) {
	if rs.cfg.EventSink == nil {
		return owner, false
	}
	if r := rs.find(name); r != nil {
		owner, remote = r.awaitCommitted(ctx)
	} else if !rs.nodes.IsStandalone() {
		claim, known := rs.nodes.Directory.Known(name)
		owner, remote = claim.Owner, known && claim.Owner != rs.self
	}
	rs.cfg.EventSink.Flush(ctx, name)
	return owner, remote
}

// awaitCommitted waits until the room has an owner. If that is this node, it also waits for the current entries to
// commit, because followers deliver an entry before the owner emits it.
func (r *liveRoom) awaitCommitted(ctx context.Context) (node.Process, bool) {
	var target uint64
	for {
		r.mu.Lock()
		owner, done := r.core().Owner()
		remote := done && owner != r.rooms.self
		if latest := r.core().Latest(); latest != nil {
			target = cmp.Or(target, latest.Position().Index)
			done = r.replica.Position().Index >= target
		}
		done = done || r.ended || r.core().IsStandby()
		r.mu.Unlock()
		if done || task.Sleep(ctx, commitPollInterval) != nil {
			return owner, remote
		}
	}
}
