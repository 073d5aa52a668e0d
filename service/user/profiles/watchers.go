package profiles

import (
	"context"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/task"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accountwire"
)

// The name, avatar, color or `about` of a user that this connection requested has changed.
const noticePerson wire.Notice[personEvent] = "person"

type personEvent struct {
	Person accountwire.Person `json:"person"`
}

const (
	// maxWatched is how many users a client is subscribed to: the ones it requested most recently.
	maxWatched = 500
	// notifyInterval is the minimum time between notifications about one user.
	notifyInterval = 500 * time.Millisecond
)

// Watchers subscribes each client to the profiles it has requested, and notifies it when a name, avatar or color
// changes.
type Watchers struct {
	ctx   context.Context //nolint:containedctx // for the goroutine, which runs only while notifications are pending
	tasks *task.Group
	seed  maphash.Seed

	mu      sync.Mutex
	bySeat  map[caller.Seat][]uint64 // hashed user IDs, newest last
	changed map[uint64][]byte        // pending notifications; nil while the goroutine is not running
	swept   int                      // clients left after the last sweep
}

// NewWatchers returns Watchers that notify until ctx is done.
func NewWatchers(ctx context.Context, tasks *task.Group) *Watchers {
	return &Watchers{ctx: ctx, tasks: tasks, seed: maphash.MakeSeed(), bySeat: make(map[caller.Seat][]uint64)}
}

// add subscribes a client to users.
func (w *Watchers) add(seat caller.Seat, users []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := w.bySeat[seat]
	for _, user := range users {
		if id := maphash.String(w.seed, user); !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	w.bySeat[seat] = slices.Clone(all[max(0, len(all)-maxWatched):])
	if len(w.bySeat) > 2*w.swept+100 {
		w.sweep()
	}
}

// sweep drops disconnected clients. They request profiles again after reconnecting.
func (w *Watchers) sweep() {
	for seat := range w.bySeat {
		if !seat.Connected() {
			delete(w.bySeat, seat)
		}
	}
	w.swept = len(w.bySeat)
}

// Publish queues a profile change. It does not block.
func (w *Watchers) Publish(a accountdb.Account) {
	person := accountwire.PersonOf(a)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.changed == nil {
		w.changed = make(map[uint64][]byte)
		w.tasks.Loop(w.ctx, w.flushLoop)
	}
	w.changed[maphash.String(w.seed, person.ID)] = noticePerson.Frame(personEvent{person})
}

// flushLoop sends pending notifications until none are left.
func (w *Watchers) flushLoop() {
	for w.flush() {
		select {
		case <-time.After(notifyInterval):
		case <-w.ctx.Done():
			return
		}
	}
}

func (w *Watchers) flush() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.changed) == 0 {
		w.changed = nil
		return false
	}
	w.sweep()
	for seat, users := range w.bySeat {
		for user, frame := range w.changed {
			if slices.Contains(users, user) {
				seat.Notify(frame)
			}
		}
	}
	clear(w.changed)
	return true
}
