package live

import (
	"time"

	"hubbub/internal/task"
)

// When a node stops, thousands of rooms look for an owner or a standby at once. They take turns.
const (
	maxOperations = 16
	operationTime = 250 * time.Millisecond
)

// operate runs a request to other nodes on its own goroutine, once it is the room's turn. f calls done if it goes on
// afterwards. The room must be locked.
func (r *liveRoom) operate(urgency task.Urgency, f func(done func())) {
	rs := r.rooms
	if rs.ctx.Err() != nil {
		return
	}
	rs.cfg.Tasks.Go(func() {
		done, err := rs.operations.Take(rs.ctx, urgency)
		if err != nil {
			return
		}
		defer done()
		task.GrowStack() // JSON needs a deep stack
		f(done)
	})
}

// urgency puts a room whose audio has stopped first, and a standby last. The room must be locked.
func (r *liveRoom) urgency() task.Urgency {
	for _, m := range r.members {
		if m.peer != nil {
			return task.Urgent
		}
	}
	if r.requests.isJoiningWithMedia() {
		return task.Urgent
	}
	if r.isInUse() {
		return task.Normal
	}
	return task.Background
}
