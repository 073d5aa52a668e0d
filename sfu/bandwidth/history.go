package bandwidth

import "time"

const (
	// Sent packets are retained at least this long, up to maxHistory. A subscriber gets fewer than 3,000 per second.
	historyDuration = 2 * time.Second
	minHistory      = 1 << 8
	maxHistory      = 1 << 13
)

type packetState uint8

const (
	unsent packetState = iota
	inFlight
	lost // reported missing; later feedback may correct this
	received
)

// sentPacket holds what is needed to process a packet's feedback.
type sentPacket struct {
	at     time.Duration
	probe  uint32
	bytes  int32
	number uint16
	state  packetState
	audio  bool
}

// history is a ring buffer of sent packets, indexed by sequence number. It grows with the packet rate.
type history struct{ packets []sentPacket }

func newHistory() history { return history{packets: make([]sentPacket, minHistory)} }

func (h *history) add(p sentPacket) {
	slot := h.slot(p.number)
	if slot.state != unsent && p.at-slot.at < historyDuration && len(h.packets) < maxHistory {
		h.grow()
		slot = h.slot(p.number)
	}
	*slot = p
}

func (h *history) slot(number uint16) *sentPacket { return &h.packets[int(number)&(len(h.packets)-1)] }

func (h *history) grow() {
	old := h.packets
	h.packets = make([]sentPacket, 2*len(old))
	for i := range old {
		if p := &old[i]; p.state != unsent {
			*h.slot(p.number) = *p
		}
	}
}

// find returns a packet by sequence number, or nil if it was never sent or has been evicted.
func (h *history) find(number uint16) *sentPacket {
	if p := h.slot(number); p.state != unsent && p.number == number {
		return p
	}
	return nil
}

// bytesAfter returns the size of the packets that were sent after the one with that number.
func (h *history) bytesAfter(number uint16) (bytes int) {
	for p := h.find(number + 1); p != nil; p = h.find(p.number + 1) {
		bytes += int(p.bytes)
	}
	return bytes
}
