package line

import (
	"net/netip"
	"testing"
	"time"

	"github.com/pion/rtp"
)

// rig feeds a Line as Receive does, on a clock of its own.
type rig struct {
	*Line

	t     testing.TB
	order *reorderer
	now   time.Time
	from  netip.AddrPort
	audio []Packet
	keys  string
}

func newRig(t testing.TB, offer string) *rig {
	t.Helper()
	r := &rig{Line: answered(t, offer), t: t, now: time.Now(), from: announced}
	r.order = newReorderer(func(p Packet) { r.audio = append(r.audio, p) }, func(key byte) { r.keys += string(key) })
	return r
}

// send reports whether the packet was accepted.
func (r *rig) send(h rtp.Header, payload ...byte) bool {
	a, ok := r.read(r.now, r.from, packet(r.t, h, payload...))
	if ok {
		r.order.push(a)
	}
	return ok
}

// frame sends the nth packet of a stream, and lets 20 ms pass.
func (r *rig) frame(n int) bool {
	defer r.pass(20 * time.Millisecond)
	return r.send(rtp.Header{SequenceNumber: uint16(n), Timestamp: uint32(160 * n), SSRC: 7}, byte(n))
}

func (r *rig) pass(d time.Duration) {
	r.now = r.now.Add(d)
	r.order.release(r.now)
}
