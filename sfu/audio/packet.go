package audio

import (
	"sync"
	"time"

	"hubbub/sfu/rewrite"
	"hubbub/sfu/speech"
	"hubbub/sfu/worker"
)

// Packet is a reference-counted audio packet in transit from its source to the workers.
type Packet struct {
	music  bool // its source is in music mode; set only for a Tap
	ingest bool // its source is a broadcast encoder; set only for a Tap

	worker.Shared
	Arrival  time.Duration
	Position rewrite.Packet
	VAD      speech.VADResult
	Level    speech.Level
	Marker   bool

	onset *Onset  // the source's; may be nil
	next  *Packet // next packet of the same batch; holds a reference
}

var packetPool = sync.Pool{New: func() any { return new(Packet) }}

// NewPacket returns a packet with one reference and a copy of payload, which must fit the buffer.
func NewPacket(payload []byte) *Packet {
	p := packetPool.Get().(*Packet)
	p.Init(payload)
	return p
}

func (p *Packet) release() {
	for p != nil && p.Unref() {
		next := p.next
		p.next, p.onset = nil, nil
		packetPool.Put(p)
		p = next
	}
}
