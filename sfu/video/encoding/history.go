package encoding

import "time"

// initialHistory is the number of entries with which a History starts.
const initialHistory = 32

// History is a slot's retransmission buffer for NACKs (RFC 4585). T is the caller's per-packet data, typically a
// reference to a shared buffer. It is not safe for concurrent use.
type History[T any] struct {
	entries []sentPacket[T] // grows up to size
	size    int
	release func(T)
}

type sentPacket[T any] struct {
	out      Out
	packet   T
	kept     bool
	resent   bool
	resentAt time.Duration
}

// NewHistory returns a History of the last size packets. size is a power of two up to 32,768.
// release is called once for each packet, when a newer one takes its place or Clear is called. It
// may be nil.
func NewHistory[T any](size int, release func(T)) *History[T] {
	if size <= 0 || size > 1<<15 || size&(size-1) != 0 {
		panic("video: the size of a History must be a power of two up to 32768")
	}
	if release == nil {
		release = func(T) {}
	}
	return &History[T]{entries: make([]sentPacket[T], min(size, initialHistory)), size: size, release: release}
}

// Put stores a packet sent as out, by sequence number. A packet older than the buffer is released immediately.
func (h *History[T]) Put(out Out, packet T) {
	e := h.entry(out.Number)
	for e.kept && e.out.Number != out.Number && len(h.entries) < h.size {
		h.grow()
		e = h.entry(out.Number)
	}
	if e.kept {
		if int16(out.Number-e.out.Number) < 0 {
			h.release(packet)
			return
		}
		h.release(e.packet)
	}
	*e = sentPacket[T]{out: out, packet: packet, kept: true}
}

func (h *History[T]) entry(number uint16) *sentPacket[T] {
	return &h.entries[int(number)&(len(h.entries)-1)]
}

func (h *History[T]) grow() {
	old := h.entries
	h.entries = make([]sentPacket[T], 2*len(old))
	for _, e := range old {
		if e.kept {
			*h.entry(e.out.Number) = e
		}
	}
}

// Get returns a packet for retransmission. ok is false if it was evicted, never sent, or already retransmitted within
// rtt (0 if unknown), which the NACK could not have accounted for.
func (h *History[T]) Get(now time.Duration, number uint16, rtt time.Duration) (out Out, packet T, ok bool) {
	e := h.entry(number)
	if !e.kept || e.out.Number != number || e.resent && now-e.resentAt < rtt {
		return Out{}, packet, false
	}
	e.resent, e.resentAt = true, now
	return e.out, e.packet, true
}

// Release releases the packet with a sequence number, if it is stored and unneeded approves.
func (h *History[T]) Release(number uint16, unneeded func(T) bool) {
	if e := h.entry(number); e.kept && e.out.Number == number && unneeded(e.packet) {
		h.release(e.packet)
		*e = sentPacket[T]{}
	}
}

// Clear releases all packets.
func (h *History[T]) Clear() {
	for i := range h.entries {
		if h.entries[i].kept {
			h.release(h.entries[i].packet)
		}
		h.entries[i] = sentPacket[T]{}
	}
}
