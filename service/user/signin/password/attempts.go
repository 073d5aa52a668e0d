package password

import (
	"net/netip"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
)

const (
	freeAttempts   = 5 // before backoff starts
	initialBackoff = time.Second
	maxBackoff     = 15 * time.Minute
	// maxBackoffUnknown applies to clients with an unknown address, who all share one backoff.
	maxBackoffUnknown = 5 * time.Second
	resetAfter        = time.Hour // since the last attempt
	// maxEntries limits the tracked pairs of login and address. Each takes about 200 bytes.
	maxEntries = 50_000
)

// Attempts applies exponential backoff to password guessing. It is keyed by login and network together, so it delays
// neither the same login elsewhere nor other logins at the same address. It is safe for concurrent use.
type Attempts struct {
	mu      sync.Mutex
	entries *lru.Cache[attemptKey, attempts]
}

type attemptKey struct {
	login   string
	network netip.Prefix
}

type attempts struct {
	count int
	last  time.Time
	next  time.Time // earliest next attempt
}

// NewAttempts returns an empty Attempts.
func NewAttempts() *Attempts {
	made, _ := lru.New[attemptKey, attempts](maxEntries) // fails only for sizes below 1
	return &Attempts{entries: made}
}

// Begin counts an attempt and returns 0, or returns the remaining backoff. Counting up front covers concurrent
// attempts; Succeeded resets the count.
func (a *Attempts) Begin(now time.Time, login string, network netip.Prefix) (wait time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	key := attemptKey{login, network}
	made, _ := a.entries.Get(key)
	if now.Sub(made.last) > resetAfter {
		made = attempts{}
	}
	if now.Before(made.next) {
		return made.next.Sub(now)
	}
	made.count++
	made.last = now
	if over := made.count - freeAttempts; over >= 0 {
		made.next = now.Add(backoff(over, network.IsValid()))
	}
	a.entries.Add(key, made)
	return 0
}

// backoff returns a delay that doubles with each attempt.
func backoff(over int, known bool) time.Duration {
	limit := maxBackoff
	if !known {
		limit = maxBackoffUnknown
	}
	if over > 20 { // past maxBackoff; avoids overflowing the shift
		return limit
	}
	return min(initialBackoff<<over, limit)
}

// Succeeded resets the backoff after a correct password.
func (a *Attempts) Succeeded(login string, network netip.Prefix) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.entries.Remove(attemptKey{login, network})
}
