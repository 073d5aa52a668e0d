package replica

import "slices"

// Limits of the log tail retained for lagging nodes. They cover the entries in flight when an owner dies or a link
// drops. A node further behind gets a snapshot.
const (
	logLength = 256
	logBytes  = 128 << 10 // as Entry.size counts them
)

// ring is the contiguous tail of the log, oldest first.
type ring struct {
	entries []Entry
	bytes   int // of all entries
}

func (l *ring) add(e Entry) {
	l.entries = append(l.entries, e)
	l.bytes += e.size()
	if len(l.entries) > 2*logLength || l.bytes > 2*logBytes {
		l.trim(logBytes) // halve it, to amortize the copying
	}
}

// trim evicts the oldest entries down to bytes and logLength.
func (l *ring) trim(bytes int) {
	drop := 0
	for len(l.entries)-drop > logLength || l.bytes > bytes {
		l.bytes -= l.entries[drop].size()
		drop++
	}
	l.entries = slices.Delete(l.entries, 0, drop)
}

// size estimates an entry's memory in bytes: fixed overhead plus client-supplied text.
func (e *Entry) size() int {
	n := 512 + len(e.Command.Text)
	if keys := e.Command.Keys; keys != nil {
		n += len(keys.Commit)
	}
	if change := e.Command.Change; change != nil && change.Attributes != nil {
		for name, value := range *change.Attributes {
			n += len(name) + len(value)
		}
	}
	return n
}

func (l *ring) clone() ring { return ring{entries: slices.Clone(l.entries), bytes: l.bytes} }

// Since returns the entries after p, oldest first. It returns false if p has been evicted or is not in this log,
// because the other replica has diverged or is empty.
func (r *Replica) Since(p Position) ([]Entry, bool) {
	if p == r.position {
		return nil, true
	}
	entries := r.log.entries
	i := slices.IndexFunc(entries, func(e Entry) bool { return e.Position == p })
	if i < 0 {
		return nil, false
	}
	return slices.Clone(entries[i+1:]), true
}
