package redisstore

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"hash/fnv"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"hubbub/cluster/redisconn"
	"hubbub/service/chat/whisper"
)

var (
	//go:embed lua/inbox.lua
	inboxSource string
	//go:embed lua/inbox_store.lua
	inboxStoreSource string
	//go:embed lua/inbox_read.lua
	inboxReadSource string
	//go:embed lua/inbox_ids.lua
	inboxIDsSource string
	//go:embed lua/inbox_settle.lua
	inboxSettleSource string

	inboxStore  = redis.NewScript(inboxSource + inboxStoreSource)
	inboxRead   = redis.NewScript(inboxSource + inboxReadSource)
	inboxIDs    = redis.NewScript(inboxSource + inboxIDsSource)
	inboxSettle = redis.NewScript(inboxSource + inboxSettleSource)
)

const (
	// inboxPartitions is the number of partitions, and so the most Redis Cluster servers that the inbox can spread
	// over. It must be the same on all nodes.
	inboxPartitions = 16
	// redisWhisperOverhead estimates a whisper's Redis memory in bytes, excluding its JSON and names.
	redisWhisperOverhead = 900
)

// Inbox is the [whisper.Inbox] shared by all nodes: see inbox.lua. It survives node restarts, and Redis restarts if
// persistence is enabled.
//
// It uses at most Limits.Bytes and at most a quarter of maxmemory, so whispers cannot crowd out presence and calls in
// the same Redis.
type Inbox struct {
	redis      *redisconn.Redis
	limits     whisper.Limits
	now        func() time.Time
	partitions int
}

// NewInbox returns an inbox backed by r. now is the clock for expiry, at millisecond resolution. limits should be
// the same on all nodes.
func NewInbox(r *redisconn.Redis, limits whisper.Limits, now func() time.Time) *Inbox {
	return &Inbox{redis: r, limits: limits, now: now, partitions: inboxPartitions}
}

// Store implements [whisper.Inbox].
func (in *Inbox) Store(ctx context.Context, w whisper.Whisper) (whisper.Deposit, error) {
	encoded, err := whisper.Encode(w)
	if err != nil {
		return whisper.Deposit{}, err
	}
	name, network := whisperName(w.To, w.ID), ""
	if w.Network.IsValid() {
		network = w.Network.String()
	}
	// Redis's allocator rounds up by at most a fifth.
	size := redisWhisperOverhead + len(encoded)*5/4 + 5*len(name) + 3*(len(network)+len(w.From))
	c := &redisconn.Command{Script: inboxStore, Keys: in.keys(w.To), Args: []any{
		in.now().UnixMilli(), name, encoded, network, w.From, size,
		in.limits.Age.Milliseconds(), in.limits.PerUser, in.limits.Bytes / in.partitions, in.partitions,
		strconv.FormatBool(w.Refusable),
	}}
	if err := in.redis.Run(ctx, c); err != nil {
		if redisconn.IsFull(err) {
			return whisper.Deposit{}, fmt.Errorf("%w: %w", whisper.ErrFull, err)
		}
		return whisper.Deposit{}, fmt.Errorf("storing a whisper: %w", err)
	}
	d, err := readDeposit(c.Reply)
	switch {
	case errors.Is(err, whisper.ErrFull):
		return whisper.Deposit{}, err
	case err != nil:
		return whisper.Deposit{}, fmt.Errorf("storing a whisper: %w", err)
	}
	if !d.Repeated {
		d.Time = w.Time
	}
	return d, nil
}

// readDeposit parses the reply of inbox_store.lua, which has no time for a newly stored whisper.
func readDeposit(reply *redis.Cmd) (d whisper.Deposit, err error) {
	parts, err := reply.StringSlice()
	switch {
	case err != nil:
		return whisper.Deposit{}, err
	case len(parts) == 1 && parts[0] == "full":
		return whisper.Deposit{}, whisper.ErrFull
	case len(parts) == 1:
		return whisper.Deposit{}, nil
	}
	if len(parts) != 2 {
		return whisper.Deposit{}, fmt.Errorf("got %d values, want 1 or 2", len(parts))
	}
	d.Repeated, d.Settled = true, parts[0] == "settled"
	d.Time, err = time.Parse(time.RFC3339Nano, parts[1])
	return d, err
}

// Pending implements [whisper.Inbox].
func (in *Inbox) Pending(ctx context.Context, user string) ([]whisper.Whisper, error) {
	c := &redisconn.Command{Script: inboxRead, Keys: in.keys(user), Args: []any{in.now().UnixMilli(), user}}
	if err := in.redis.Run(ctx, c); err != nil {
		return nil, fmt.Errorf("reading an inbox: %w", err)
	}
	reply, err := c.Reply.StringSlice()
	if err != nil {
		return nil, fmt.Errorf("reading an inbox: %w", err)
	}
	pending := make([]whisper.Whisper, len(reply))
	for i, encoded := range reply {
		if pending[i], err = whisper.Decode(encoded); err != nil {
			return nil, err
		}
	}
	return pending, nil
}

// PendingIDs implements [whisper.Inbox].
func (in *Inbox) PendingIDs(ctx context.Context, user string) ([]string, error) {
	c := &redisconn.Command{Script: inboxIDs, Keys: in.keys(user), Args: []any{in.now().UnixMilli(), user}}
	if err := in.redis.Run(ctx, c); err != nil {
		return nil, fmt.Errorf("listing an inbox: %w", err)
	}
	ids, err := c.Reply.StringSlice()
	if err != nil {
		return nil, fmt.Errorf("listing an inbox: %w", err)
	}
	return ids, nil
}

// Settle implements [whisper.Inbox].
func (in *Inbox) Settle(ctx context.Context, user string, ids ...string) (count int, err error) {
	for _, id := range ids {
		c := &redisconn.Command{Script: inboxSettle, Keys: in.keys(user), Args: []any{
			in.now().UnixMilli(), whisperName(user, id), whisper.SettledRetention.Milliseconds(), in.limits.PerUser,
		}}
		if err := in.redis.Run(ctx, c); err != nil {
			return count, fmt.Errorf("settling a whisper: %w", err)
		}
		n, err := c.Reply.Int()
		if err != nil {
			return count, fmt.Errorf("settling a whisper: %w", err)
		}
		count += n
	}
	return count, nil
}

// keys returns the keys of a user's partition. The hash tag in braces puts them in one Redis Cluster slot.
func (in *Inbox) keys(user string) []string {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(user)) // never fails
	partition := fmt.Sprintf("hubbub:{whispers:%d}:", hash.Sum32()%uint32(in.partitions))
	return []string{partition + "records", partition + "queues", partition + "accounts", partition + "deadlines"}
}

// whisperName identifies a whisper across users. User IDs cannot contain a line feed.
func whisperName(user, id string) string { return user + "\n" + id }
