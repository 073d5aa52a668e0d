package redisstore

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"hubbub/cluster/redisconn"
	"hubbub/service/voice/call"
)

var (
	//go:embed lua/calls.lua
	callsSource string
	//go:embed lua/call_create.lua
	callCreateSource string
	//go:embed lua/call_transition.lua
	callTransitionSource string
	//go:embed lua/call_renew.lua
	callRenewSource string
	//go:embed lua/call_read.lua
	callReadSource string

	callCreate     = redis.NewScript(callsSource + callCreateSource)
	callTransition = redis.NewScript(callsSource + callTransitionSource)
	callRenew      = redis.NewScript(callsSource + callRenewSource)
	callRead       = redis.NewScript(callsSource + callReadSource)
)

// callKeysLifetime is the TTL of the call keys after the last write, well above any lease or ring timeout.
const callKeysLifetime = time.Hour

// Calls is the [call.Store] that all nodes share.
type Calls struct {
	redis  *redisconn.Redis
	prefix string // of all keys
	limits call.Limits
	now    func() time.Time
	skew   func() time.Duration // see NewCalls
}

// storedCall is the Redis form of a Call, without its state. It must stay compatible across releases.
type storedCall struct {
	ID       string `json:"id"`
	From     string `json:"from"`
	FromName string `json:"from_name"`
	To       string `json:"to"`
	ToName   string `json:"to_name"`
	Media    string `json:"media"`
	Room     string `json:"room"`
	Expires  int64  `json:"expires"` // Unix milliseconds

	Network    netip.Prefix `json:"network,omitzero"`
	PlacedBy   string       `json:"placed_by,omitempty"`
	AnsweredBy string       `json:"answered_by,omitempty"`
	AnsweredAt int64        `json:"answered_at,omitempty"`
	Backend    bool         `json:"backend,omitempty"`
	Offline    bool         `json:"offline,omitempty"`
	Grown      bool         `json:"grown,omitempty"`

	Invitation *call.Invitation `json:"invitation,omitempty"`
}

// NewCalls returns a store backed by r. now is the clock for expiry; nil uses Redis's, so that node clocks need
// not agree. limits should be the same on all nodes, with a lease below one hour. skew returns how far this node's
// clock is ahead of the cluster's time, in which calls are stored.
func NewCalls(r *redisconn.Redis, limits call.Limits, now func() time.Time, skew func() time.Duration) *Calls {
	return &Calls{redis: r, prefix: "hubbub:{calls}:", limits: limits, now: now, skew: skew}
}

// NewRings returns the store of rings. Its keys are apart from those of calls, which earlier releases read.
func NewRings(r *redisconn.Redis, limits call.Limits, skew func() time.Duration) *Calls {
	return &Calls{redis: r, prefix: "hubbub:{rings}:", limits: limits, skew: skew}
}

// Create implements [call.Store].
func (s *Calls) Create(ctx context.Context, c call.Call) error {
	encoded, err := s.encode(c)
	if err != nil {
		return err
	}
	c.State = call.Ringing
	run := &redisconn.Command{Script: callCreate, Keys: s.keysOf(c), Args: []any{
		s.clock(), c.ID, encoded, s.ttlMillis(c), s.limits.PerCaller, s.limits.PerCallee, s.limits.Total,
		callKeysLifetime.Milliseconds(),
	}}
	if err := s.redis.Run(ctx, run); err != nil {
		if redisconn.IsFull(err) {
			return fmt.Errorf("%w: %w", call.ErrFull, err)
		}
		return fmt.Errorf("creating a call: %w", err)
	}
	reply, err := run.Reply.Text()
	if err != nil {
		return fmt.Errorf("creating a call: %w", err)
	}
	switch reply {
	case "created":
		return nil
	case "busy":
		return call.ErrBusy
	case "in call":
		return call.ErrInCall
	case "exists":
		return call.ErrExists
	case "too many":
		return call.ErrTooMany
	case "full":
		return call.ErrFull
	}
	return fmt.Errorf("creating a call: unexpected reply %q", reply)
}

// Transition implements [call.Store].
func (s *Calls) Transition(ctx context.Context, c call.Call, to call.State) (call.Call, bool, error) {
	next := c
	next.State = to
	encoded, err := s.encode(c)
	if err != nil {
		return call.Call{}, false, err
	}
	run := &redisconn.Command{Script: callTransition, Keys: s.keysOf(c), Args: []any{
		s.clock(), c.ID, string(c.State), string(to), s.ttlMillis(next), s.limits.Total,
		callKeysLifetime.Milliseconds(), encoded,
	}}
	if err := s.redis.Run(ctx, run); err != nil {
		return call.Call{}, false, fmt.Errorf("moving a call to %s: %w", to, err)
	}
	reply, err := run.Reply.StringSlice()
	if err != nil {
		return call.Call{}, false, fmt.Errorf("moving a call to %s: %w", to, err)
	}
	if len(reply) != 2 {
		return call.Call{}, false, call.ErrNoCall
	}
	current, err := s.decode(reply[1])
	if err == nil && reply[0] == "busy" {
		err = call.ErrBusy
	}
	return current, err == nil && reply[0] == "changed", err
}

