package wire

import (
	"fmt"
	"time"
)

// Codes of JSON-RPC 2.0, section 5.1.
const (
	CodeParse          = -32700
	CodeInvalidRequest = -32600
	CodeUnknownMethod  = -32601
	CodeInvalidParams  = -32602
	CodeInternal       = -32603
)

// Kind is a class of error. Its reason is part of the protocol and never changes meaning.
type Kind struct {
	Code   int
	Reason string
	When   string // description for the reference docs
}

// Kinds specific to a few methods. The common ones have constructors below.
var (
	Offline = Kind{
		480,
		"offline",
		"the user is not connected and has no device that can receive a push notification",
	}
	Busy        = Kind{486, "busy", "the caller or the callee is in an accepted call"}
	RoomFull    = Kind{507, "room_full", "the room has reached its participant limit"}
	StorageFull = Kind{507, "storage_full", "the user's or the server's file storage quota is exhausted"}
)

var (
	invalid      = Kind{400, "invalid", "a value is out of range; the message names it and the allowed range"}
	unauthorized = Kind{
		401,
		"unauthorized",
		"the token is missing, invalid or expired, or a method was called before `connect`",
	}
	forbidden = Kind{
		403,
		"forbidden",
		"the token, the role, a ban (`data.banned`) or a locked room (`data.locked`) does not allow it",
	}
	notFound    = Kind{404, "not_found", "no such room, participant, user, call, message or file"}
	conflict    = Kind{409, "conflict", "the request conflicts with the current state"}
	tooLarge    = Kind{413, "too_large", "a message, the attributes or a file exceeds its size limit"}
	rateLimited = Kind{429, "rate_limited", "too many requests; retry after `data.retryAfter` milliseconds"}
	unavailable = Kind{
		503,
		"unavailable",
		"the server is shutting down or overloaded, or a dependency is unavailable; `data.retryAfter` as for 429",
	}

	badJSON       = Kind{CodeParse, "parse", "the frame is not JSON"}
	badRequest    = Kind{CodeInvalidRequest, "invalid_request", "the frame is not a request"}
	unknownMethod = Kind{
		CodeUnknownMethod,
		"unknown_method",
		"the method does not exist or is not enabled on this server",
	}
	badParams = Kind{
		CodeInvalidParams,
		"invalid_params",
		"a field is missing or has the wrong type; the message names it",
	}
	internal = Kind{CodeInternal, "internal", "an internal server error; the connection is closed with 1011"}
)

// Kinds returns every error kind.
func Kinds() []Kind {
	return []Kind{
		invalid, unauthorized, forbidden, notFound, conflict, tooLarge, rateLimited, Offline, Busy, unavailable,
		RoomFull, StorageFull,
		badJSON, badRequest, unknownMethod, badParams, internal,
	}
}

// Error returns an error of this kind with a human-readable message.
func (k Kind) Error(format string, args ...any) *Error {
	return NewError(k.Code, k.Reason, format, args...)
}

// Error is an ErrorObject of the protocol: the error in a failed response.
type Error struct {
	Code int `json:"code"`
	// A human-readable description.
	Message string    `json:"message"`
	Data    ErrorData `json:"data"`
}

