package roomcatalog

import (
	"slices"
	"time"

	"hubbub/internal/task"
)

const (
	// suspensionInterval is how often suspensions are checked while there are any, since a timeout ends unannounced.
	suspensionInterval = time.Second
	// suspensionPause limits how often the whole catalog is scanned.
	suspensionPause = 200 * time.Millisecond
)

// suspensionLoop has the room list follow the suspension of hosts. The access policy does not wait for it.
func (r *loader) suspensionLoop() {
	var again <-chan time.Time
	for {
		select {
		case <-r.restricted:
		case <-again:
		case <-r.ctx.Done():
			return
		}
		again = nil
		if r.markSuspended() {
			again = time.After(suspensionInterval)
		}
		_ = task.Sleep(r.ctx, suspensionPause) // the loop ends with the context
	}
}

// suspendedHosts returns the sorted users whose host role in a room is suspended.
func (r *loader) suspendedHosts(e *entry) (users []string) {
	for user, d := range e.people {
		if d.Role == roleHost {
			users = append(users, user)
		}
	}
	for _, g := range e.groups {
		if g.issuer != "" {
			users = append(users, g.members...)
		}
	}
	users = slices.DeleteFunc(users, func(user string) bool { return !r.isSuspended(e, user) })
	slices.Sort(users)
	return slices.Compact(users)
}

// markSuspended updates entry.suspended, and reports whether any host is suspended.
func (r *loader) markSuspended() (found bool) {
	changed := make(map[int64][]string)
	for key, e := range r.current.Load().byKey {
		users := r.suspendedHosts(e)
		found = found || len(users) > 0
		if !slices.Equal(users, e.suspended) {
			changed[key] = users
		}
	}
	if len(changed) == 0 {
		return found
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	next := newCatalogBuilder(r.current.Load())
	for key, users := range changed {
		if next.byKey[key] != nil {
			next.modify(key).suspended = users
		}
	}
	r.current.Store(&next.catalog)
	r.cfg.Changed() // a suspension can end with a timeout, which nothing else announces
	return found
}
