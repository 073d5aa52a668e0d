package e2ee

import (
	"maps"
	"slices"
	"time"
)

const (
	windowSize = 512
	// handoverOverlap is the time within which a second connection may deliver a frame again, as both do during a
	// handover.
	handoverOverlap = 2 * time.Second
	maxWindows      = 1024
)

// Replay identifies one PeerConnection to the replay protection of a [Group], which spans all of them. The zero value
// is ready to use.
type Replay struct {
	connection uint64
}

// stream is one source of one member. Like its counter, it spans epochs.
type stream struct {
	sender memberID
	source uint64
}

// window remembers the recent counters of a stream (RFC 9605, section 9.3).
type window struct {
	highest uint64
	usedAt  time.Time
	seen    [windowSize]delivery
}

type delivery struct {
	next       uint64 // the counter + 1
	connection uint64
	copyUntil  time.Time // until when another connection may deliver it once more
}

type replayWindows struct {
	connections uint64
	windows     map[stream]*window
}

// accept records an authenticated frame, and reports whether it is new.
func (r *replayWindows) accept(now time.Time, on *Replay, s stream, counter uint64) bool {
	if on.connection == 0 {
		r.connections++
		on.connection = r.connections
	}
	w := r.window(s)
	w.usedAt = now
	d := &w.seen[counter%windowSize]
	switch {
	case counter+windowSize <= w.highest:
		return false
	case d.next != counter+1:
		*d, w.highest = delivery{counter + 1, on.connection, now.Add(handoverOverlap)}, max(w.highest, counter)
		return true
	case d.connection == on.connection || !now.Before(d.copyUntil):
		return false
	}
	d.copyUntil = time.Time{}
	return true
}

func (r *replayWindows) window(s stream) *window {
	if w := r.windows[s]; w != nil {
		return w
	}
	if r.windows == nil {
		r.windows = make(map[stream]*window)
	}
	if len(r.windows) == maxWindows {
		delete(r.windows, slices.MinFunc(slices.Collect(maps.Keys(r.windows)),
			func(a, b stream) int { return r.windows[a].usedAt.Compare(r.windows[b].usedAt) }))
	}
	r.windows[s] = new(window)
	return r.windows[s]
}
