package live

import (
	"time"

	"hubbub/internal/task"
	"hubbub/room/replica"
)

const (
	stallCheckInterval = 500 * time.Millisecond
	// maxStalls limits the participants of one command. The others follow with the next check.
	maxStalls = 1000
)

// stallWatch is the state of a room's periodic check for stalled media. Guarded by the room lock.
type stallWatch struct {
	armed   bool
	request uint64 // the last one submitted
}

// watchStalls keeps [room.Participant.Stalled] in step with the local participants' media, for as long as there is any.
// It compares states instead of following events, so a lost or rejected command is made up for. The room must be locked.
func (r *liveRoom) watchStalls() {
	if r.stalls.armed {
		return
	}
	r.stalls.armed = true
	r.after(task.UntilTick(stallCheckInterval), func() {
		r.stalls.armed = false
		if r.ended || r.rooms.ctx.Err() != nil || r.replica == nil {
			return
		}
		changes, hasMedia := r.stallChanges()
		if hasMedia || len(changes) > 0 {
			r.watchStalls()
		}
		if len(changes) > 0 && !r.requests.has(r.stalls.request) {
			q := &request{command: replica.Command{Kind: replica.Stall, Stalls: changes}}
			r.post(q)
			r.stalls.request = q.command.Request
		}
	})
}

// stallChanges returns the corrections that the replica needs, by participant.
func (r *liveRoom) stallChanges() (changes map[string]bool, hasMedia bool) {
	changes = make(map[string]bool)
	for id, m := range r.members {
		hasMedia = hasMedia || m.peer != nil
		p, here := r.replica.Room().Participant(id)
		if here && m.isStalled(p.Stalled) != p.Stalled && len(changes) < maxStalls {
			changes[id] = !p.Stalled
		}
	}
	return changes, hasMedia
}

// isStalled reports whether the member's packets have stopped. Until new media has connected, it returns before.
func (m *member) isStalled(before bool) bool {
	switch {
	case m.peer == nil || isClosed(m.peer.Done()):
		return false
	case !isClosed(m.peer.Connected()):
		return before
	}
	return m.peer.Stalled()
}
