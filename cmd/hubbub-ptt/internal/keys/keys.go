// Package keys watches global keys and mouse buttons.
//
// On Windows and X11 it polls the state of the chosen keys. Unlike a hotkey registration, that leaves the key to the
// game, ignores which other keys are held, and cannot miss a release. Unlike a keyboard hook, it receives no keystrokes.
package keys

import (
	"context"
	"slices"
	"strings"
	"time"

	"hubbub/cmd/internal/remote"
)

const (
	pollInterval = 8 * time.Millisecond
	// stallTimeout is how long a device may block before its keys count as released.
	stallTimeout = time.Second
)

// Escape is the name of the Escape key on every device.
const Escape = "Esc"

// Key is a key or mouse button, in the numbering of its device.
type Key uint16

// Binding is the keys that must all be down.
type Binding []Key

// Bindings has the keys of press, whisper, mute and deafen.
type Bindings map[remote.Action]Binding

// Device is the keyboard and the mouse. It stays open until the process ends.
type Device interface {
	// Keys returns what can be bound, which excludes the left and right mouse buttons and the wheel.
	Keys() []Key
	// Down returns those of the given keys that are down, in their order.
	Down(among []Key) ([]Key, error)
	Name(Key) string
}

// Handler receives what the keys mean. Its methods must be safe for concurrent use, and not block.
type Handler interface {
	// Hold reports the state of the key of remote.Press or remote.Whisper, also if it has not changed.
	Hold(action remote.Action, down bool)
	// Lost reports that the state of such a key is no longer known.
	Lost(action remote.Action)
	Toggle(remote.Action)
}

// Within reports whether all keys of a binding are among the others. An empty binding never is.
func (b Binding) Within(others []Key) bool {
	return len(b) > 0 && !slices.ContainsFunc(b, func(k Key) bool { return !slices.Contains(others, k) })
}

// Name returns a text such as "Left Ctrl + M".
func (b Binding) Name(device Device) string {
	names := make([]string, len(b))
	for i, k := range b {
		names[i] = device.Name(k)
	}
	return strings.Join(names, " + ")
}

// Watch reads the bound keys until ctx ends or the device fails.
func Watch(ctx context.Context, device Device, bindings Bindings, handler Handler) error {
	lose := func() {
		handler.Lost(remote.Press)
		handler.Lost(remote.Whisper)
	}
	defer lose()
	stalled := time.AfterFunc(stallTimeout, lose)
	defer stalled.Stop()
	bound := slices.Concat(
		bindings[remote.Press], bindings[remote.Whisper], bindings[remote.Mute], bindings[remote.Deafen],
	)
	before := bound // a key that is down at the start toggles nothing
	return poll(ctx, device, bound, func(down []Key) bool {
		stalled.Reset(stallTimeout)
		handler.Hold(remote.Whisper, bindings[remote.Whisper].Within(down))
		handler.Hold(remote.Press, bindings[remote.Press].Within(down))
		for _, action := range []remote.Action{remote.Mute, remote.Deafen} {
			if bindings[action].Within(down) && !bindings[action].Within(before) {
				handler.Toggle(action)
			}
		}
		before = down
		return true
	})
}

// Capture returns the next key or combination, once it is released. It is the only function that reads all keys. It
// ignores keys that are down already, such as Enter. progress gets the keys so far, at first none.
func Capture(ctx context.Context, device Device, progress func(Binding)) (chosen Binding, err error) {
	before, err := device.Down(device.Keys())
	if err != nil {
		return nil, err
	}
	progress(nil)
	err = poll(ctx, device, device.Keys(), func(down []Key) bool {
		for _, k := range down {
			if !slices.Contains(before, k) && !slices.Contains(chosen, k) {
				chosen = append(chosen, k)
				progress(chosen)
			}
		}
		before = down
		return len(chosen) == 0 || slices.ContainsFunc(chosen, func(k Key) bool { return slices.Contains(down, k) })
	})
	return chosen, err
}

// poll reports which of the keys are down until next returns false.
func poll(ctx context.Context, device Device, among []Key, next func(down []Key) bool) error {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for {
		down, err := device.Down(among)
		if err != nil || !next(down) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}
