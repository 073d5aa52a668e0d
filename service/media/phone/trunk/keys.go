package trunk

import (
	"slices"
	"sync"
	"time"
)

const (
	// maxKeys limits the keys that wait to be handled.
	maxKeys = 64
	// maxKeyLag is how much later a key's copy may arrive by another method. Linphone's console sends the INFO
	// requests for a PIN after all its events.
	maxKeyLag = 15 * time.Second
)

// keyMethods is a set of the ways in which keys arrive.
type keyMethods uint8

const (
	keyByEvent keyMethods = 1 << iota
	keyByInfo
	keyByTone
)

// keypress is a key that has been delivered.
type keypress struct {
	key    byte
	at     time.Time
	passed keyMethods // that have brought it, or a later key
}

// keypad merges the keys that arrive by RTP events, by INFO and as tones. Some trunks send each key in several ways. It
// is safe for concurrent use.
type keypad struct {
	keys chan byte

	mu       sync.Mutex
	recent   []keypress
	signaled keyMethods // other than tones, by which keys have arrived
}

// press takes a key from an RTP event or an INFO request.
func (k *keypad) press(key byte, byInfo bool) {
	method := keyByEvent
	if byInfo {
		method = keyByInfo
	}
	k.merge(time.Now(), key, method)
}

// PressTone takes a key that was detected in the audio.
func (c *Call) PressTone(key byte) { c.keypad.merge(time.Now(), key, keyByTone) }

// endEvents notes that the other side has withdrawn telephone-event, as after a transfer.
func (k *keypad) endEvents() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.signaled, k.recent = k.signaled&^keyByEvent, nil
}

// merge delivers a key unless another method has. Once a phone has shown that it signals its keys, tones do not count:
// they may be the room's echo, with which others could unmute the caller.
func (k *keypad) merge(now time.Time, key byte, method keyMethods) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if method == keyByTone && k.signaled != 0 {
		return
	}
	k.signaled |= method &^ keyByTone
	k.recent = slices.DeleteFunc(k.recent[max(len(k.recent)-maxKeys, 0):],
		func(p keypress) bool { return now.Sub(p.at) > maxKeyLag })
	for i := range k.recent {
		p := &k.recent[i]
		isCopy := p.key == key && p.passed&method == 0
		if p.passed |= method; isCopy {
			return
		}
	}
	k.recent = append(k.recent, keypress{key, now, method})
	select {
	case k.keys <- key:
	default:
	}
}
