package client

import (
	"bytes"
	"slices"
	"sync"
	"time"
)

const (
	// duplicateWindow is how much later a notification may arrive on a session's other connection.
	duplicateWindow = 2 * time.Second
	// maxUnmatched limits the notifications that are remembered for that.
	maxUnmatched = 256
)

// relay passes the notifications of a session's connections to the program, one at a time. While two
// connections overlap the server notifies both, and relay drops the second copy.
type relay struct {
	deliver func(Notification)

	mu          sync.Mutex
	overlapping bool
	unmatched   []relayed // oldest first
}

type relayed struct {
	Notification

	conn *sessionConn
	at   time.Time
}

func (r *relay) startOverlap() { r.setOverlapping(true) }
func (r *relay) endOverlap()   { r.setOverlapping(false) }

func (r *relay) setOverlapping(overlapping bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.overlapping = overlapping
}

func (r *relay) forward(conn *sessionConn, n Notification) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unmatched = slices.DeleteFunc(r.unmatched,
		func(seen relayed) bool { return time.Since(seen.at) > duplicateWindow })
	original := slices.IndexFunc(r.unmatched, func(seen relayed) bool {
		return seen.conn != conn && seen.Method == n.Method && bytes.Equal(seen.Params, n.Params)
	})
	if original >= 0 {
		r.unmatched = slices.Delete(r.unmatched, original, original+1)
		return
	}
	if r.overlapping {
		r.unmatched = append(r.unmatched[max(0, len(r.unmatched)-maxUnmatched+1):], relayed{n, conn, time.Now()})
	}
	r.deliver(n)
}
