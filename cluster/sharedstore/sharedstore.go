// Package sharedstore defines how a store that all nodes share reports an outage. It has no dependencies, so that
// callers can recognize one without importing the Redis client.
package sharedstore

import "errors"

// ErrUnavailable means that Redis cannot be reached. It is returned within half a second, and Redis is probed in the
// background.
var ErrUnavailable = errors.New("Redis unavailable") //nolint:staticcheck // a proper name
