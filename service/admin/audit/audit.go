// Package audit records administrative and security events, as described in docs/operate/audit-log.md.
//
// Events are queued in memory and written in the background, so an action never waits for its entry, and a database
// outage only delays it.
package audit

import (
	"context"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/task"
	"hubbub/service/admin/audit/auditdb"
)

const (
	// maxEntries and maxQueued limit each class, in the database and in memory.
	maxEntries = 100_000
	maxQueued  = 10_000
	writeBatch = 1000

	// Per-network rate limits. Administrators have none.
	userInterval, userBurst       = 10 * time.Second, 300
	failureInterval, failureBurst = 30 * time.Second, 20
	// The rate limit for failures of all networks together.
	allFailuresPerSecond, allFailuresBurst = 10, 1000

	pruneInterval = time.Hour
)

// Config configures a Log.
type Config struct {
	DB        *storage.DB   // nil: nothing is stored
	Retention time.Duration // 0: nothing is stored
	Queues    *behind.Set
	Tasks     *task.Group
	Log       *slog.Logger
}

// Log is the audit log. It is safe for concurrent use.
type Log struct {
	cfg             Config
	users, failures *quota.NetworkLimiter
	allFailures     *rate.Limiter
	queue           *behind.Queue[auditdb.Event]
	grown           chan struct{} // signals that a class may have grown well beyond maxEntries
	written         int           // since the last signal; only the queue's writer uses it
	groupName       func(id string) (string, bool)

	mu      sync.Mutex
	omitted map[auditdb.Class]int // since the class's last event
}

// New returns a Log that writes until ctx is done.
func New(ctx context.Context, cfg Config) *Log {
	l := &Log{
		cfg:         cfg,
		users:       quota.NewLimiter[netip.Prefix](userInterval, userBurst),
		failures:    quota.NewLimiter[netip.Prefix](failureInterval, failureBurst),
		allFailures: rate.NewLimiter(allFailuresPerSecond, allFailuresBurst),
		grown:       make(chan struct{}, 1),
		groupName:   func(string) (string, bool) { return "", false },
		omitted:     make(map[auditdb.Class]int),
	}
	l.queue = behind.New(cfg.Queues, behind.Config[auditdb.Event]{
		Name: "audit log entries", DB: cfg.DB, Limit: maxQueued, Batch: writeBatch,
		Class: func(e auditdb.Event) string { return string(e.Class) },
		Write: l.write, Redact: redact,
	})
	if cfg.DB != nil {
		cfg.Tasks.Loop(ctx, func() { l.queue.Run(ctx) })
		cfg.Tasks.Loop(ctx, func() { l.pruneLoop(ctx) })
	}
	return l
}

// Record queues an event of the class Admin or User, and sets its time. It does not block.
func (l *Log) Record(e auditdb.Event) {
	l.add(e, e.Class == auditdb.Admin || l.users.Admit(time.Now(), quota.Network(e.Address)) == 0)
}

// SignInFailed logs and records rejected credentials. method names their kind, and user is the account if there is one.
// The login as typed is left out, because users type passwords there. deploy/fail2ban matches the log line.
func (l *Log) SignInFailed(from netip.Addr, method, user string) {
	admitted := l.failures.Admit(time.Now(), quota.Network(from)) == 0 && l.allFailures.Allow()
	omitted := l.add(
		auditdb.Event{
			Class:   auditdb.Failure,
			Action:  "sign_in.failed",
			Address: from,
			Target:  user,
			Details: map[string]any{"method": method},
		},
		admitted,
	)
	if !admitted {
		return
	}
	address := "unknown"
	if from.IsValid() {
		address = from.String()
	}
	l.cfg.Log.Warn("sign-in failed", "address", address, "method", method, "user", user, "omitted", omitted)
}

// add queues an admitted event, and returns how many of its class were omitted before it.
func (l *Log) add(e auditdb.Event, admitted bool) (omitted int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !admitted {
		l.omitted[e.Class]++
		return 0
	}
	omitted, l.omitted[e.Class] = l.omitted[e.Class], 0
	if l.cfg.DB == nil || l.cfg.Retention == 0 {
		return omitted
	}
	if omitted > 0 {
		if e.Details == nil {
			e.Details = make(map[string]any)
		}
		e.Details["omitted"] = omitted
	}
	e.At = time.Now()
	if _, accepted := l.queue.Add(e); !accepted {
		l.omitted[e.Class] = omitted + 1
		return 0
	}
	return omitted
}

// List returns entries, newest first. They include everything that this node has recorded so far.
func (l *Log) List(ctx context.Context, filter auditdb.Query) ([]auditdb.Entry, error) {
	if err := l.queue.Flush(ctx); err != nil {
		return nil, err
	}
	return auditdb.List(ctx, l.cfg.DB, filter)
}

// Retention returns how long entries are retained.
func (l *Log) Retention() time.Duration { return l.cfg.Retention }

func (l *Log) write(ctx context.Context, batch []auditdb.Event, commit behind.Commit) error {
	if err := commit(func(q storage.Querier) error { return auditdb.Insert(ctx, q, batch) }); err != nil {
		return err
	}
	if l.written += len(batch); l.written >= maxEntries/10 {
		l.written = 0
		task.Wake(l.grown)
	}
	return nil
}

func (l *Log) pruneLoop(ctx context.Context) {
	// The first run is not during startup, when clients reconnect.
	for wait := time.Minute; ; wait = pruneInterval {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		case <-l.grown:
		}
		deleted, err := auditdb.Prune(ctx, l.cfg.DB, time.Now().Add(-l.cfg.Retention), maxEntries)
		if err != nil && ctx.Err() == nil {
			l.cfg.Log.Warn("failed to prune the audit log", "err", err)
		} else if err == nil && deleted > 0 {
			l.cfg.Log.Info("old audit log entries deleted", "entries", deleted, "retention", l.cfg.Retention.String())
		}
	}
}
