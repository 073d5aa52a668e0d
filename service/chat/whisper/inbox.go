package whisper

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"time"
)

// Whisper is a private message from one user to another.
type Whisper struct {
	ID       string // unique; recipients deduplicate by it
	From     string // user ID
	FromName string
	To       string // user ID
	Text     string
	Room     string // the room that both were in when it was sent, if any
	Origin   string // the node that awaits its acknowledgement, if any
	Time     time.Time
	// Conversation and Seq identify the corresponding direct message; zero if it is not stored as one.
	Conversation string
	Seq          int
	// Nonce identifies the message of a whisper that an earlier release could not store when it was sent.
	Nonce string
	// Network is the sender's source network (share.Network). The zero Prefix has no quota of its own.
	Network netip.Prefix
	// Refusable means that the sender waits for the result, so that a full inbox can reject it. It is not stored.
	Refusable bool
}

// Inbox stores whispers until a device acknowledges them, which settles them.
//
// Anyone who knows a user's ID can write to them, so an Inbox is limited per user and in total, and senders share each
// limit fairly. When it is full, the sender with the most whispers loses the oldest one, and new whispers from that
// sender are rejected.
//
// Every method returns an error if the backend is unreachable, in which case the change may or may not have been
// applied.
type Inbox interface {
	// Store appends a whisper to its recipient's queue. It is idempotent: a pending whisper keeps its position, and one
	// settled within SettledRetention is not added again. Over the per-user limit, the oldest are evicted, unless that
	// would be the sender's own and the whisper is Refusable. With ErrFull nothing was stored.
	Store(ctx context.Context, w Whisper) (Deposit, error)
	// Pending returns a user's pending whispers in insertion order.
	Pending(ctx context.Context, user string) ([]Whisper, error)
	// PendingIDs returns the IDs of the whispers that Pending would return, without reading the whispers.
	PendingIDs(ctx context.Context, user string) ([]string, error)
	// Settle settles a user's whispers and returns how many were pending. Of concurrent calls for one whisper, on any
	// nodes, at most one counts it.
	Settle(ctx context.Context, user string, ids ...string) (count int, err error)
}

// Deposit is a whisper's state in an Inbox after Store.
type Deposit struct {
	Time     time.Time // the whisper's time when first stored
	Repeated bool      // it was already stored, and nothing changed
	Settled  bool      // it has been settled since
}

// SettledRetention is how long an Inbox remembers a settled whisper. It outlasts a client's reconnect and its retry of
// unanswered requests.
const SettledRetention = 2 * time.Minute

// ErrFull means that an Inbox has no space for a sender until whispers are settled or expire.
var ErrFull = errors.New("inbox quota exceeded for this sender")

// Limits are an Inbox's capacity limits. All must be positive.
type Limits struct {
	PerUser int           // pending whispers per recipient
	Age     time.Duration // time to live
	Bytes   int           // total for all users, by Whisper.Size or in Redis memory
}

// DefaultLimits returns the protocol's per-user limits and a total size that fits the smallest machine.
func DefaultLimits() Limits {
	return Limits{PerUser: 1000, Age: 7 * 24 * time.Hour, Bytes: 64 << 20}
}

// SharedLimits are the limits of the inbox in Redis.
func SharedLimits() Limits {
	limits := DefaultLimits()
	limits.Bytes = 256 << 20
	return limits
}

// whisperOverhead estimates the size of a stored whisper without its strings.
const whisperOverhead = 1000

// Size estimates the bytes that a stored whisper takes.
func (w Whisper) Size() int {
	return whisperOverhead + len(
		w.ID,
	) + len(
		w.From,
	) + len(
		w.FromName,
	) + len(
		w.To,
	) + len(
		w.Text,
	) + len(
		w.Room,
	) + len(
		w.Origin,
	)
}

// record is the stored form of a Whisper. It must stay compatible across releases.
type record struct {
	ID       string    `json:"id"`
	From     string    `json:"from"`
	FromName string    `json:"from_name"`
	To       string    `json:"to"`
	Text     string    `json:"text"`
	Room     string    `json:"room,omitempty"`
	Origin   string    `json:"origin,omitempty"`
	Time     time.Time `json:"time"`

	Conversation string `json:"conversation,omitempty"`
	Seq          int    `json:"seq,omitempty"`
	Nonce        string `json:"nonce,omitempty"`

	Network netip.Prefix `json:"network,omitzero"`

	Refusable bool `json:"-"`
}

// Encode returns the form in which an Inbox stores a whisper.
func Encode(w Whisper) (string, error) {
	text, err := json.Marshal(record(w))
	if err != nil {
		return "", fmt.Errorf("encode a whisper: %w", err)
	}
	return string(text), nil
}

// Decode parses the result of [Encode].
func Decode(text string) (Whisper, error) {
	var r record
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		return Whisper{}, fmt.Errorf("decode a whisper: %w", err)
	}
	return Whisper(r), nil
}
