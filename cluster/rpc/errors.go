package rpc

import (
	"errors"
	"fmt"
)

// MaxBody limits a request or response body, in bytes.
const MaxBody = 1 << 20

// ErrTooLarge means that a body, frame or datagram is longer than its limit.
var ErrTooLarge = errors.New("link: too large")

// Codes of a RemoteError that come from the transport. Handlers have codes of their own.
const (
	CodeInternal    = "internal"     // the handler failed with an error that is not a *RemoteError
	CodeTimeout     = "timeout"      // the caller's deadline passed before the handler finished
	CodeUnknownKind = "unknown_kind" // the node's older release does not support the request
)

// RemoteError is an error returned by a Handler on another node. A RemoteError, even if wrapped, reaches the caller as
// is. Any other error arrives as its text, with CodeInternal or CodeTimeout.
type RemoteError struct {
	Code string // stable and machine-readable; at most 255 bytes
	Text string // human-readable; truncated to 4 KiB
}

// Error implements error.
func (e *RemoteError) Error() string { return fmt.Sprintf("remote: %s (%s)", e.Text, e.Code) }

// IsDelivered reports whether an event needs no retry after err. An older release may not know its kind.
func IsDelivered(err error) bool {
	remote, answered := errors.AsType[*RemoteError](err)
	return err == nil || answered && remote.Code == CodeUnknownKind
}