// ErrorData is the machine-readable half of an [Error].
type ErrorData struct {
	// A stable, machine-readable identifier.
	Reason string `json:"reason"`
	// How long to wait before retrying, in milliseconds.
	RetryAfter int64 `json:"retryAfter,omitempty"`
	// The wait is that of slow mode, a newcomer's rate or a daily quota, and may be too long to retry automatically.
	Cooldown bool `json:"cooldown,omitempty"`
	// The room is locked.
	Locked bool `json:"locked,omitempty"`
	// The client is banned from the room, or from the server.
	Banned bool `json:"banned,omitempty"`
	// The caller is under a server mute or a timeout, or in a text-only room.
	ServerMuted bool `json:"serverMuted,omitempty"`
	// When the caller's timeout ends, in Unix milliseconds.
	TimeoutUntil int64 `json:"timeoutUntil,omitempty"`
	// The caller or the recipient has blocked the other.
	Blocked bool `json:"blocked,omitempty"`
	// The caller is a guest or has a new account: newcomers are paused (403), or the caller posts too fast (429).
	Newcomer bool `json:"newcomer,omitempty"`
	// The callee's status is do not disturb.
	DoNotDisturb bool `json:"doNotDisturb,omitempty"`
	// The user who was to be rung cannot join the room.
	NoAccess bool `json:"noAccess,omitempty"`
	// Another session of the user is in voice instead: the room that it has entered, which may be a call's.
	Elsewhere string `json:"elsewhere,omitempty"`
	// The server's disk or bucket is full, whatever the caller's quota.
	ServerFull bool `json:"serverFull,omitempty"`
	// The state of an account that cannot sign in.
	State string `json:"state,omitempty"`
	// Set if end-to-end encryption is the cause.
	Encryption string `json:"encryption,omitempty" enum:"key_required,wrong_key,not_encrypted,plaintext_refused,forbidden"`
	// The request was made under a room key that has been replaced.
	KeyChanged bool `json:"keyChanged,omitempty"`
	// The change that replaced the key of a `join`, unless another has followed.
	KeyChange *KeyChange `json:"keyChange,omitempty"`
}

func (e *Error) Error() string { return fmt.Sprintf("%d %s: %s", e.Code, e.Data.Reason, e.Message) }

// NewError returns an error with a custom code, for HTTP responses. Other errors use a [Kind].
func NewError(code int, reason, format string, args ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...), Data: ErrorData{Reason: reason}}
}

// InvalidParams reports params that are missing or have the wrong type.
func InvalidParams(format string, args ...any) *Error {
	return badParams.Error(format, args...)
}

// Invalid reports a value that is not allowed.
func Invalid(format string, args ...any) *Error { return invalid.Error(format, args...) }

// Unauthorized reports an unauthenticated client.
func Unauthorized(format string, args ...any) *Error {
	return unauthorized.Error(format, args...)
}

// Forbidden reports an action that the client's grants or role do not allow.
func Forbidden(format string, args ...any) *Error { return forbidden.Error(format, args...) }

// Banned reports that the client is banned from a room.
func Banned(format string, args ...any) *Error {
	e := Forbidden(format, args...)
	e.Data.Banned = true
	return e
}

// NotFound reports that the request's target does not exist.
func NotFound(format string, args ...any) *Error { return notFound.Error(format, args...) }

// Conflict reports a request that conflicts with the current state.
func Conflict(format string, args ...any) *Error { return conflict.Error(format, args...) }

// TooLarge reports a value over its size limit.
func TooLarge(format string, args ...any) *Error { return tooLarge.Error(format, args...) }

// RateLimited reports that the request may be retried after wait.
func RateLimited(wait time.Duration) *Error {
	e := rateLimited.Error("too many requests")
	e.Data.RetryAfter = roundUpMillis(wait)
	return e
}

// unavailableRetryAfter is short because the cause either passes quickly or needs an operator.
const unavailableRetryAfter = time.Second

// Unavailable reports a temporary failure.
func Unavailable(format string, args ...any) *Error {
	e := unavailable.Error(format, args...)
	e.Data.RetryAfter = roundUpMillis(unavailableRetryAfter)
	return e
}

// UnknownMethod reports a method that the server does not implement.
func UnknownMethod(name string) *Error { return unknownMethod.Error("no such method: %.64q", name) }

// Internal stands in for an unexpected error, which the caller should log.
func Internal() *Error { return internal.Error("internal error") }

// roundUpMillis returns at least 1, since an immediate retry would be rejected again.
func roundUpMillis(d time.Duration) int64 {
	return max(1, (d + time.Millisecond - 1).Milliseconds())
}

// WebSocketOnly rejects something that needs a connection but was requested over HTTP.
func WebSocketOnly(what string) *Error {
	return Conflict("%s needs a connection: call it by the WebSocket, /v1/signal", what)
}
