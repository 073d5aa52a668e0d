// Package telephony is the boundary between the phone service and its SIP user agent, which package trunk implements.
// It has the agent's configuration and contract, so that their users do not depend on a SIP library.
package telephony

import (
	"context"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/task"
	"hubbub/service/media/phone/line"
)

// Agent is a SIP endpoint whose sockets are bound. It is safe for concurrent use.
type Agent interface {
	Outbound

	// Start serves the sockets until Close, on goroutines of tasks. Call it once, before Dial and Register. incoming
	// runs on a goroutine of its own for each new call, and must answer or reject it.
	Start(tasks *task.Group, incoming func(Incoming))
	// Drain responds 503 to probes outside of calls, so that the trunk sends new calls elsewhere. It does not block.
	Drain()
	// SetTrace switches the log of SIP messages, which omits their secrets. It does not block.
	SetTrace(on bool)
	// Close closes the sockets. End all calls and the registration first, so that the trunk is notified.
	Close()
}

// Outbound is the part of an Agent that sends requests to the trunk.
type Outbound interface {
	// Trunk returns the configured trunk, or the zero URI.
	Trunk() URI
	// Register keeps this node registered until ctx ends, and removes the registration before it returns.
	Register(ctx context.Context)
	// Registered reports whether the trunk has accepted the registration. It does not block.
	Registered() bool
	// Dial calls a number, and returns once it answers. The error may be a *StatusError, ErrNoAnswer or the cause of
	// ctx. The call lasts until ctx ends at the latest, and the caller must call HangUp.
	Dial(ctx context.Context, number string) (Call, error)
}

// Party is the other side of a call.
type Party struct {
	// Number is a phone number or a SIP user, or "" if unknown.
	Number string
	// Private means that the caller withholds their number. It must not be shown, not even in part.
	Private bool
}

// Incoming is a call that waits to be answered or rejected.
type Incoming struct {
	Party
	Invitation
}

// Invitation is the signaling of an incoming call. Call exactly one of its methods.
type Invitation interface {
	// Answer accepts the call and waits for the ACK, or rejects it and returns why. The call lasts until ctx ends at
	// the latest, and the caller must call HangUp.
	Answer(ctx context.Context) (Call, error)
	// Busy rejects the call with a busy tone.
	Busy()
	// Unavailable rejects the call, so that the trunk tries another server.
	Unavailable()
}

// Call is an answered call.
type Call struct {
	Party
	Dialog

	Line *line.Line // its media
}

// Dialog is the signaling of an answered call. It is safe for concurrent use, and only HangUp blocks.
type Dialog interface {
	// Context ends with the call. Its cause is the reason, such as ErrNoMedia.
	Context() context.Context
	// Receive starts to deliver the other side's audio, on another goroutine, and their keys. Call it once.
	Receive(audio func(line.Packet))
	// PressTone reports a key that was detected in the audio. Keys delivers it, unless the trunk signals keys itself.
	PressTone(key byte)
	// Keys delivers the keys that the other side presses, in order. Keys are dropped if too many are unread.
	Keys() <-chan byte
	// HangUp ends the call if it is still running, and frees its resources. It waits briefly for the other side.
	HangUp()
}

var (
	// ErrNoAnswer means that nobody picked up.
	ErrNoAnswer = errors.New("no answer")
	// ErrNoMedia means that no RTP has ever arrived.
	ErrNoMedia = errors.New("no audio received")
)

// StatusError is a request's final response other than success.
type StatusError struct {
	Code   int
	Reason string
	// RetryAfter is how long the trunk asks us to wait, or 0.
	RetryAfter time.Duration
}

func (e *StatusError) Error() string {
	return fmt.Sprintf("the trunk responded %d %.80s", e.Code, e.Reason)
}
