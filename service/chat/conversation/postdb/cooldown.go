package postdb

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"hubbub/internal/storage"
)

// MaxCooldown is the longest interval of slow mode.
const MaxCooldown = 6 * time.Hour

// Cooldown applies slow mode to a draft. The zero value exempts it.
type Cooldown struct {
	// Interval must have passed since the last post of the sender, and of Network.
	Interval time.Duration
	// Network is set for a guest, who can get a new ID.
	Network string
	// Admitted means that the draft was delivered already, so it only starts the next interval.
	Admitted bool
}

// CooldownError rejects a draft that follows its sender's last post too soon.
type CooldownError struct{ Interval, Wait time.Duration }

func (e CooldownError) Error() string { return fmt.Sprintf("slow mode: wait %s", e.Wait) }

// CooldownKeys identify the senders whose interval a draft starts. They are hashes, so no address is stored.
func (d Draft) CooldownKeys() []int64 {
	if d.Cooldown.Interval == 0 {
		return nil
	}
	keys := []int64{nonceKey(d.Conversation, d.From.ID, "user")}
	if d.Cooldown.Network != "" {
		keys = append(keys, nonceKey(d.Conversation, d.Cooldown.Network, "network"))
	}
	return keys
}

// CheckCooldown returns a [CooldownError] if the draft is too early. last returns when a key last posted, in Unix
// milliseconds, or 0.
func (d Draft) CheckCooldown(last func(key int64) int64) error {
	var wait time.Duration
	for _, key := range d.CooldownKeys() {
		if at := last(key); at != 0 {
			wait = max(wait, d.Cooldown.Interval-d.Time.Sub(time.UnixMilli(at)))
		}
	}
	if wait == 0 || d.Cooldown.Admitted {
		return nil
	}
	return CooldownError{d.Cooldown.Interval, min(wait, d.Cooldown.Interval)} // the clocks of nodes differ
}

// cooldowns holds a transaction's rows of the table. The lock on their conversation serializes all nodes.
type cooldowns struct{ last, started map[int64]int64 }

func loadCooldowns(ctx context.Context, q storage.Querier, drafts []*PendingAppend) (cooldowns, error) {
	var keys []int64
	for _, a := range drafts {
		keys = append(keys, a.draft.CooldownKeys()...)
	}
	if len(keys) == 0 {
		return cooldowns{}, nil
	}
	placeholders, args := storage.List(keys)
	last, err := storage.Map[int64, int64](ctx, q, `SELECT key, at FROM cooldowns WHERE key IN `+placeholders, args...)
	if err != nil {
		return cooldowns{}, fmt.Errorf("read slow mode cooldowns: %w", err)
	}
	return cooldowns{last: last, started: make(map[int64]int64)}, nil
}

func (c cooldowns) check(d Draft) error {
	return d.CheckCooldown(func(key int64) int64 { return c.last[key] })
}

func (c cooldowns) start(d Draft) {
	for _, key := range d.CooldownKeys() {
		c.last[key] = max(c.last[key], d.Time.UnixMilli())
		c.started[key] = c.last[key]
	}
}

func (c cooldowns) store(ctx context.Context, q storage.Querier) error {
	for _, key := range slices.Sorted(maps.Keys(c.started)) {
		if _, err := q.ExecContext(ctx, `INSERT INTO cooldowns (key, at) VALUES ($1, $2)
			ON CONFLICT (key) DO UPDATE SET at = excluded.at`, key, c.started[key]); err != nil {
			return fmt.Errorf("store slow mode cooldown: %w", err)
		}
	}
	return nil
}
