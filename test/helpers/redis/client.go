package redis

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"hubbub/cluster/redisconn"
	"hubbub/test/helpers/wait"
)

// Deployments lists the Redis topologies that a URL can name. Each starts one and returns its URL.
var Deployments = map[string]func(t testing.TB) string{
	"single": func(t testing.TB) string { return Start(t).URL() },
	"password and database": func(t testing.TB) string {
		return "redis://:secret@" + Start(t, "--requirepass", "secret").Address() + "/3"
	},
	"tls": func(t testing.TB) string {
		server, certificates := StartTLS(t)
		return certificates.URL(server)
	},
	"cluster":  func(t testing.TB) string { return ClusterURL(StartCluster(t)) },
	"sentinel": func(t testing.TB) string { return StartSentinel(t).URL() },
}

// Each runs a test against a single Redis and a Redis Cluster. Other deployments are covered by the tests that use
// Deployments.
func Each(t *testing.T, test func(t *testing.T, r *redisconn.Redis)) {
	t.Helper()
	for _, name := range []string{"single", "cluster"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, Open(t, Deployments[name](t)))
		})
	}
}

// Open connects to a Redis until the test ends.
func Open(t testing.TB, url string) *redisconn.Redis {
	t.Helper()
	return OpenWith(t, redisconn.Config{URL: url, Timeout: wait.Timeout})
}

// OpenWith is Open with another configuration.
func OpenWith(t testing.TB, cfg redisconn.Config) *redisconn.Redis {
	t.Helper()
	r, err := redisconn.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
	return r
}

// Flush empties Redis.
func Flush(t testing.TB, r *redisconn.Redis) {
	t.Helper()
	flush := func(ctx context.Context, c *redis.Client) error { return c.FlushAll(ctx).Err() }
	var err error
	switch c := r.Client().(type) {
	case *redis.ClusterClient:
		err = c.ForEachMaster(t.Context(), flush)
	case *redis.Client:
		err = flush(t.Context(), c)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Do sends a command to Redis.
func Do(t testing.TB, r *redisconn.Redis, command ...any) {
	t.Helper()
	if err := r.Client().Do(t.Context(), command...).Err(); err != nil {
		t.Fatalf("%v: %v", command, err)
	}
}

// UsedMemory returns the bytes that a single Redis has allocated.
func UsedMemory(t testing.TB, r *redisconn.Redis) int {
	t.Helper()
	info := r.Client().InfoMap(t.Context(), "memory")
	used, err := strconv.Atoi(info.Item("Memory", "used_memory"))
	if info.Err() != nil || err != nil {
		t.Fatal(info.Err(), err)
	}
	return used
}

// WantKeys checks that a single Redis has want keys, all expiring within the duration. It ignores the health probe key.
func WantKeys(t testing.TB, r *redisconn.Redis, want int, within time.Duration) {
	t.Helper()
	keys, err := r.Client().Keys(t.Context(), "*").Result()
	keys = slices.DeleteFunc(keys, func(key string) bool { return strings.HasSuffix(key, ":probe") })
	if err != nil || len(keys) != want {
		t.Errorf("keys: %v, %v; want %d", keys, err, want)
	}
	for _, key := range keys {
		if left, err := r.Client().PTTL(t.Context(), key).Result(); err != nil || left <= 0 || left > within {
			t.Errorf("%s has the TTL %v, %v", key, left, err)
		}
	}
}
