// Package redisconn connects a node to the cluster's shared Redis. See [Redis] and [Values].
package redisconn

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"hubbub/cluster/sharedstore"
	"hubbub/internal/task"
)

const (
	// defaultTimeout keeps a caller's wait for Redis below half a second.
	defaultTimeout = 400 * time.Millisecond
	// probeInterval is how often an unavailable Redis is probed.
	probeInterval = 250 * time.Millisecond
	// briefOutage is how long an outage is reported as sharedstore.ErrJustLost.
	briefOutage = 2 * time.Second
)

// Config holds the Redis connection settings.
type Config struct {
	URL     string        // see CheckURL
	Timeout time.Duration // of one operation; 0 means 400 ms
	Logger  *slog.Logger  // nil discards
}

// Redis is a connection to a single server, a Sentinel setup or a Redis Cluster. It is safe for concurrent use.
//
// It acts as a circuit breaker: after one failure, every operation returns [sharedstore.ErrUnavailable] immediately
// until a background probe succeeds. In a Redis Cluster, losing one shard opens the breaker for all, since presence
// would otherwise be incomplete.
type Redis struct {
	client  redis.UniversalClient
	timeout time.Duration
	log     *slog.Logger

	lostAt atomic.Pointer[time.Time] // nil while the breaker is closed
	lost   chan string               // wakes the probe with the key that could not be reached

	mu        sync.Mutex
	listeners []chan struct{}

	ctx    context.Context //nolint:containedctx // the life of the probe
	cancel context.CancelFunc
	probes sync.WaitGroup
}

// Open starts connecting; the server need not be up yet. It fails only for an invalid URL. The error omits the URL,
// which may contain a password.
func Open(cfg Config) (*Redis, error) {
	r := &Redis{timeout: cfg.Timeout, log: cfg.Logger, lost: make(chan string, 1)}
	if r.timeout <= 0 {
		r.timeout = defaultTimeout
	}
	if r.log == nil {
		r.log = slog.New(slog.DiscardHandler)
	}
	target, err := parseURL(cfg.URL)
	if err != nil {
		return nil, err
	}
	// go-redis has one logger for the whole process. Its lines go to debug level, since the errors
	// that it returns have all that matters.
	redis.SetLogger(redisLog{r.log})
	r.client = target.open(r.timeout)
	r.ctx, r.cancel = context.WithCancel(context.Background())
	r.probes.Go(r.watch)
	return r, nil
}

// Close closes the connections and waits for the probe. Close all users of the connection first.
func (r *Redis) Close() error {
	r.cancel()
	r.probes.Wait()
	if err := r.client.Close(); err != nil {
		return fmt.Errorf("close Redis connections: %w", err)
	}
	return nil
}

// Available reports whether the breaker is closed.
func (r *Redis) Available() bool { return r.lostAt.Load() == nil }

// Client returns the client of go-redis, without the breaker.
func (r *Redis) Client() redis.UniversalClient { return r.client }

// Recovered returns a channel that is signalled each time Redis becomes available again.
func (r *Redis) Recovered() <-chan struct{} {
	back := make(chan struct{}, 1)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.listeners = append(r.listeners, back)
	return back
}

// watch probes Redis at startup and during each outage.
func (r *Redis) watch() {
	const anyKey = "hubbub:{start}"
	if err := r.probe(anyKey); err != nil {
		r.trip(anyKey, err)
	}
	for {
		select {
		case <-r.ctx.Done():
			return
		case key := <-r.lost:
			r.awaitRecovery(key)
		}
	}
}

func (r *Redis) awaitRecovery(key string) {
	since := time.Now()
	ticker := time.NewTicker(probeInterval)
	defer ticker.Stop()
	for {
		select {
		case <-r.ctx.Done():
			return
		case <-ticker.C:
		}
		if r.probe(key) == nil {
			break
		}
	}
	r.lostAt.Store(nil)
	r.log.Info("Redis available again", "after", time.Since(since).Round(time.Millisecond))
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, back := range r.listeners {
		task.Wake(back)
	}
}

