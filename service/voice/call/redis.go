package call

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
)

var (
	//go:embed calls.lua
	callsSource string
	//go:embed call_create.lua
	callCreateSource string
	//go:embed call_transition.lua
	callTransitionSource string
	//go:embed call_keep.lua
	callRenewSource string
	//go:embed call_read.lua
	callReadSource string

	callCreate     = redis.NewScript(callsSource + callCreateSource)
	callTransition = redis.NewScript(callsSource + callTransitionSource)
	callRenew      = redis.NewScript(callsSource + callRenewSource)
	callRead       = redis.NewScript(callsSource + callReadSource)
)

// callKeysLifetime is the TTL of the call keys after the last write, well above any lease or ring timeout.
const callKeysLifetime = time.Hour

// RedisStore is the Store that all nodes share.
type RedisStore struct {
	redis  *redisconn.Redis
	limits Limits
	now    func() time.Time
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

	Network netip.Prefix `json:"network,omitzero"`
}

// NewRedisStore returns a store backed by r. now is the clock for expiry; nil uses Redis's, so that node clocks need
// not agree. limits should be the same on all nodes, with a lease below one hour.
func NewRedisStore(r *redisconn.Redis, limits Limits, now func() time.Time) *RedisStore {
	return &RedisStore{redis: r, limits: limits, now: now}
}

// Create implements Store.
func (m *RedisStore) Create(ctx context.Context, c Call) error {
	encoded, err := encodeCall(c)
	if err != nil {
		return err
	}
	c.State = Ringing
	run := &redisconn.Command{Script: callCreate, Keys: callKeysOf(c), Args: []any{
		m.clock(), c.ID, encoded, m.ttlMillis(c), m.limits.PerCaller, m.limits.PerCallee, m.limits.Total, callKeysLifetime.Milliseconds(),
	}}
	if err := m.redis.Run(ctx, run); err != nil {
		if redisconn.IsFull(err) {
			return fmt.Errorf("%w: %w", ErrFull, err)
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
		return ErrBusy
	case "in call":
		return ErrInCall
	case "there":
		return ErrExists
	case "many":
		return ErrTooMany
	case "full":
		return ErrFull
	}
	return fmt.Errorf("creating a call: unexpected reply %q", reply)
}

// Transition implements Store.
func (m *RedisStore) Transition(ctx context.Context, c Call, to State) (Call, bool, error) {
	next := c
	next.State = to
	run := &redisconn.Command{Script: callTransition, Keys: callKeysOf(c), Args: []any{
		m.clock(), c.ID, string(c.State), string(to), m.ttlMillis(next), m.limits.Total, callKeysLifetime.Milliseconds(),
	}}
	if err := m.redis.Run(ctx, run); err != nil {
		return Call{}, false, fmt.Errorf("moving a call to %s: %w", to, err)
	}
	reply, err := run.Reply.StringSlice()
	if err != nil {
		return Call{}, false, fmt.Errorf("moving a call to %s: %w", to, err)
	}
	if len(reply) != 2 {
		return Call{}, false, ErrNoCall
	}
	now, err := decodeCall(reply[1])
	if err == nil && reply[0] == "busy" {
		err = ErrBusy
	}
	return now, err == nil && reply[0] == "changed", err
}

// Renew implements Store.
func (m *RedisStore) Renew(ctx context.Context, c Call) (Call, error) {
	encoded, err := encodeCall(c)
	if err != nil {
		return Call{}, err
	}
	run := &redisconn.Command{Script: callRenew, Keys: callKeysOf(c), Args: []any{
		m.clock(), c.ID, encoded, m.limits.Lease.Milliseconds(), callKeysLifetime.Milliseconds(),
	}}
	if err := m.redis.Run(ctx, run); err != nil {
		return Call{}, fmt.Errorf("renewing a call: %w", err)
	}
	record, err := run.Reply.Text()
	if err != nil {
		return Call{}, fmt.Errorf("renewing a call: %w", err)
	}
	return decodeCall(record)
}

// Get implements Store.
func (m *RedisStore) Get(ctx context.Context, id string) (Call, error) {
	calls, err := m.read(ctx, callKeys(), m.clock(), id)
	if err != nil {
		return Call{}, fmt.Errorf("reading a call: %w", err)
	}
	if len(calls) == 0 {
		return Call{}, ErrNoCall
	}
	return calls[0], nil
}

// OfUser implements Store.
func (m *RedisStore) OfUser(ctx context.Context, user string) ([]Call, error) {
	calls, err := m.read(ctx, callKeys(user), m.clock(), "")
	if err != nil {
		return nil, fmt.Errorf("reading a user's calls: %w", err)
	}
	var live []Call
	for _, c := range calls {
		if !c.State.Finished() {
			live = append(live, c)
		}
	}
	return live, nil
}

func (m *RedisStore) read(ctx context.Context, keys []string, args ...any) ([]Call, error) {
	run := &redisconn.Command{Script: callRead, Keys: keys, Args: args}
	if err := m.redis.Run(ctx, run); err != nil {
		return nil, err
	}
	records, err := run.Reply.StringSlice()
	if err != nil {
		return nil, err
	}
	calls := make([]Call, len(records))
	for i, record := range records {
		if calls[i], err = decodeCall(record); err != nil {
			return nil, err
		}
	}
	return calls, nil
}

// clock returns the time to pass to the scripts. 0 selects Redis's clock.
func (m *RedisStore) clock() int64 {
	if m.now == nil {
		return 0
	}
	return m.now().UnixMilli()
}

func (m *RedisStore) ttlMillis(c Call) int64 {
	now := time.Now
	if m.now != nil {
		now = m.now
	}
	return ttlOf(c, m.limits, now()).Milliseconds()
}

func encodeCall(c Call) ([]byte, error) {
	encoded, err := json.Marshal(storedCall{
		ID: c.ID, From: c.From, FromName: c.FromName, To: c.To, ToName: c.ToName,
		Media: c.Media, Room: c.Room, Expires: c.Expires.UnixMilli(), Network: c.Network,
	})
	if err != nil {
		return nil, fmt.Errorf("encoding a call: %w", err)
	}
	return encoded, nil
}

var errCallRecord = errors.New("decoding a call: missing state prefix")

func decodeCall(record string) (Call, error) {
	state, encoded, found := strings.Cut(record, "\n")
	if !found {
		return Call{}, errCallRecord
	}
	var c storedCall
	if err := json.Unmarshal([]byte(encoded), &c); err != nil {
		return Call{}, fmt.Errorf("decoding a call: %w", err)
	}
	return Call{
		ID: c.ID, From: c.From, FromName: c.FromName, To: c.To, ToName: c.ToName,
		Media: c.Media, Room: c.Room, State: State(state), Expires: time.UnixMilli(c.Expires),
		Network: c.Network,
	}, nil
}

// callKeys returns the global call keys and those of the users. The hash tag in braces puts them in one Redis Cluster
// slot: see calls.lua.
func callKeys(users ...string) []string {
	keys := []string{"hubbub:{calls}:records", "hubbub:{calls}:live", "hubbub:{calls}:finished"}
	for _, user := range users {
		keys = append(keys, "hubbub:{calls}:of:"+user)
	}
	return keys
}

// callKeysOf returns all keys that scripts need to change a call.
func callKeysOf(c Call) []string {
	network := ""
	if c.Network.IsValid() {
		network = c.Network.String()
	}
	return append(callKeys(c.From, c.To), "hubbub:{calls}:from:"+network)
}