// Renew implements [call.Store].
func (s *Calls) Renew(ctx context.Context, c call.Call) (call.Call, error) {
	encoded, err := s.encode(c)
	if err != nil {
		return call.Call{}, err
	}
	run := &redisconn.Command{Script: callRenew, Keys: s.keysOf(c), Args: []any{
		s.clock(), c.ID, encoded, s.limits.Lease.Milliseconds(), callKeysLifetime.Milliseconds(),
	}}
	if err := s.redis.Run(ctx, run); err != nil {
		return call.Call{}, fmt.Errorf("renewing a call: %w", err)
	}
	record, err := run.Reply.Text()
	if err != nil {
		return call.Call{}, fmt.Errorf("renewing a call: %w", err)
	}
	return s.decode(record)
}

// Get implements [call.Store].
func (s *Calls) Get(ctx context.Context, id string) (call.Call, error) {
	calls, err := s.read(ctx, s.keys(), s.clock(), id)
	if err != nil {
		return call.Call{}, fmt.Errorf("reading a call: %w", err)
	}
	if len(calls) == 0 {
		return call.Call{}, call.ErrNoCall
	}
	return calls[0], nil
}

// OfUser implements [call.Store].
func (s *Calls) OfUser(ctx context.Context, user string) ([]call.Call, error) {
	calls, err := s.read(ctx, s.keys(user), s.clock(), "")
	if err != nil {
		return nil, fmt.Errorf("reading a user's calls: %w", err)
	}
	var live []call.Call
	for _, c := range calls {
		if !c.State.Finished() {
			live = append(live, c)
		}
	}
	return live, nil
}

func (s *Calls) read(ctx context.Context, keys []string, args ...any) ([]call.Call, error) {
	run := &redisconn.Command{Script: callRead, Keys: keys, Args: args}
	if err := s.redis.Run(ctx, run); err != nil {
		return nil, err
	}
	records, err := run.Reply.StringSlice()
	if err != nil {
		return nil, err
	}
	calls := make([]call.Call, len(records))
	for i, record := range records {
		if calls[i], err = s.decode(record); err != nil {
			return nil, err
		}
	}
	return calls, nil
}

// clock returns the time to pass to the scripts. 0 selects Redis's clock.
func (s *Calls) clock() int64 {
	if s.now == nil {
		return 0
	}
	return s.now().UnixMilli()
}

func (s *Calls) ttlMillis(c call.Call) int64 {
	now := time.Now
	if s.now != nil {
		now = s.now
	}
	return s.limits.TTL(c, now()).Milliseconds()
}

func (s *Calls) encode(c call.Call) ([]byte, error) {
	c = c.Shifted(-s.skew())
	encoded, err := json.Marshal(storedCall{
		ID:         c.ID,
		From:       c.From,
		FromName:   c.FromName,
		To:         c.To,
		ToName:     c.ToName,
		Media:      c.Media,
		Room:       c.Room,
		Expires:    c.Expires.UnixMilli(),
		Network:    c.Network,
		PlacedBy:   c.PlacedBy,
		AnsweredBy: c.AnsweredBy,
		AnsweredAt: c.AnsweredAt,
		Backend:    c.Backend,
		Offline:    c.Offline,
		Grown:      c.Grown,
		Invitation: c.Invitation,
	})
	if err != nil {
		return nil, fmt.Errorf("encoding a call: %w", err)
	}
	return encoded, nil
}

var errCallRecord = errors.New("decoding a call: missing state prefix")

func (s *Calls) decode(record string) (call.Call, error) {
	state, encoded, found := strings.Cut(record, "\n")
	if !found {
		return call.Call{}, errCallRecord
	}
	var c storedCall
	if err := json.Unmarshal([]byte(encoded), &c); err != nil {
		return call.Call{}, fmt.Errorf("decoding a call: %w", err)
	}
	return call.Call{
		ID: c.ID, From: c.From, FromName: c.FromName, To: c.To, ToName: c.ToName,
		Media: c.Media, Room: c.Room, State: call.State(state), Expires: time.UnixMilli(c.Expires),
		Network: c.Network, PlacedBy: c.PlacedBy, AnsweredBy: c.AnsweredBy,
		AnsweredAt: c.AnsweredAt, Backend: c.Backend, Offline: c.Offline, Grown: c.Grown, Invitation: c.Invitation,
	}.Shifted(s.skew()), nil
}

// keys returns the global call keys and those of the users. The hash tag in braces puts them in one Redis Cluster
// slot: see calls.lua.
func (s *Calls) keys(users ...string) []string {
	keys := []string{s.prefix + "records", s.prefix + "live", s.prefix + "finished"}
	for _, user := range users {
		keys = append(keys, s.prefix+"of:"+user)
	}
	return keys
}

// keysOf returns all keys that scripts need to change a call.
func (s *Calls) keysOf(c call.Call) []string {
	network := ""
	if c.Network.IsValid() {
		network = c.Network.String()
	}
	return append(s.keys(c.From, c.To), s.prefix+"from:"+network)
}
