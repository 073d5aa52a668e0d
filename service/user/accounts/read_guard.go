package accounts

import "sync"

// readGuard keeps a stale database read from overwriting a newer one. The zero value is ready to use. It is safe for
// concurrent use.
type readGuard struct {
	mu         sync.Mutex
	generation uint64
}

// invalidate marks in-flight reads as stale.
func (r *readGuard) invalidate() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.generation++
}

// do calls read and then apply, serialized with all other applies. It rereads if invalidate was called in between, and
// returns read's error.
func (r *readGuard) do(read func() error, apply func()) error {
	for {
		r.mu.Lock()
		asOf := r.generation
		r.mu.Unlock()
		if err := read(); err != nil {
			return err
		}
		if r.applyIf(asOf, apply) {
			return nil
		}
	}
}

// applyIf returns false if the generation has changed since asOf.
func (r *readGuard) applyIf(asOf uint64, apply func()) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.generation != asOf {
		return false
	}
	apply()
	return true
}
