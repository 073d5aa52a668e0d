package redisstore

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/redisconn"
	"hubbub/cluster/sharedstore"
	"hubbub/service/chat/whisper"
	"hubbub/service/voice/call"
	"hubbub/test/helpers/inboxsuite"
	"hubbub/test/helpers/redis"
)

// inOnePartition puts all users in one partition, so that a few whispers fill it.
func inOnePartition(in *Inbox) *Inbox {
	in.partitions = 1
	return in
}

func TestRedisInbox(t *testing.T) {
	redis.Each(t, func(t *testing.T, r *redisconn.Redis) {
		inboxsuite.Run(t, func(t *testing.T, limits whisper.Limits, now func() time.Time) whisper.Inbox {
			redis.Flush(t, r)
			return NewInbox(r, limits, now)
		})
		inboxsuite.RunSpace(t, func(t *testing.T, limits whisper.Limits, now func() time.Time) whisper.Inbox {
			redis.Flush(t, r)
			return inOnePartition(NewInbox(r, limits, now))
		})
	})
}

// Every key must have a TTL, and a short one once its whispers are settled.
func TestRedisInboxKeysExpire(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t).URL())
	limits := whisper.DefaultLimits()
	in := inboxsuite.Wrap(t, NewInbox(r, limits, time.Now))
	in.MustStore("ben", "1")
	redis.WantKeys(t, r, 4, limits.Age+time.Hour)
	in.MustSettle("ben", "1", true)
	// Settled IDs are retained for minutes, not for the days a pending whisper is.
	redis.WantKeys(t, r, 4, 5*time.Minute)
}

// TestRedisInboxSpace checks that Redis's maxmemory bounds the total size of all whispers.
func TestRedisInboxSpace(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t, "--maxmemory-policy", "noeviction").URL())
	in := inboxsuite.Wrap(t, NewInbox(r, whisper.DefaultLimits(), time.Now))
	in.MustStore("ben", "1")
	redis.Do(t, r, "CONFIG", "SET", "maxmemory", "1")
	require.False(t, in.Send("ana", "", "ben", "2"))
	assert.True(t, r.Available(), "a full Redis counts as unavailable")
	in.WantPending("ben", "1")
	in.MustSettle("ben", "1", true)
	redis.Do(t, r, "CONFIG", "SET", "maxmemory", "0")
	in.MustStore("ben", "2")
}

func TestRedisInboxUnavailable(t *testing.T) {
	t.Parallel()
	server := redis.Start(t)
	in := inboxsuite.Wrap(t, NewInbox(redis.Open(t, server.URL()), whisper.DefaultLimits(), time.Now))
	in.MustStore("ben", "1")
	server.Kill()
	_, err := in.Store(t.Context(), inboxsuite.NewWhisper("ben", "2"))
	require.ErrorIs(t, err, sharedstore.ErrUnavailable)
	_, err = in.Pending(t.Context(), "ben")
	require.ErrorIs(t, err, sharedstore.ErrUnavailable)
	_, err = in.Settle(t.Context(), "ben", "1")
	require.ErrorIs(t, err, sharedstore.ErrUnavailable)
}

// flood stores whispers from one address to unknown users until well after the inbox is full. It returns how many were
// accepted.
func flood(t *testing.T, in whisper.Inbox, text string) (taken int) {
	t.Helper()
	for refused := 0; refused < 500; {
		i := taken + refused
		_, err := in.Store(t.Context(), whisper.Whisper{
			ID:       fmt.Sprintf("%032d", i),
			From:     fmt.Sprintf("guest-%016d", i),
			FromName: "Mallory",
			To:       fmt.Sprintf("guest-%016d", -i),
			Text:     text,
			Origin:   "voice-1",
			Time:     time.Now(),
			Network:  netip.MustParsePrefix("203.0.113.1/32"),
		})
		switch {
		case err == nil:
			taken++
		case errors.Is(err, whisper.ErrFull):
			refused++
		default:
			t.Fatalf("after %d whispers: %v", i, err)
		}
	}
	return taken
}

