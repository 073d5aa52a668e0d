package testclient

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"hubbub/signaling/client"
)

// AudioFrame is a received audio frame.
type AudioFrame struct {
	client.Packet // without its payload

	Number uint32        // of the speaker's frames
	Delay  time.Duration // from send to receive
	By     int           // the listener's connection

	tag uint32
}

// Of reports whether v sent the frame.
func (s AudioFrame) Of(v *Voice) bool { return s.tag == v.tag }

// AudioSink records the audio that a client receives over all its connections.
type AudioSink struct {
	reorders func() bool

	mu       sync.Mutex
	sounds   []AudioFrame
	of       map[uint32][]int    // frame indices by voice tag
	last     map[slot]AudioFrame // with the highest sequence number
	problems []string
}

type slot struct {
	by  int
	mid string
}

// NewAudioSink returns an empty sink. An out-of-order packet is an error, unless reorders returns true when it arrives.
// reorders may be nil.
func NewAudioSink(reorders func() bool) *AudioSink {
	return &AudioSink{reorders: reorders, of: make(map[uint32][]int), last: make(map[slot]AudioFrame)}
}

// By returns the packet handler for the given connection.
func (e *AudioSink) By(connection int) func(client.Packet) {
	return func(p client.Packet) { e.hear(connection, p) }
}

func (e *AudioSink) hear(by int, p client.Packet) {
	e.mu.Lock()
	defer e.mu.Unlock()
	s := AudioFrame{By: by}
	tag, number, sent, whole := readFrame(p.Payload)
	if whole {
		s.tag, s.Number, s.Delay = tag, number, p.Arrived.Sub(sent)
	}
	if !whole || len(p.CSRC) != 1 {
		e.addProblem("a packet of %d bytes with the CSRCs %v", len(p.Payload), p.CSRC)
	}
	p.Payload = nil // owned by the client
	s.Packet = p
	id := slot{by, p.Mid}
	before, ok := e.last[id]
	switch {
	case ok && before.SSRC != p.SSRC:
		e.addProblem("slot %s: the SSRC changed from %d to %d", p.Mid, before.SSRC, p.SSRC)
		e.last[id] = s
	case !ok || int16(p.SequenceNumber-before.SequenceNumber) > 0:
		e.last[id] = s
	case e.reorders == nil || !e.reorders() || !e.isOvertaken(s, before):
		e.addProblem("slot %s: sequence number %d after %d", p.Mid, p.SequenceNumber, before.SequenceNumber)
	}
	e.of[s.tag] = append(e.of[s.tag], len(e.sounds))
	e.sounds = append(e.sounds, s)
}

// isOvertaken reports whether a frame was merely reordered: it is no duplicate, and its sequence number matches its
// frame number. The server forwards packets in arrival order.
func (e *AudioSink) isOvertaken(s, by AudioFrame) bool {
	return s.tag == by.tag && by.Number-s.Number == uint32(by.SequenceNumber-s.SequenceNumber) &&
		!slices.ContainsFunc(
			e.of[s.tag],
			func(i int) bool { return e.sounds[i].By == s.By && e.sounds[i].Number == s.Number },
		)
}

func (e *AudioSink) addProblem(format string, args ...any) {
	if len(e.problems) < 20 {
		e.problems = append(e.problems, fmt.Sprintf(format, args...))
	}
}

// Count returns the number of frames received.
func (e *AudioSink) Count() int { return len(e.From(0)) }

// From returns the frames from index i on.
func (e *AudioSink) From(i int) []AudioFrame {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.sounds[i:len(e.sounds):len(e.sounds)]
}

// Heard returns the frames of v, starting at index i of all frames.
func (e *AudioSink) Heard(v *Voice, i int) []AudioFrame {
	e.mu.Lock()
	defer e.mu.Unlock()
	indices := e.of[v.tag]
	first, _ := slices.BinarySearch(indices, i)
	heard := make([]AudioFrame, 0, len(indices)-first)
	for _, at := range indices[first:] {
		heard = append(heard, e.sounds[at])
	}
	return heard
}

// HeardFrom returns the frames of a voice from a number on.
func (e *AudioSink) HeardFrom(v *Voice, first uint32) []AudioFrame {
	return slices.DeleteFunc(e.Heard(v, 0), func(s AudioFrame) bool { return s.Number < first })
}

// HeardSince reports whether a frame of v arrived after moment.
func (e *AudioSink) HeardSince(v *Voice, moment time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	indices := e.of[v.tag]
	return len(indices) > 0 && e.sounds[indices[len(indices)-1]].Arrived.After(moment)
}

// HeardBy reports whether a connection received any audio.
func (e *AudioSink) HeardBy(connection int) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	for id := range e.last {
		if id.by == connection {
			return true
		}
	}
	return false
}

// Duplicates counts the frames of a voice received more than once on one connection.
func (e *AudioSink) Duplicates(v *Voice) (again int) {
	type frame struct {
		number uint32
		by     int
	}
	known := make(map[frame]bool)
	for _, s := range e.Heard(v, 0) {
		if known[frame{s.Number, s.By}] {
			again++
		}
		known[frame{s.Number, s.By}] = true
	}
	return again
}

// Silence returns the longest gap in v's audio between from and to, measured from when the next frame was due until one
// arrived. Sender delays are excluded.
func (e *AudioSink) Silence(v *Voice, from, to time.Time) (longest time.Duration, began time.Time) {
	heard, sent := e.Heard(v, 0), v.times() // in this order, so that sent covers heard
	due := from
	until := func(end time.Time) {
		if d := end.Sub(due); d > longest {
			longest, began = d, due
		}
	}
	newest := uint32(0)
	for _, s := range heard {
		if s.Number <= newest {
			continue // duplicate from another connection
		}
		newest = s.Number
		if s.Arrived.After(to) {
			break
		}
		if s.Arrived.After(from) {
			until(s.Arrived)
		}
		due = to
		if int(s.Number) < len(sent) { // sent[number] is the frame after it
			due = sent[s.Number].Add(s.Arrived.Sub(sent[s.Number-1]))
		}
		if due.Before(from) {
			due = from
		}
	}
	until(to)
	return longest, began
}

// Loss returns the duration of the longest run of frames of v that were sent between two moments
// and never arrived. Frames that a busy machine delays count in Silence, not here. Frames after the
// last arrival may still be on their way, and do not count.
func (e *AudioSink) Loss(v *Voice, from, to time.Time) (longest time.Duration, began time.Time) {
	var numbers []uint32
	for _, s := range e.Heard(v, 0) {
		numbers = append(numbers, s.Number)
	}
	slices.Sort(numbers)
	sent := v.times()
	next := uint32(1)
	for _, number := range numbers {
		var missing time.Duration
		for ; next < number; next++ {
			if at := sent[next-1]; !at.Before(from) && !at.After(to) {
				missing += FrameTime
			}
		}
		if missing > longest {
			longest, began = missing, sent[number-1].Add(-missing)
		}
		next = number + 1
	}
	return longest, began
}

// WantNoErrors fails the test for each invalid packet received.
func (e *AudioSink) WantNoErrors(t testing.TB, whose string) {
	t.Helper()
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, p := range e.problems {
		t.Errorf("%s received %s", whose, p)
	}
}

// LongestDelay returns the maximum delay of the frames. RTP timestamps follow the arrival time at the server, so they
// may deviate from the wall clock by this much.
func LongestDelay(sounds []AudioFrame) (longest time.Duration) {
	for _, s := range sounds {
		longest = max(longest, s.Delay)
	}
	return longest
}
