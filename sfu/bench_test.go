package sfu

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"hubbub/test/helpers/wait"
)

// BenchmarkForwardOnWire counts allocations, which must be zero, from a real socket through decryption, routing and
// encryption to ten receivers' sockets. `make bench` measures the CPU time.
func BenchmarkForwardOnWire(b *testing.B) {
	const receivers = 10
	s, speaker := newAudience(b, Config{Slots: 3, Workers: 1}, receivers)
	out := &s.workers[0].Counters.PacketsOut
	before := out.Load()
	packets := uint64(0)
	payload := [80]byte{voice20}
	b.ReportAllocs()
	for b.Loop() {
		packets++
		if packets%1000 == 0 {
			s.workers[0].Port.Gate.Tick() // avoids the flood limit
		}
		speaker.Speak(payload[:], 20, true)
		for begin := time.Now(); out.Load() < before+packets*receivers; runtime.Gosched() {
			if time.Since(begin) > wait.Timeout {
				b.Fatal("a packet was lost")
			}
		}
	}
}

// newAudience returns a room with one speaker and receivers that use no CPU.
func newAudience(b *testing.B, cfg Config, receivers int) (*SFU, *lightClient) {
	s, r := newTestRoom(b, cfg)
	speaker := newLightClient(b, "speaker", nil)
	speaker.join(s, r, 0, Attachment{CSRC: 1, Publishing: true})
	for i := range receivers {
		c := newLightClient(b, fmt.Sprint("r", i), nil)
		c.join(s, r, cfg.Slots, Attachment{CSRC: uint32(i + 2)})
		c.GoDeaf()
	}
	return s, speaker
}
