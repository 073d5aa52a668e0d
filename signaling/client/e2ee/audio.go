package e2ee

import (
	"errors"
	"fmt"

	packets "hubbub/sfu/opus"
)

const (
	// frameCountCode masks the low bits of a TOC byte (RFC 6716, section 3.1).
	frameCountCode = 0b11
	// audioKeyIDs is the number of key IDs of the sources microphone and screen audio.
	audioKeyIDs = 2 << 16
	// epochsAhead is how far an unknown epoch may be ahead of the newest to count as being on its way.
	epochsAhead = 16
	windowSize  = 512
)

// Errors of audio packets.
var (
	// ErrNoKey means that the packet's key has not been agreed yet.
	ErrNoKey = errors.New("the encryption key is not available yet")
	// ErrUndecryptable means that a packet is malformed, forged, replayed, or of an epoch that we have no key for.
	ErrUndecryptable = errors.New("the packet cannot be decrypted")
)

// EncryptAudio encrypts an Opus packet of the microphone. It fails with [ErrNoKey], or if the packet is not Opus of a
// duration that the format has.
func (g *Group) EncryptAudio(packet []byte) ([]byte, error) {
	toc, err := singleFrameTOC(packet)
	if err != nil {
		return nil, err
	}
	if g.sending == nil {
		return nil, ErrNoKey
	}
	h := header{keyID: uint64(g.sending.index)<<8 | uint64(byte(g.sending.number)), counter: g.counter}
	g.counter++
	return append([]byte{toc}, g.sending.key(h.keyID).seal(h, []byte{toc}, packet)...), nil
}

// singleFrameTOC returns the TOC byte of a one-frame packet that is as long as this one.
func singleFrameTOC(packet []byte) (byte, error) {
	const millisecond = 48
	p, ok := packets.Parse(packet)
	if !ok {
		return 0, errors.New("an encrypted room takes only valid Opus packets")
	}
	frames := 0
	for range p.Frames {
		frames++
	}
	if frames == 1 {
		return packet[0] &^ frameCountCode, nil
	}
	configuration, ok := map[uint32]byte{5 * millisecond: 17, 10 * millisecond: 0, 20 * millisecond: 1, 40 * millisecond: 2, 60 * millisecond: 3}[p.Duration()]
	if !ok {
		return 0, fmt.Errorf("an encrypted room takes no Opus packets of %d ms: encode with 20 ms",
			p.Duration()/millisecond)
	}
	return configuration << 3, nil
}

// Replay detects replayed packets on one PeerConnection. The zero value is ready to use.
type Replay struct {
	windows map[*knownEpoch]map[uint64]*window
}

// window remembers the recent counters of one key (RFC 9605, section 9.3).
type window struct {
	highest uint64
	seen    [windowSize]uint64 // counter + 1
}

// accept records an authenticated frame, and reports whether it is new.
func (r *Replay) accept(e *knownEpoch, h header) bool {
	if r.windows[e] == nil {
		kept := map[*knownEpoch]map[uint64]*window{e: {}}
		for other, windows := range r.windows {
			if !other.expired {
				kept[other] = windows
			}
		}
		r.windows = kept
	}
	w := r.windows[e][h.keyID]
	if w == nil {
		w = new(window)
		r.windows[e][h.keyID] = w
	}
	if h.counter+windowSize <= w.highest || w.seen[h.counter%windowSize] == h.counter+1 {
		return false
	}
	w.seen[h.counter%windowSize], w.highest = h.counter+1, max(w.highest, h.counter)
	return true
}

// DecryptAudio decrypts a packet that the server may have padded or merged, and returns one Opus packet. It fails with
// [ErrUndecryptable], or with [ErrNoKey] if a later Update may bring the key.
func (g *Group) DecryptAudio(replay *Replay, packet []byte) ([]byte, error) {
	outer, ok := packets.Parse(packet)
	if !ok {
		return nil, ErrUndecryptable
	}
	for frame := range outer.Frames {
		h, size := parseHeader(frame)
		switch {
		case size == 0 || h.keyID >= audioKeyIDs:
			return nil, ErrUndecryptable
		case g.epochOf(h.keyID) != nil:
		case len(g.epochs) == 0 || byte(h.keyID)-byte(g.epochs[len(g.epochs)-1].number) <= epochsAhead:
			return nil, ErrNoKey
		default:
			return nil, ErrUndecryptable
		}
	}
	var joined []byte
	for frame := range outer.Frames {
		h, _ := parseHeader(frame)
		e := g.epochOf(h.keyID)
		part, ok := e.key(h.keyID).open([]byte{packet[0] &^ frameCountCode}, frame)
		if !ok || !replay.accept(e, h) {
			return nil, ErrUndecryptable
		}
		joined = join(joined, part)
	}
	return joined, nil
}

// join merges two consecutive packets. If that is impossible, as after a change of mode, it returns the first.
func join(first, second []byte) []byte {
	if first == nil {
		return second
	}
	const sizeFields = 128
	a, okA := packets.Parse(first)
	b, okB := packets.Parse(second)
	if !okA || !okB {
		return first
	}
	if merged, ok := packets.AppendMerged(make([]byte, 0, len(first)+len(second)+sizeFields), &a, &b); ok {
		return merged
	}
	return first
}
