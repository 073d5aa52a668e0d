package trunk

import (
	"sync"
	"time"
)

const (
	// maxKeys limits the keys that wait to be handled.
	maxKeys = 32
	// keyMethodHold is how long the other DTMF method is ignored, since some trunks send each key both ways.
	keyMethodHold = 3 * time.Second
)

// keypad merges the keys that arrive by RTP and by INFO. It is safe for concurrent use.
type keypad struct {
	keys chan byte

	mu     sync.Mutex
	byInfo bool
	at     time.Time
}

func (k *keypad) press(key byte, byInfo bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if byInfo != k.byInfo && time.Since(k.at) < keyMethodHold {
		return
	}
	k.byInfo, k.at = byInfo, time.Now()
	select {
	case k.keys <- key:
	default:
	}
}