// probe writes a value on the server of a Redis Cluster that has key. Redis refuses this command
// whenever it would refuse others.
func (r *Redis) probe(key string) error {
	ctx, cancel := context.WithTimeout(r.ctx, r.timeout)
	defer cancel()
	tag, _, _ := strings.Cut(key, "}")
	err := r.client.Set(ctx, tag+"}:probe", 1, time.Minute).Err()
	if err != nil && !isCommandError(err) {
		return fmt.Errorf("probing: %w", err)
	}
	return nil
}

// trip opens the breaker if it is closed.
func (r *Redis) trip(key string, err error) {
	now := time.Now()
	if r.ctx.Err() != nil || !r.lostAt.CompareAndSwap(nil, &now) {
		return
	}
	r.log.Warn("Redis unavailable", "err", err)
	r.lost <- key // never blocks: the probe drained it before closing the breaker
}

// outage returns the error of an operation that has not reached Redis.
func (r *Redis) outage() error {
	if lostAt := r.lostAt.Load(); lostAt != nil && time.Since(*lostAt) > briefOutage {
		return sharedstore.ErrUnavailable
	}
	return sharedstore.ErrJustLost
}

// Command is one run of a script. All of its keys are in one slot.
type Command struct {
	Script *redis.Script
	Keys   []string
	Args   []any

	Reply *redis.Cmd // set by Redis.Run
}

// Run runs scripts in one round trip, or two if one is not cached yet. The batch is not atomic: after a failure, some
// may have taken effect. It returns [sharedstore.ErrUnavailable] during an outage or on timeout.
func (r *Redis) Run(ctx context.Context, commands ...*Command) error {
	if len(commands) == 0 {
		return nil
	}
	if !r.Available() {
		return r.outage()
	}
	bounded, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	key, err := r.pipeline(bounded, commands)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil: // the caller has given up, which says nothing about Redis
		return context.Cause(ctx)
	case isCommandError(err):
		return err
	default:
		r.trip(key, err)
		return fmt.Errorf("%w: %w", r.outage(), err)
	}
}

// pipeline runs commands in one round trip, or in two. It returns the first error and the key that
// it is about.
func (r *Redis) pipeline(ctx context.Context, commands []*Command) (string, error) {
	pipe := r.client.Pipeline()
	for _, c := range commands {
		c.Reply = c.Script.EvalSha(ctx, pipe, c.Keys, c.Args...)
	}
	_, _ = pipe.Exec(ctx) // each reply has its own error
	var unknown []*Command
	for _, c := range commands {
		if redis.HasErrorPrefix(c.Reply.Err(), "NOSCRIPT") {
			unknown = append(unknown, c)
		}
	}
	if len(unknown) > 0 {
		pipe = r.client.Pipeline()
		for _, c := range unknown {
			c.Reply = c.Script.Eval(ctx, pipe, c.Keys, c.Args...)
		}
		_, _ = pipe.Exec(ctx)
	}
	for _, c := range commands {
		if err := c.Reply.Err(); err != nil {
			return c.Keys[0], err
		}
	}
	return "", nil
}

// isCommandError reports whether err concerns the command and comes from a healthy Redis. Other Redis errors (LOADING,
// CLUSTERDOWN, READONLY, MISCONF, NOAUTH and so on) count as an outage.
func isCommandError(err error) bool {
	reply, ok := errors.AsType[redis.Error](err)
	if !ok {
		return false
	}
	return IsFull(err) || strings.HasPrefix(reply.Error(), "WRONGTYPE") ||
		strings.HasPrefix(reply.Error(), "ERR ") && strings.Contains(reply.Error(), "user_script")
}

// IsFull reports whether Redis has reached maxmemory. Redis 6 nests that in another error.
func IsFull(err error) bool {
	reply, ok := errors.AsType[redis.Error](err)
	return ok && strings.Contains(reply.Error(), "OOM command not allowed")
}

// redisLog writes the lines of go-redis at debug level.
type redisLog struct{ log *slog.Logger }

func (l redisLog) Printf(ctx context.Context, format string, args ...any) {
	l.log.DebugContext(ctx, "go-redis", "message", fmt.Sprintf(format, args...))
}
