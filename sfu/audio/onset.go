package audio

import (
	"sync"
	"time"

	"hubbub/sfu/wire"
)

const (
	// onsetTime is how much of a speaker's audio is sent after the fact when they win a slot. It takes that long to tell
	// quiet speech from a click.
	onsetTime    = 100 * time.Millisecond
	onsetPackets = int(onsetTime/packetDuration) + 1
)

// Onset keeps the latest packets of a source that has only just begun to speak. The zero value is ready to use. It is
// safe for concurrent use.
type Onset struct {
	mu      sync.Mutex
	packets [onsetPackets]*Packet // a ring; each holds a reference
	next    int
}

// Add links a packet to those before it. It must be called for each of the source's packets, before Fanout.Distribute.
func (o *Onset) Add(p *Packet) {
	p.onset = o
	if p.VAD.Established {
		return
	}
	p.Retain()
	o.mu.Lock()
	old := o.packets[o.next]
	o.packets[o.next], o.next = p, (o.next+1)%onsetPackets
	o.mu.Unlock()
	old.release()
}

// ReplayOnset calls send for the packets of the last 100 ms that lead up to p without a gap or a silence, oldest first.
// Each one delays the voice until the receiver has caught up.
func (p *Packet) ReplayOnset(send func(*Packet)) {
	o := p.onset
	if o == nil {
		return
	}
	var found [onsetPackets]*Packet // newest first
	count := 0
	o.mu.Lock()
	for i := range onsetPackets {
		earlier := o.packets[(o.next+onsetPackets-1-i)%onsetPackets]
		if earlier != nil && earlier.precedes(p, count+1) && (earlier.VAD.Voice || earlier.VAD.Contends()) {
			earlier.Retain()
			found[count] = earlier
			count++
		}
	}
	o.mu.Unlock()
	for i := count - 1; i >= 0; i-- {
		send(found[i])
		found[i].release()
	}
}

// precedes reports whether p lies that many packets before later in the same stream, and at most onsetTime.
func (p *Packet) precedes(later *Packet, packets int) bool {
	const longest = uint32(onsetTime * wire.OpusClock / time.Second)
	return p.Position.Source == later.Position.Source && p.Position.Number+int64(packets) == later.Position.Number &&
		later.Position.Timestamp-p.Position.Timestamp <= longest && later.Arrival-p.Arrival <= 2*onsetTime
}
