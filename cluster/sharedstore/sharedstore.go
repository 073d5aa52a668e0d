// Package sharedstore defines how a store that all nodes share reports an outage. It has no dependencies, so that
// callers can recognize one without importing the Redis client.
package sharedstore

import (
	"errors"
	"fmt"
)

// ErrUnavailable means that Redis cannot be reached. It is returned within half a second, and Redis is probed in the
// background.
var ErrUnavailable = errors.New("Redis unavailable") //nolint:staticcheck // a proper name

// ErrJustLost is the ErrUnavailable of an outage's first two seconds. A busy node causes such outages itself, by timing
// out, so a caller that would lose something can try again.
var ErrJustLost = fmt.Errorf("%w", ErrUnavailable)
