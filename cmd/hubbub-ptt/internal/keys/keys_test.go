package keys

import (
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/remote"
)

// keyboard is a Device whose Down blocks until the test gives it a state, and a Handler that records.
type keyboard struct {
	Device

	states chan []Key

	mu      sync.Mutex
	read    []Key
	held    bool
	toggles []remote.Action
}

var errUnplugged = errors.New("unplugged")

func (*keyboard) Keys() []Key { return []Key{1, 2, 3, 4, 5} }

func (k *keyboard) Down(among []Key) ([]Key, error) {
	state, open := <-k.states
	if !open {
		return nil, errUnplugged
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.read = append(k.read, among...)
	return slices.DeleteFunc(slices.Clone(among), func(key Key) bool { return !slices.Contains(state, key) }), nil
}

func (k *keyboard) Hold(action remote.Action, down bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if action == remote.Press {
		k.held = down
	}
}

func (k *keyboard) Lost(action remote.Action) { k.Hold(action, false) }

func (k *keyboard) Toggle(action remote.Action) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.toggles = append(k.toggles, action)
}

func (k *keyboard) isHeld() bool {
	synctest.Wait()
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.held
}

func TestWatchReadsOnlyItsKeysAndFailsClosed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k, ended := &keyboard{states: make(chan []Key)}, make(chan error)
		go func() { ended <- Watch(t.Context(), k, Bindings{remote.Press: {1}, remote.Mute: {2, 3}}, k) }()
		for _, state := range [][]Key{{2, 3}, {2}, {3}, {2, 3, 4}, {2, 3}, {5}} {
			k.states <- state
			require.False(t, k.isHeld())
		}
		k.states <- []Key{1, 2, 5}
		require.True(t, k.isHeld())
		time.Sleep(2 * stallTimeout)
		require.False(t, k.isHeld(), "while the device blocks")
		k.states <- []Key{1}
		require.True(t, k.isHeld())
		close(k.states)
		require.ErrorIs(t, <-ended, errUnplugged)
		assert.False(t, k.isHeld())
		assert.Equal(t, []remote.Action{remote.Mute}, k.toggles)
		assert.Equal(t, []Key{1, 2, 3}, slices.Compact(slices.Sorted(slices.Values(k.read))))
	})
}

func TestCaptureIgnoresKeysThatWereDown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k := &keyboard{states: make(chan []Key, 9)}
		for _, state := range [][]Key{{1, 5}, {1, 5}, {5}, {3, 5}, {2, 3, 5}, {2, 5}, {5}, {4}} {
			k.states <- state
		}
		chosen, err := Capture(t.Context(), k, func(Binding) {})
		require.NoError(t, err)
		assert.Equal(t, Binding{3, 2}, chosen)
	})
}

func TestPressWithoutReleaseEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := &keyboard{}
		press := limitKey(k, remote.Press)
		for range 2 { // the second is a key repeat
			press.hold(true)
			time.Sleep(maxPortalPress - time.Second)
			require.True(t, k.isHeld())
		}
		time.Sleep(time.Second)
		assert.False(t, k.isHeld())
	})
}
