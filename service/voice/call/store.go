package call

import (
	"context"
	"errors"
	"net/netip"
	"time"
)

// State is the state of a call.
type State string

// Call states. A call starts as Ringing, may become Accepted, and ends in one of the others.
const (
	Ringing   State = "ringing"
	Accepted  State = "accepted"
	Declined  State = "declined"  // by the callee
	Cancelled State = "cancelled" // by the caller, while ringing
	Missed    State = "missed"    // timed out while ringing
	Ended     State = "ended"     // after being accepted
)

// Finished reports whether a call in this state is over.
func (s State) Finished() bool { return s != Ringing && s != Accepted }

// after returns what s means for a call that was in another state. A node that cannot read the store may cancel or
// decline a call that has been accepted.
func (s State) after(before State) State {
	if before == Accepted && s.Finished() {
		return Ended
	}
	return s
}

// Call is a call from one user to another.
type Call struct {
	ID       string // unique, and known only to the two parties
	From     string // user ID
	FromName string
	To       string // user ID
	ToName   string
	Media    string // "audio" or "video"
	Room     string
	State    State
	Expires  time.Time // when ringing times out, in whole milliseconds
	// Network is the caller's source network (share.Network). The zero Prefix has no quota of its own.
	Network netip.Prefix
	// PlacedBy and AnsweredBy are the lineages of the parties' sessions (online.Client). They are empty if a node of an
	// earlier release has handled that step.
	PlacedBy, AnsweredBy string
	// AnsweredAt is when the call was accepted, in Unix milliseconds. It is 0 before, and with an earlier release.
	AnsweredAt int64
	// Backend means that an API key has started the call; see [Call.Pending].
	Backend bool
	// Offline means that the user for whom it rings has been without a connection, and is rung by the backend.
	Offline bool
	// EndedBy is the user or API key that has finished the call, if one has. It is not stored.
	EndedBy string
	// Grown means that the call has ended by becoming a group call, whose participants stay in its room.
	Grown bool `json:",omitempty"`
	// Invitation is set for a ring, whose Room is the sender's. A ring is never Accepted: it has Ended once it is answered.
	Invitation *Invitation `json:",omitempty"`
}

// Shifted returns the call with its times on a clock that is ahead by d. Nodes hold calls on their own clock, and
// exchange them on the cluster's.
func (c Call) Shifted(d time.Duration) Call {
	c.Expires = c.Expires.Add(d)
	if c.AnsweredAt != 0 {
		c.AnsweredAt += d.Milliseconds()
	}
	return c
}

// endsRoom reports whether the call is over and nobody may stay in its room.
func (c Call) endsRoom() bool { return c.State.Finished() && !c.Grown && c.Invitation == nil }

// ownerFor returns the lineage of the session that has the call for one of its parties, or "" if none has.
func (c Call) ownerFor(user string) string {
	if user == c.From {
		return c.PlacedBy
	}
	return c.AnsweredBy
}

// ringsAnew reports whether c places a stored ringing call, or is the first to mark it as Offline.
func (c Call) ringsAnew(stored Call) bool {
	if c.PlacedBy != stored.PlacedBy {
		return stored.PlacedBy == ""
	}
	return c.Offline && !stored.Offline
}

// Duration returns the time since the call was accepted, or 0 if that is unknown.
func (c Call) Duration(now time.Time) time.Duration {
	if c.AnsweredAt == 0 {
		return 0
	}
	return max(0, now.Sub(time.UnixMilli(c.AnsweredAt)))
}

// Involves reports whether the user is a party to the call.
func (c Call) Involves(user string) bool { return user != "" && (user == c.From || user == c.To) }

// Store holds the authoritative state of all calls.
//
// Active calls are limited per user and in total. A network may hold only as many as remain free, both of all calls and
// of those ringing for one user. Every method returns sharedstore.ErrUnavailable if the store is unreachable, in which
// case the change may or may not have been applied.
type Store interface {
	// Create adds a ringing call. These errors leave the store unchanged:
	//   - ErrBusy: the callee is in an accepted call or has too many ringing calls, in total or from the caller's
	//     network
	//   - ErrInCall: the caller is in an accepted call
	//   - ErrExists: the two already have an active call
	//   - ErrTooMany: the caller has started too many calls
	//   - ErrFull: the store is full, or the caller's network has used its quota
	Create(ctx context.Context, c Call) error
	// Transition changes a call's state if it is still in c's state (compare-and-set). It returns the current call and
	// whether it changed. Of concurrent transitions from one state, on any nodes, exactly one succeeds. A transition to
	// Ringing places a pending call or marks a call as Offline, and succeeds only if that is new. It and accepting store c,
	// and fail with ErrBusy if either party is in another accepted call. Finishing stores c.Grown. An unknown call yields
	// ErrNoCall.
	Transition(ctx context.Context, c Call, to State) (current Call, changed bool, err error)
	// Renew extends an accepted call by Limits.Lease while one party is connected, restoring it if the store has lost
	// it. It returns the current call, which may have finished.
	Renew(ctx context.Context, c Call) (Call, error)
	// Get returns a call, or ErrNoCall if it is unknown or finished more than FinishedRetention ago. At most
	// Limits.Total finished calls are retained.
	Get(ctx context.Context, id string) (Call, error)
	// OfUser returns a user's active calls, in no particular order.
	OfUser(ctx context.Context, user string) ([]Call, error)
}

// FinishedRetention is how long a Store retains a finished call, so that a late answer gets a clear error and a user's
// recent calls can be counted.
const FinishedRetention = time.Minute

// ringingRetention is how long a ringing call is retained after Call.Expires, for a node to mark it as missed.
const ringingRetention = 15 * time.Second

// Errors of a Store.
var (
	ErrNoCall  = errors.New("no such call")
	ErrBusy    = errors.New("the user is in another call")
	ErrInCall  = errors.New("the caller is in a call")
	ErrExists  = errors.New("a call between the users already exists")
	ErrTooMany = errors.New("the user has started too many calls")
	ErrFull    = errors.New("call store is full")
)

// Limits are a Store's capacity limits. All must be positive.
type Limits struct {
	PerCaller int           // retained calls started by one user
	PerCallee int           // ringing calls for one user
	Total     int           // active calls of all users
	Lease     time.Duration // how long an accepted call lasts without Renew
}

// TTL returns how long a Store retains a call that enters its state at now.
func (l Limits) TTL(c Call, now time.Time) time.Duration {
	switch {
	case c.State.Finished():
		return FinishedRetention
	case c.State == Accepted:
		return l.Lease
	default:
		return max(0, c.Expires.Sub(now)) + ringingRetention
	}
}

// DefaultLimits are sized for human callers. The lease is slightly longer than the grace period, in which users may
// resume.
func DefaultLimits(grace time.Duration) Limits {
	return Limits{PerCaller: 30, PerCallee: 8, Total: 20_000, Lease: grace + RenewInterval(grace)}
}

// RenewInterval returns how often nodes call Store.Renew.
func RenewInterval(grace time.Duration) time.Duration {
	return min(max(grace/4, 100*time.Millisecond), 5*time.Second)
}
