package accounts

import (
	"context"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"hubbub/api/caller"
	"hubbub/internal/task"
)

const (
	// maxWatched is how many users a client is subscribed to: the ones it requested most recently.
	maxWatched = 500
	// notifyInterval is the minimum time between notifications about one user.
	notifyInterval = 500 * time.Millisecond
)

// profileWatchers subscribes each client to the profiles it has requested, and notifies it when a name, avatar or color
// changes.
type profileWatchers struct {
	ctx   context.Context //nolint:containedctx // for the goroutine, which runs only while notifications are pending
	tasks *task.Group
	seed  maphash.Seed

	mu      sync.Mutex
	bySeat  map[caller.Seat][]uint64 // hashed user IDs, newest last
	changed map[uint64][]byte        // pending notifications; nil while the goroutine is not running
	swept   int                      // clients left after the last sweep
}

func newProfileWatchers(ctx context.Context, tasks *task.Group) *profileWatchers {
	return &profileWatchers{ctx: ctx, tasks: tasks, seed: maphash.MakeSeed(), bySeat: make(map[caller.Seat][]uint64)}
}

// add subscribes a client to users.
func (s *profileWatchers) add(seat caller.Seat, users []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := s.bySeat[seat]
	for _, user := range users {
		if id := maphash.String(s.seed, user); !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	s.bySeat[seat] = slices.Clone(all[max(0, len(all)-maxWatched):])
	if len(s.bySeat) > 2*s.swept+100 {
		s.sweep()
	}
}

// sweep drops disconnected clients. They request profiles again after reconnecting.
func (s *profileWatchers) sweep() {
	for seat := range s.bySeat {
		if !seat.Connected() {
			delete(s.bySeat, seat)
		}
	}
	s.swept = len(s.bySeat)
}

// publish queues a profile change. It does not block.
func (s *profileWatchers) publish(person personObject) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.changed == nil {
		s.changed = make(map[uint64][]byte)
		s.tasks.Loop(s.ctx, s.flushLoop)
	}
	s.changed[maphash.String(s.seed, person.ID)] = noticePerson.Frame(personEvent{person})
}

// flushLoop sends pending notifications until none are left.
func (s *profileWatchers) flushLoop() {
	for s.flush() {
		select {
		case <-time.After(notifyInterval):
		case <-s.ctx.Done():
			return
		}
	}
}

func (s *profileWatchers) flush() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.changed) == 0 {
		s.changed = nil
		return false
	}
	s.sweep()
	for seat, users := range s.bySeat {
		for user, frame := range s.changed {
			if slices.Contains(users, user) {
				seat.Notify(frame)
			}
		}
	}
	clear(s.changed)
	return true
}
