package keylink

import (
	"slices"
	"sync"
)

// maxKnown is how many keys are guarded. The least recently registered is dropped first.
const maxKnown = 100

// known is shared by all clients of the process, since any of them could send a key that another one uses.
var known struct {
	mu   sync.Mutex
	keys []string // replaced on each change
}

// Guard adds a room key to [Known].
func Guard(key string) {
	if len(key) != keyCharacters || keyPrefix(key) != key {
		return
	}
	known.mu.Lock()
	defer known.mu.Unlock()
	keys := append(slices.DeleteFunc(slices.Clone(known.keys), func(k string) bool { return k == key }), key)
	known.keys = keys[max(0, len(keys)-maxKnown):]
}

// Known returns the keys that this process has used, for [Contains]. The caller must not modify them.
func Known() []string {
	known.mu.Lock()
	defer known.mu.Unlock()
	return known.keys
}
