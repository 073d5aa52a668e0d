package video

import (
	"sync"

	"hubbub/sfu/video/encoding"
	"hubbub/sfu/worker"
)

// Packet is a reference-counted video packet. It is immutable after Fanout.Distribute.
type Packet struct {
	worker.Shared
	// Captured is the arrival time, on the workers' clock, of audio captured with this frame, for A/V sync. Without
	// sender reports it is the packet's arrival time.
	encoding.Packet
	Layer uint8
	// Orientation is the one byte of the video-orientation extension (3GPP TS 26.114, section
	// 7.4.5), Oriented says whether the packet had one.
	Orientation uint8
	Oriented    bool

	gop       *gop // the cache that has the packet, or nil
	gopNumber uint64
}

var packetPool = sync.Pool{New: func() any { return new(Packet) }}

// NewPacket returns a packet with a copy of the payload, which must fit, and one reference.
// Everything else is zero.
func NewPacket(payload []byte) *Packet {
	p := packetPool.Get().(*Packet)
	p.Init(payload)
	return p
}

// Release drops a reference. The last one returns the packet to the pool.
func (p *Packet) Release() {
	if p.Unref() {
		p.Packet, p.Layer, p.Orientation, p.Oriented = encoding.Packet{}, 0, 0, false
		p.gop, p.gopNumber = nil, 0
		packetPool.Put(p)
	}
}
