package live

import (
	"slices"
	"sync"

	"hubbub/sfu"
)

// slotFeed notifies a session of slot assignments and wanted layers. It buffers changes while a response containing the slots is built,
// so that none overtakes the response. A nil feed, for a participant without media, is a no-op. It is safe for
// concurrent use.
type slotFeed struct {
	encoder Encoder

	mu      sync.Mutex
	seat    *Seat
	held    bool
	pending []sfu.Slot   // latest per mid, while held
	layers  []sfu.Layers // latest per source
}

// changed is the SFU's callback for reassigned slots.
func (f *slotFeed) changed(slots []sfu.Slot) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.held {
		f.notify(slots)
		return
	}
	for _, s := range slots {
		i := slices.IndexFunc(f.pending, func(w sfu.Slot) bool { return w.Mid == s.Mid })
		if i < 0 {
			f.pending = append(f.pending, s)
		} else {
			f.pending[i] = s
		}
	}
}

func (f *slotFeed) hold() {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.held = true
}

// release flushes the buffered changes to the seat, and sends later ones directly. It repeats the wanted layers,
// since a client that was disconnected has missed them.
func (f *slotFeed) release(to *Seat) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.seat, f.held = to, false
	if len(f.pending) > 0 {
		f.notify(f.pending)
		f.pending = nil
	}
	for _, l := range f.layers {
		to.client.Notify(f.encoder.Layers(l))
	}
}

// layersChanged is the SFU's callback for the layers that are wanted from the client.
func (f *slotFeed) layersChanged(layers sfu.Layers) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.layers = append(slices.DeleteFunc(f.layers, func(l sfu.Layers) bool { return l.Source == layers.Source }), layers)
	if !f.held {
		f.seat.client.Notify(f.encoder.Layers(layers))
	}
}

// exceeded is the SFU's callback for audio over the bitrate cap.
func (f *slotFeed) exceeded(maxKbps int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.seat != nil {
		f.seat.client.Notify(f.encoder.BitrateExceeded(maxKbps))
	}
}

func (f *slotFeed) notify(slots []sfu.Slot) { f.seat.client.Notify(f.encoder.Slots(slots)) }
