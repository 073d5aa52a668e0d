// Package wait lets tests wait for conditions instead of sleeping.
package wait

import (
	"context"
	"testing"
	"time"
)

// Timeout limits every wait. It is long to tolerate busy machines and is not a performance assertion.
const Timeout = time.Minute

const pollInterval = 5 * time.Millisecond

// Until waits until a condition holds.
func Until(t testing.TB, what string, condition func() bool) {
	t.Helper()
	again := time.NewTicker(pollInterval)
	defer again.Stop()
	for deadline := time.Now().Add(Timeout); !condition(); <-again.C {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for: %s", what)
		}
	}
}

// Success tries until there is no error.
func Success(t testing.TB, what string, try func() error) {
	t.Helper()
	again := time.NewTicker(pollInterval)
	defer again.Stop()
	for deadline := time.Now().Add(Timeout); ; <-again.C {
		err := try()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for: %s: %v", what, err)
		}
	}
}

// Context returns a context that is canceled on test cleanup or after Timeout.
func Context(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), Timeout)
	t.Cleanup(cancel)
	return ctx
}

// Receive waits until a channel yields a value or is closed.
func Receive[T any](t testing.TB, what string, from <-chan T) T {
	t.Helper()
	select {
	case v := <-from:
		return v
	case <-time.After(Timeout):
		t.Fatalf("timed out waiting for: %s", what)
		panic("unreachable")
	}
}

// IsClosed reports whether c is closed. It does not block.
func IsClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
