package keys

import (
	"time"

	"hubbub/cmd/internal/remote"
)

// maxPortalPress is how long a press lasts without a further signal. GNOME reports no release if the modifiers have
// changed since the press (process_event in mutter's keybindings.c), and Wayland has no way to read a key's state.
const maxPortalPress = 20 * time.Second

// limitedKey is a held key whose release may never be reported.
type limitedKey struct {
	handler Handler
	action  remote.Action
	timer   *time.Timer
}

func limitKey(handler Handler, action remote.Action) limitedKey {
	timer := time.AfterFunc(maxPortalPress, func() { handler.Lost(action) })
	timer.Stop()
	return limitedKey{handler, action, timer}
}

func (k limitedKey) hold(down bool) {
	k.timer.Stop()
	k.handler.Hold(k.action, down)
	if down {
		k.timer.Reset(maxPortalPress)
	}
}

func (k limitedKey) close() {
	k.timer.Stop()
	k.handler.Lost(k.action)
}