// The inbox of a small Redis is filled with short whispers, and with ones that grow when JSON-escaped.
func TestRedisInboxLeavesSpaceForPresenceAndCalls(t *testing.T) {
	for name, c := range map[string]struct{ policy, text string }{
		"no eviction": {"noeviction", "psst"},
		"eviction":    {"allkeys-lru", strings.Repeat("<", 4000)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const maxmemory = 32 << 20
			r := redis.Open(t,
				redis.Start(t, "--maxmemory", fmt.Sprint(maxmemory), "--maxmemory-policy", c.policy).URL())
			limits := whisper.DefaultLimits()
			in := NewInbox(r, limits, time.Now)
			before := redis.UsedMemory(t, r)
			taken := flood(t, in, c.text)
			after := redis.UsedMemory(t, r)
			require.Positive(t, taken)
			assert.LessOrEqual(t, after-before, maxmemory/4, "bytes of whispers")

			p := NewPresence(r, PresenceConfig{Self: node.Process{Name: "a", Boot: "a1"}})
			defer p.Close(t.Context()) //nolint:errcheck // the test is over
			calls := NewCalls(r, call.DefaultLimits(time.Minute), nil, noSkew)
			for i := range 100 {
				ana, ben := fmt.Sprint("ana", i), fmt.Sprint("ben", i)
				require.NoError(t, p.Put(t.Context(), online.Session{ID: ana, User: ana}), "presence")
				call := call.Call{
					ID:      ana,
					From:    ana,
					To:      ben,
					State:   call.Ringing,
					Expires: time.Now().Add(time.Minute),
				}
				require.NoError(t, calls.Create(t.Context(), call), "a call")
				w := whisper.Whisper{
					ID:      ana,
					From:    ana,
					To:      ben,
					Text:    "hello",
					Network: netip.MustParsePrefix("203.0.113.2/32"),
					Time:    time.Now(),
				}
				_, err := in.Store(t.Context(), w)
				require.NoError(t, err, "another user's whisper")
			}
			for i := range 100 {
				inboxsuite.Wrap(t, in).WantPending(fmt.Sprint("ben", i), fmt.Sprint("ana", i))
			}
		})
	}
}

// TestRedisInboxSurvivesLostKeys deletes each key of a partition, as Redis eviction would. No script may fail, and no
// quota may count lost whispers.
func TestRedisInboxSurvivesLostKeys(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t).URL())
	limits := whisper.DefaultLimits()
	limits.Bytes = 100_000
	in := inOnePartition(NewInbox(r, limits, time.Now))
	for _, key := range []string{"records", "queues", "accounts", "deadlines"} {
		require.GreaterOrEqual(t, flood(t, in, "psst"), 50, "whispers that fit")
		redis.Do(t, r, "DEL", "hubbub:{whispers:0}:"+key)
		_, err := in.Settle(t.Context(), "ben", "1")
		require.NoError(t, err, "settling without %s", key)
		_, err = in.Pending(t.Context(), "ben")
		require.NoError(t, err, "reading without %s", key)
	}
	assert.GreaterOrEqual(t, flood(t, in, "psst"), 50, "whispers that fit after keys were lost")
}

// The fixture is the Redis layout of the November 2026 release.
func TestLegacyWhispersAreMigrated(t *testing.T) {
	redis.Each(t, func(t *testing.T, r *redisconn.Redis) {
		const inbox = "hubbub:{user:ben}:inbox"
		for i, text := range []string{"settled", "first", "second"} {
			entry := []string{"1800000000000-0", "1800000000000-1", "1800000000001-0"}[i]
			redis.Do(
				t,
				r,
				"XADD",
				inbox,
				entry,
				"id",
				text,
				"whisper",
				`{"id":"`+text+`","from":"ana","from_name":"Ana","to":"ben","text":"`+text+`","time":"2026-12-20T10:00:00.5Z"}`,
			)
			if text == "settled" {
				redis.Do(t, r, "ZADD", inbox+":settled", 1800000000005, entry)
			} else {
				redis.Do(t, r, "HSET", inbox+":ids", text, entry)
			}
		}
		in := NewInbox(r, whisper.SharedLimits(), time.Now)
		moved, err := in.Migrate(t.Context())
		require.NoError(t, err)
		require.Equal(t, 2, moved)
		moved, err = in.Migrate(t.Context())
		require.NoError(t, err)
		require.Zero(t, moved, "another node migrated them")
		waiting, err := in.Pending(t.Context(), "ben")
		require.NoError(t, err)
		require.Len(t, waiting, 2)
		sent := time.Date(2026, 12, 20, 10, 0, 0, 500_000_000, time.UTC)
		for i, text := range []string{"first", "second"} {
			require.Equal(t, whisper.Whisper{ID: text, From: "ana", FromName: "Ana", To: "ben", Text: text, Time: sent},
				waiting[i])
		}
	})
}
