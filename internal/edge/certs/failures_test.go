package certs

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// memory is an in-memory Store shared by a test's nodes.
type memory struct {
	mu     sync.Mutex
	values map[string][]byte

	locked, everLocked atomic.Bool
}

func (m *memory) Load(_ context.Context, name string) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.values[name], nil
}

func (m *memory) Save(_ context.Context, name string, value []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.values[name] = value
	return nil
}

func (m *memory) Lock(context.Context, string, time.Duration) (func(), bool, error) {
	if m.locked.Swap(true) {
		return nil, false, nil
	}
	m.everLocked.Store(true)
	return func() { m.locked.Store(false) }, true, nil
}

// failingCA fails every request and records its time.
type failingCA struct {
	mu       sync.Mutex
	attempts []time.Time
}

func (r *failingCA) RoundTrip(*http.Request) (*http.Response, error) {
	time.Sleep(time.Second) // as it takes to fail
	r.mu.Lock()
	defer r.mu.Unlock()
	r.attempts = append(r.attempts, time.Now())
	return nil, errors.New("port 443 is closed")
}

// Three nodes fail for a week. The CA's rate limit is per name, so they must share the backoff.
func TestFailedOrdersBackOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		authority, store := new(failingCA), &memory{values: make(map[string][]byte)}
		run := func(ctx context.Context, running *sync.WaitGroup) *Manager {
			o := NewManager(Config{
				Name: "voice.example.org", Store: store, Directory: "https://authority.example/",
				Client: &http.Client{Transport: authority}, Logger: slog.New(slog.DiscardHandler),
			})
			running.Go(func() { o.Run(ctx) })
			return o
		}
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		for range 3 {
			run(ctx, &running)
		}
		time.Sleep(7 * 24 * time.Hour)
		cancel()
		running.Wait()

		attempts := authority.attempts
		assert.True(t, len(attempts) >= 10 && len(attempts) <= 25, "%d attempts in a week", len(attempts))
		assert.LessOrEqual(t, attempts[1].Sub(attempts[0]), 3*time.Minute, "delay after the port is opened")
		for i := range attempts {
			assert.False(t, i >= 2 && attempts[i].Sub(attempts[i-1]) < attempts[i-1].Sub(attempts[i-2])-time.Minute,
				"the backoff does not grow: %v", attempts)
			assert.False(t, i >= 5 && attempts[i].Sub(attempts[i-5]) < time.Hour, "six attempts within an hour: %v",
				attempts)
		}

		// A restarted server retries immediately.
		ctx, cancel = context.WithCancel(t.Context())
		again := run(ctx, &running)
		time.Sleep(time.Minute)
		cancel()
		running.Wait()
		assert.Len(t, authority.attempts, len(attempts)+1, "one attempt within a minute after a start")
		assert.EqualValues(t, 1, again.Failures())
	})
}
