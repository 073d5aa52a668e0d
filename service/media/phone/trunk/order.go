package trunk

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

const (
	// gapWait is how long a key waits for an earlier request. It allows for two retransmissions.
	gapWait = 2 * time.Second
	// skipWait replaces it once the other side has skipped a sequence number, as it may. It allows for one.
	skipWait = 700 * time.Millisecond
	// firstWait applies to the first request in an outgoing call, whose predecessors are unknown.
	firstWait = 200 * time.Millisecond
	// maxSequenced limits the requests that wait, and the keys that are remembered to recognize duplicates.
	maxSequenced = 64
)

// sequencer puts the other side's requests into the order of their CSeq. The network reorders them, and so does the
// library, which starts a goroutine for each. Only keys wait for their turn: an offer replaces all earlier ones, so a
// late one is refused instead (RFC 3261, section 12.2.2). It is safe for concurrent use.
type sequencer struct {
	// press gets each key once. It must not block.
	press func(key byte)

	mu        sync.Mutex
	started   bool   // next is known
	next      uint32 // all requests below have arrived, or were given up
	nextKey   uint32 // keys below are late
	lastOffer uint32
	skips     bool
	waiting   []sequenced // sorted
	pressed   []uint32    // the latest keys
	timer     *time.Timer
}

type sequenced struct {
	number   uint32
	key      byte // 0 if none
	deadline time.Time
}

// begin notes the INVITE of an incoming call.
func (s *sequencer) begin(number uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.started, s.next, s.nextKey, s.lastOffer = true, number+1, number, number
}

// add notes a request other than ACK and CANCEL, with its key or 0. It returns false for a key that comes too late.
func (s *sequencer) add(number uint32, key byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case key != 0 && number < s.nextKey:
		return slices.Contains(s.pressed, number)
	case s.started && number < s.next:
		s.deliver(sequenced{number: number, key: key})
		return true
	}
	at, duplicate := slices.BinarySearchFunc(s.waiting, number,
		func(r sequenced, number uint32) int { return cmp.Compare(r.number, number) })
	if !duplicate {
		wait := gapWait
		if !s.started {
			wait = firstWait
		} else if s.skips {
			wait = skipWait
		}
		s.waiting = slices.Insert(s.waiting, at, sequenced{number, key, time.Now().Add(wait)})
		s.release()
	}
	return true
}

// release delivers the requests whose turn has come, and sets the timer for the others. s.mu is held.
func (s *sequencer) release() {
	for len(s.waiting) > 0 {
		first := s.waiting[0]
		if !s.started || first.number != s.next {
			earliest := slices.MinFunc(s.waiting, func(a, b sequenced) int { return a.deadline.Compare(b.deadline) })
			if left := time.Until(earliest.deadline); left > 0 && len(s.waiting) <= maxSequenced {
				s.releaseAfter(left)
				return
			}
			s.skips = s.started
		}
		s.started, s.next, s.waiting = true, first.number+1, s.waiting[1:]
		s.deliver(first)
	}
}

func (s *sequencer) releaseAfter(d time.Duration) {
	if s.timer != nil {
		s.timer.Reset(d)
		return
	}
	s.timer = time.AfterFunc(d, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.release()
	})
}

func (s *sequencer) deliver(r sequenced) {
	if r.key != 0 {
		s.nextKey, s.pressed = r.number+1, append(s.pressed[max(len(s.pressed)-maxSequenced, 0):], r.number)
		s.press(r.key)
	}
}

// isLatestOffer notes an INVITE or UPDATE, unless a later one has been handled.
func (s *sequencer) isLatestOffer(number uint32) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastOffer = max(s.lastOffer, number)
	return s.lastOffer == number
}

// stop discards the waiting requests.
func (s *sequencer) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.waiting = nil; s.timer != nil {
		s.timer.Stop()
	}
}
